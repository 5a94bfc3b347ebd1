import pg from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createFolderWith } from '../../../../foundation/typescript/testing/index.ts';
import { migrationsIn, sql } from '../../index.ts';
import { selectRows } from '../../testing/open.ts';
import { askPostgres } from '../../testing/postgres/index.ts';
import { migrationLock } from '../transaction.ts';
import { alone, newDatabase, schemaOf, served } from './testing/services.ts';

const notes = 'CREATE TABLE notes (text TEXT)';
const withPath = (url, path) => `${url}?options=-csearch_path%3D${path}`;
const schemasWith = async (table, url) =>
  (await askPostgres(`SELECT schemaname FROM pg_tables WHERE tablename = '${table}' ORDER BY 1`, url)).map(
    (row) => row.schemaname,
  );

describe('a migration in a shared schema', () => {
  const ofHost = `CREATE TYPE mood AS ENUM ('ok'); CREATE SEQUENCE tickets;
    CREATE TABLE sessions (id TEXT PRIMARY KEY, felt mood); CREATE INDEX by_mood ON sessions (felt);
    INSERT INTO sessions VALUES ('of the host', 'ok'); CREATE FUNCTION rate() RETURNS int RETURN 1;
    CREATE FUNCTION clear() RETURNS void LANGUAGE sql AS 'DROP TABLE sessions'`;
  const drop = 'DROP TABLE IF EXISTS sessions';

  it("is refused if it removes an object of the host's", async () => {
    const url = await newDatabase(ofHost);
    await alone('notes', url, [notes]);

    for (const migration of [
      [drop, 'CREATE TABLE sessions (id TEXT)', 'ALTER TABLE sessions ADD PRIMARY KEY (id)'],
      ['CREATE TABLE IF NOT EXISTS sessions (id TEXT)', 'DROP TABLE sessions'],
      (tx) => tx.schema.dropTable('sessions').ifExists().execute(),
      { up: drop, transaction: false },
      'DROP TYPE IF EXISTS mood CASCADE',
      'DROP TYPE mood CASCADE',
      'DROP SEQUENCE IF EXISTS tickets',
      'DROP FUNCTION IF EXISTS rate',
      'DROP INDEX IF EXISTS by_mood',
      'ALTER TABLE IF EXISTS sessions DROP COLUMN felt',
      'ALTER TABLE IF EXISTS sessions RENAME TO old_sessions',
      "DO $$ BEGIN EXECUTE 'DR' || 'OP TABLE sess' || 'ions'; END $$",
      'SELECT clear()',
    ]) {
      await expect(alone('notes', url, [notes, migration]), String(migration)).rejects.toThrow(
        /not created by a migration of notes.*add schema=public/,
      );
    }
    await expect(alone('notes', url, [notes, 'DROP TYPE IF EXISTS mood CASCADE'])).rejects.toThrow(
      'name it as public.mood in',
    );
    expect(await askPostgres('TABLE sessions', url)).toEqual([{ id: 'of the host', felt: 'ok' }]);
  });

  it.each([
    ['names the schema', 'DROP TABLE IF EXISTS public.sessions', '', 0],
    ['has the schema in its URL', drop, '?schema=public', 1],
    ['fails without the table', 'DROP TABLE sessions', '', 1],
  ])("drops the host's table if it %s", async (_, statement, option, warningCount) => {
    const url = await newDatabase(ofHost);
    await alone('notes', url, [notes]);

    const db = await alone('notes', url + option, [notes, statement]);
    expect(db.warnings).toHaveLength(warningCount);
    expect(await schemasWith('sessions', url)).toEqual([]);
  });

  it("drops the host's type if it names the schema", async () => {
    const url = await newDatabase('CREATE TYPE "Mood" AS ENUM ()');
    const db = await alone('notes', url, ['DROP TYPE IF EXISTS public."Mood"']);
    expect(db.warnings).toEqual([]);
  });

  it('only gets a warning if the service is older than its record', async () => {
    const url = await newDatabase(ofHost);
    await alone('notes', url, [notes]);
    await askPostgres('DROP TABLE holdfast_services', url);

    const db = await alone('notes', url, [notes, drop]);
    expect(db.warnings).toEqual([expect.stringContaining('public.sessions, which is not recorded')]);
  });

  it('changes and drops what the service has created, without a warning', async () => {
    const undone = async (tx) => {
      await sql`SAVEPOINT trial`.execute(tx);
      await sql`DROP TABLE notes`.execute(tx);
      await sql`ROLLBACK TO trial`.execute(tx);
    };
    const db = await alone('notes', await newDatabase(ofHost), [
      [notes, "CREATE TYPE state AS ENUM ('new')", 'CREATE TABLE tags (id SERIAL PRIMARY KEY, s state)'],
      ['ALTER TABLE sessions ADD COLUMN note TEXT', 'ALTER TABLE sessions ALTER id TYPE VARCHAR(20)'],
      { up: 'CREATE INDEX CONCURRENTLY by_note ON sessions (note)', transaction: false },
      { up: 'DROP INDEX CONCURRENTLY IF EXISTS by_note', transaction: false },
      ['CREATE FUNCTION f(int) RETURNS int RETURN 1', 'CREATE FUNCTION f(text) RETURNS int RETURN 1'],
      ['DROP FUNCTION IF EXISTS f(int)', 'DROP FUNCTION IF EXISTS f(text)'],
      undone,
      ['ALTER TABLE tags RENAME TO labels', 'DROP TYPE IF EXISTS state CASCADE'],
      ['DROP TABLE IF EXISTS labels, notes', 'ALTER TABLE IF EXISTS sessions DROP COLUMN note'],
    ]);
    expect([await schemaOf(db), db.warnings]).toEqual(['public', []]);
  });

  it('owns the partitions and sequences of its tables, also those that it detaches', async () => {
    const url = await newDatabase();
    const first = [
      'CREATE TABLE events (day INT PRIMARY KEY, note TEXT, id SERIAL) PARTITION BY RANGE (day)',
      'CREATE INDEX by_note ON events (note)',
    ];
    await alone('notes', url, [first]);
    await askPostgres(
      `CREATE TABLE of_job PARTITION OF events FOR VALUES FROM (1) TO (9) PARTITION BY RANGE (day);
        CREATE TABLE inner_one PARTITION OF of_job DEFAULT`,
      url,
    );

    const db = await alone('notes', url, [
      first,
      'CREATE TABLE later PARTITION OF events DEFAULT',
      ['DROP INDEX by_note', 'ALTER TABLE events DROP CONSTRAINT events_pkey'],
      'ALTER TABLE events DROP COLUMN note',
      ['ALTER TABLE events DETACH PARTITION later', 'DROP TABLE IF EXISTS later'],
      ['ALTER SEQUENCE events_id_seq OWNED BY NONE', 'DROP SEQUENCE IF EXISTS events_id_seq CASCADE'],
    ]);
    expect(db.warnings).toEqual([]);
  });

  it('is neither blamed nor credited for what another program changes meanwhile', async () => {
    const url = await newDatabase('CREATE TABLE scratch (a INT); CREATE TABLE orders (a INT, b INT)');
    const overlapping = async (tx) => {
      await sql.raw(notes).execute(tx);
      await askPostgres('DROP TABLE scratch; ALTER TABLE orders DROP b; CREATE TABLE sessions ()', url);
    };

    expect((await alone('notes', url, [overlapping])).warnings).toEqual([]);
    await expect(alone('notes', url, [overlapping, drop])).rejects.toThrow('not created by a migration');
  });

  it.each([
    ['rows', 'INSERT INTO notes VALUES (1)'],
    ['a definition', 'CREATE TABLE trial ()'],
  ])("is refused for a function's drop before a savepoint that undoes %s", async (_, undone) => {
    const url = await newDatabase(ofHost);
    await alone('notes', url, [notes]);

    const migration = async (tx) => {
      for (const each of ['SELECT clear()', 'SAVEPOINT a', undone, 'ROLLBACK TO a']) {
        await sql.raw(each).execute(tx);
      }
    };
    await expect(alone('notes', url, [notes, migration])).rejects.toThrow('not created by a migration');
  });

  it.each([
    ['a rename', ['CREATE TABLE people (name TEXT)', 'ALTER TABLE people RENAME TO users']],
    ['SELECT INTO', ["SELECT 'boss' AS name INTO users"]],
    ['a computed name', ["DO $$ BEGIN EXECUTE 'CREATE TABLE us' || 'ers (name TEXT)'; END $$"]],
    ['a qualified name', ['CREATE TABLE public.users (name TEXT)']],
  ])('leaves alone the table that another service got by %s', async (_, migrations) => {
    const url = await newDatabase();
    const users = 'CREATE TABLE IF NOT EXISTS users (name TEXT)';
    await alone('staff', url, migrations);
    await alone('notes', url, [notes]);

    for (const statement of [users, 'DROP TABLE IF EXISTS users', 'DROP TABLE users']) {
      await expect(alone('notes', url, [notes, statement])).rejects.toThrow(
        'public.users belongs to staff',
      );
    }
    expect(await schemaOf(await alone('forum', url, [users]))).toBe('forum');
  });
});

describe('a search path that begins with another schema', () => {
  const tags = 'CREATE TABLE tags (text TEXT)';

  it('is refused if that schema is empty, until the URL has named it', async () => {
    const url = await newDatabase('CREATE SCHEMA b');
    await alone('notes', url, [notes]);

    for (const open of [alone, served]) {
      await expect(open('notes', withPath(url, 'b,public'), [notes])).rejects.toThrow('add schema=b');
    }
    await alone('notes', `${url}?schema=b`, [notes]);
    await alone('notes', withPath(url, 'b,public'), [notes, tags]);
    expect(await schemasWith('tags', url)).toEqual(['b']);
  });

  it.each([
    ['has tables to read', 'CREATE SCHEMA host; CREATE TABLE host.prices ()', 'host,public'],
    ["is the user's", 'CREATE SCHEMA postgres', '$user,public'],
  ])('finds the tables if that schema %s, but adds none there', async (_, setup, path) => {
    const url = await newDatabase();
    await alone('notes', url, [notes]);
    await askPostgres(setup, url);

    const db = await alone('notes', withPath(url, path), [notes]);
    expect(await selectRows(db, 'TABLE notes')).toEqual([]);
    expect(db.warnings).toContainEqual(expect.stringContaining('are in the schema public'));
    await expect(alone('notes', withPath(url, path), [notes, tags])).rejects.toThrow('begins with public');
  });

  it('keeps working for a service that is older than its record', async () => {
    const url = await newDatabase('CREATE SCHEMA b');
    await alone('notes', url, [notes]);
    await askPostgres('DROP TABLE holdfast_services', url);

    const db = await alone('notes', withPath(url, 'b,public'), [notes, tags]);
    expect(db.warnings).toEqual([expect.stringContaining('are in the schema public')]);
  });

  it("keeps a new service out of a later schema's history, and its drops off that schema", async () => {
    const url = await newDatabase('CREATE SCHEMA b; CREATE TABLE sessions ()');
    await alone('staff', withPath(url, 'b,public'), [tags]);
    await expect(
      alone('staff', withPath(url, 'b,public'), [tags, 'DROP TABLE IF EXISTS sessions']),
    ).rejects.toThrow('public.sessions was not created');

    await alone('notes', withPath(url, 'public,b'), [notes]);
    expect(await askPostgres('SELECT service FROM b.schema_versions', url)).toEqual([{ service: 'staff' }]);
  });
});

describe('a first migration that failed', () => {
  it.each([
    ["CREATE TYPE role AS ENUM ('a')"],
    ['CREATE SEQUENCE tickets'],
    ['CREATE FUNCTION rate() RETURNS int RETURN 1'],
    ['CREATE TABLE taken ()', (tx) => sql`CREATE TABLE taken ()`.execute(tx)],
  ])('does not keep the service in the default schema: %s', async (ofHost, migration = ofHost) => {
    const url = await newDatabase(ofHost);
    await expect(alone('notes', url, [migration])).rejects.toThrow('already exists');

    expect(await schemaOf(await served('notes', url, [migration]))).toBe('notes');
    expect(await schemaOf(await alone('notes', url, [migration]))).toBe('notes');
  });

  it('is placed anew without blocking the concurrent index build of another migration', async () => {
    const url = await newDatabase('CREATE TABLE orders (id INT)');
    await expect(alone('notes', url, ['OOPS'])).rejects.toThrow('syntax');

    const migrating = new pg.Client(url);
    onTestFinished(() => migrating.end());
    await migrating.connect();
    await migrating.query(`SELECT pg_advisory_lock(${migrationLock})`);

    const starting = alone('notes', url, [notes]);
    const waiters =
      "SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'advisory'";
    await expect.poll(async () => (await migrating.query(waiters)).rowCount).toBe(1);
    await askPostgres('CREATE INDEX CONCURRENTLY ON orders (id)', url);
    await migrating.query('SELECT pg_advisory_unlock_all()');

    expect((await starting).warnings).toEqual([expect.stringContaining('is waiting for a lock')]);
  });

  it('keeps it there if a part of it has taken effect', async () => {
    const url = await newDatabase();
    const create = 'CREATE TABLE IF NOT EXISTS notes (text TEXT)';
    await expect(alone('notes', url, [{ up: [create, 'OOPS'], transaction: false }])).rejects.toThrow();
    expect(await schemaOf(await served('notes', url, [create]))).toBe('public');
  });
});

describe('the history of another tool', () => {
  const prisma = `${notes}; CREATE TABLE _prisma_migrations AS SELECT now() AS finished_at,
    NULL AS rolled_back_at, '0_host' AS migration_name, 'abc' AS checksum`;
  const drizzle = (times) => `CREATE SCHEMA drizzle; CREATE TABLE drizzle.__drizzle_migrations AS
    SELECT 'x' AS hash, unnest(ARRAY[${times}]::bigint[]) AS created_at`;
  const prismaFolder = (name) => migrationsIn(createFolderWith({ [`${name}/migration.sql`]: notes }));
  const drizzleFolder = (...scripts) => {
    const entries = scripts.map((_, idx) => ({ idx, tag: `000${idx}_step`, when: idx + 1 }));
    const files = Object.fromEntries(entries.map(({ idx, tag }) => [`${tag}.sql`, scripts[idx]]));
    return migrationsIn(createFolderWith({ ...files, 'meta/_journal.json': JSON.stringify({ entries }) }));
  };

  it('does not make its tables those of a service with other files', async () => {
    const ofDrizzle = await newDatabase(`${notes}; ${drizzle([0])}`);
    expect(await schemaOf(await alone('notes', ofDrizzle, drizzleFolder(notes)))).toBe('notes');

    const url = await newDatabase(prisma);
    await expect(alone('notes', url, prismaFolder('0_host'))).rejects.toThrow('rename this one');
    expect(await schemaOf(await alone('notes', url, prismaFolder('1_notes')))).toBe('notes');
  });

  it("does not start empty beside Drizzle's tables in a schema that the URL lacks", async () => {
    const url = await newDatabase(`CREATE SCHEMA app; CREATE TABLE app.notes (text TEXT); ${drizzle([1])}`);
    for (const open of [alone, served])
      await expect(open('notes', url, drizzleFolder(notes))).rejects.toThrow('add schema=app to use them');

    await alone('notes', `${url}?schema=app`, drizzleFolder(notes));
    expect(await schemasWith('notes', url)).toEqual(['app']);
  });

  it("is Drizzle's only for the tenant that has its tables, not one that schema selects", async () => {
    const scripts = [
      'CREATE TABLE drafts ()',
      'ALTER TABLE drafts RENAME TO notes',
      'CREATE TABLE tags ()',
    ];
    const url = await newDatabase(`CREATE SCHEMA b; ${scripts.join(';')}; ${drizzle([1, 2, 3])}`);
    expect((await alone('notes', url, drizzleFolder(...scripts))).warnings).toEqual([]);

    await alone('notes', `${url}?schema=b`, drizzleFolder(...scripts.slice(0, 2)));
    await alone('notes', `${url}?schema=b`, drizzleFolder(...scripts));
    expect(await schemasWith('notes', url)).toEqual(['b', 'public']);
    expect(await schemasWith('tags', url)).toEqual(['b', 'public']);
  });

  it.each([
    ['alone', alone],
    ['under serve', served],
  ])("refuses Drizzle's squashed baseline %s, until it is adopted or separated", async (_, open) => {
    const url = await newDatabase(`${notes}; INSERT INTO notes VALUES ('old'); ${drizzle([98, 99])}`);
    await expect(open('notes', url, drizzleFolder(notes))).rejects.toThrow(
      /schema=.*holdfast: replaces=x$/,
    );

    const tenant = await open('notes', `${url}?schema=b`, drizzleFolder(notes));
    expect(await selectRows(tenant, 'TABLE notes')).toEqual([]);

    const adopting = drizzleFolder(`-- holdfast: replaces=x\n${notes}`);
    expect(await selectRows(await open('notes', url, adopting), 'TABLE notes')).toEqual([{ text: 'old' }]);
    expect(await selectRows(await open('notes', `${url}?schema=c`, adopting), 'TABLE notes')).toEqual([]);
  });

  it("stays Drizzle's if its files have moved their tables to another schema", async () => {
    const moved = `CREATE SCHEMA app; ${notes}; ALTER TABLE "public"."notes" SET SCHEMA app`;
    const url = await newDatabase(`${moved}; ${drizzle([1])}`);

    const db = await alone('notes', url, drizzleFolder(moved, 'CREATE TABLE app.tags ()'));
    expect([await schemasWith('tags', url), db.warnings]).toEqual([['app'], []]);
  });

  it("is not Drizzle's once the tables are gone, and gets a warning if only some are", async () => {
    const folder = drizzleFolder(notes, 'CREATE TABLE tags ()');
    const emptied = await newDatabase(drizzle([1, 2]));
    await served('notes', emptied, folder);
    expect(await schemasWith('tags', emptied)).toEqual(['notes']);

    const db = await alone('notes', await newDatabase(`${notes}; ${drizzle([1, 2])}`), folder);
    expect(db.warnings).toEqual([expect.stringContaining('lacks "tags"')]);
  });
});
