import { readFileSync } from 'node:fs';
import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { expectOldDatabaseAccepted, previousReleaseMigrations } from '../testing/migrations-acceptance.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { askPostgres, newPostgres } from '../testing/postgres/index.ts';

const newPlace = async () => (await removeAfterTest(newPostgres())).place;

async function releasedPlace() {
  const place = await newPlace();
  await askPostgres(readFileSync(new URL('testdata/0b06e541.sql', import.meta.url), 'utf8'), place.url);
  return place;
}

it('a database of release 0b06e541 is adopted, and its columns keep their meaning', async () => {
  await expectOldDatabaseAccepted(await releasedPlace(), { is_sale: true, note: { a: 1 } });
});

it('a program starts on a read-only database whose checksums it cannot record', async () => {
  const url = `${(await releasedPlace()).url}?options=-c%20default_transaction_read_only%3Don`;
  const db = await openTestDatabaseWithMigrations({ url }, previousReleaseMigrations);
  expect(db.warnings).toContainEqual(expect.stringContaining('checksums of test were not recorded'));
});

it.each(['schema=shop', 'schema=shop&pgbouncer=true'])(
  'with ?%s, the tables that release 0b06e541 created in public stay in use',
  async (query) => {
    const { url } = await releasedPlace();
    for (const list of [
      previousReleaseMigrations,
      [...previousReleaseMigrations, 'UPDATE prices SET cents = 5'],
    ]) {
      const db = await openTestDatabaseWithMigrations({ url: `${url}?${query}` }, list);
      expect(await selectRows(db, 'SELECT current_schema() AS name, cents FROM prices')).toEqual([
        { name: 'public', cents: 5 },
      ]);
      expect(db.warnings).toEqual([expect.stringContaining('schema is not supported for tables')]);
    }
    const staging = await openTestDatabaseWithMigrations(
      { url: `${url}?schema=staging` },
      previousReleaseMigrations,
    );
    expect(await selectRows(staging, 'SELECT count(*) FROM staging.prices')).toEqual([{ count: 1 }]);
  },
);

it('a new service gets its schema beside the tables of release 0b06e541', async () => {
  const url = `${(await releasedPlace()).url}?schema=shop`;
  const db = await openTestDatabaseWithMigrations({ url }, [], {
    schema: { owner: 'other', migrations: previousReleaseMigrations },
  });
  expect(await selectRows(db, 'SELECT count(*) FROM shop.prices')).toEqual([{ count: 1 }]);
});

it('a migration waits 250 ms for a lock', async () => {
  const up = (name) => `CREATE TABLE ${name} AS SELECT current_setting('lock_timeout') AS wait`;
  const db = await openTestDatabaseWithMigrations(await newPlace(), [
    up('a'),
    { up: up('b'), transaction: false },
  ]);
  expect(await selectRows(db, 'TABLE a UNION TABLE b')).toEqual([{ wait: '250ms' }]);
});

it('an instance learns of a {json} column that another has added', async () => {
  const place = await newPlace();
  const [db, list] = [
    await openTestDatabaseWithMigrations(place, previousReleaseMigrations),
    [...previousReleaseMigrations, 'ALTER TABLE prices ADD tag {json}'],
  ];
  await db.migrate('test', previousReleaseMigrations);
  await openTestDatabaseWithMigrations(place, list);
  await db.migrate('test', list);
  expect(await db.updateTable('prices').set({ tag: 'a' }).returning('tag').execute()).toEqual([
    { tag: 'a' },
  ]);
});

it('a migration can use the enum value that the previous one added', async () => {
  const db = await openTestDatabaseWithMigrations(await newPlace(), [
    [
      "CREATE TYPE size AS ENUM ('s')",
      "DO $$ BEGIN CREATE TABLE cups (id {id}, size size, path TEXT DEFAULT '{id}'); END $$",
    ],
    "ALTER TYPE size ADD VALUE 'm'",
    "INSERT INTO cups (size) VALUES ('m')",
  ]);
  expect(await selectRows(db, 'SELECT * FROM cups')).toEqual([{ id: 1, size: 'm', path: '{id}' }]);
});

it.each([true, false])(
  'reads continue while a migration with transaction: %s waits for a lock',
  async (transaction) => {
    const place = await newPlace();
    const [old, next] = [
      await openTestDatabaseWithMigrations(place, previousReleaseMigrations),
      await openTestDatabaseWithMigrations(place, previousReleaseMigrations),
    ];
    const backup = new pg.Client(place.url);
    await backup.connect();
    onTestFinished(() => backup.end());
    await backup.query('BEGIN; SELECT * FROM prices');
    const up = ['INSERT INTO prices (cents) VALUES (6)', 'ALTER TABLE prices ADD COLUMN unit TEXT'];
    const migrated = next.migrate('test', [...previousReleaseMigrations, { up, transaction }]);
    while (next.warnings.length === 0)
      expect(await selectRows(old, 'SELECT cents FROM prices WHERE id = 1')).toEqual([{ cents: 5 }]);
    expect(next.warnings).toEqual([expect.stringContaining('Migration 3 of test is waiting for a lock')]);
    await backup.query('COMMIT');
    await migrated;
    expect(await selectRows(old, 'SELECT unit FROM prices')).toEqual([{ unit: null }, { unit: null }]);
  },
);

it.each([
  'CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS by_cents ON prices (cents)',
  '-- One price each.\r\ncreate unique index concurrently if not exists ' +
    '"By cents"\r\non public."prices"(cents)',
])('the invalid index of a failed concurrent build is built again: %#', async (up) => {
  const db = await openTestDatabaseWithMigrations(await newPlace(), previousReleaseMigrations);
  await selectRows(db, 'INSERT INTO prices (cents) VALUES (5)');
  const list = [...previousReleaseMigrations, { up, transaction: false }];
  await expect(db.migrate('test', list)).rejects.toThrow(
    'Migration 3 of test failed and may be partly applied',
  );
  await selectRows(db, 'DELETE FROM prices WHERE id = 2');
  await db.migrate('test', list);
  expect(await selectRows(db, 'SELECT indexrelid FROM pg_index WHERE NOT indisvalid')).toEqual([]);
});
