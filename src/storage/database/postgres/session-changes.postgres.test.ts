import { expect, it } from 'vitest';
import { sql } from '../index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { newPostgres } from '../testing/postgres/index.ts';

const open = async (migrations = []) =>
  openTestDatabaseWithMigrations((await removeAfterTest(newPostgres())).place, migrations, { poolSize: 1 });

const settingOf = async (db, name) =>
  (await sql`SELECT coalesce(current_setting(${name}, true), '') AS value`.execute(db)).rows[0].value;

const changes = [
  [sql`SET app.tenant = 'acme'`, 'app.tenant', 'acme'],
  [sql`/* why */ set session "app.tenant" TO 'acme'`, 'app.tenant', 'acme'],
  [sql`SET TIME ZONE 'Asia/Tokyo'`, 'timezone', 'Asia/Tokyo'],
  [sql`SET ROLE pg_monitor`, 'role', 'pg_monitor'],
  [sql`SET SESSION AUTHORIZATION pg_monitor`, 'session_authorization', 'pg_monitor'],
  [sql`SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY`, 'default_transaction_read_only', 'on'],
  [sql`SELECT set_config('app.tenant', ${'acme'}, false)`, 'app.tenant', 'acme'],
  [sql`SELECT pg_catalog.set_config('app.tenant', lower('ACME)'), ${false})`, 'app.tenant', 'acme)'],
  [sql`SELECT set_config('a.b', set_config('app.tenant', 'acme', 'f'), 1 = 2)`, 'app.tenant', 'acme'],
  [sql`DO $$BEGIN SET a.b = 1; IF true THEN SET app.tenant = 'acme'; END IF; END$$`, 'app.tenant', 'acme'],
  [sql`SELECT "pg_catalog"."set_config"('app.tenant', 'acme', false)`, 'app.tenant', 'acme'],
  [sql`; DO $$BEGIN SET app.tenant = 'acme'; END$$`, 'app.tenant', 'acme'],
  [sql`DO $x$ BEGIN PERFORM set_config('app.tenant', $$acme$$, false); END $x$`, 'app.tenant', 'acme'],
];

it('ends a setting of the session with its transaction, and refuses one outside', async () => {
  const db = await open();

  for (const [change, name, value] of changes) {
    const before = await settingOf(db, name);
    const within = await db.transaction().execute(async (tx) => {
      await change.execute(tx);
      return settingOf(tx, name);
    });
    await expect(change.execute(db)).rejects.toThrow('a connection that others share');

    expect([within, await settingOf(db, name)]).toEqual([value, before]);
  }
});

it('ends a setting with its migration', async () => {
  const db = await open([
    ["SET app.tenant = 'acme'", "CREATE TABLE t AS SELECT current_setting('app.tenant')"],
  ]);

  expect(await selectRows(db, 'SELECT * FROM t')).toEqual([{ current_setting: 'acme' }]);
  expect(await settingOf(db, 'app.tenant')).toBe('');
});

it('runs a statement that sets nothing beyond itself', async () => {
  const db = await open();
  const select = sql`SELECT set_config('a.b', 'c', ${true}) AS local, 'set_config(a, b, false)' AS text`;

  expect((await select.execute(db)).rows).toEqual([{ local: 'c', text: 'set_config(a, b, false)' }]);
});

it('runs a DO block whose SET belongs to another statement, or is local', async () => {
  const db = await open(['CREATE TABLE t (note TEXT)', "INSERT INTO t VALUES ('')"]);

  await sql`DO $$ BEGIN
    SET LOCAL a.b = 1;
    ALTER TABLE "t" ALTER note SET NOT NULL;
    IF true THEN UPDATE "t" SET note = '; SET a.b = 1'; END IF;
  END $$`.execute(db);

  expect(await selectRows(db, 'SELECT * FROM t')).toEqual([{ note: '; SET a.b = 1' }]);
});

it('opens a migration without a transaction that has SET"name", as 0.10.0 applied it', async () => {
  const db = await open([
    { up: ['SET"lock_timeout"=1000', 'CREATE TABLE t (a TEXT)'], transaction: false },
  ]);

  expect(await selectRows(db, 'SELECT * FROM t')).toEqual([]);
});
