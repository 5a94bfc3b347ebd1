import { hash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { newSqlite } from '../testing/index.ts';
import { openTestDatabaseWithMigrations as open, removeAfterTest, selectRows } from '../testing/open.ts';
import { newPostgres } from '../testing/postgres/index.ts';
import { migrationsIn } from './folder.ts';
import { migrationChecksumOf } from './list.ts';

const memory = { file: ':memory:' };
const read = (files) => migrationsIn(createFolderWith(files));
const create = 'CREATE TABLE t (a int)';
const [ups, downs] = ['UPDATE t SET a = 1', 'UPDATE t SET a = 2'];

describe('a column that SQLite does not implement', () => {
  test.each([
    ['CREATE TABLE u (id SERIAL PRIMARY KEY)', 'id as SERIAL'],
    ['CREATE TABLE u (a VARCHAR(2) CHECK (a IN (1, 2)), "Id" bigserial)', 'id as BIGSERIAL'],
    ['CREATE TABLE `u` (`a` text, `unit price` numeric NOT NULL)', '`unit price` as NUMERIC'],
    ['ALTER TABLE t ADD COLUMN price DECIMAL(9, 2)', 'price as DECIMAL'],
    ['ALTER TABLE t ADD price NUMERIC', 'price as NUMERIC'],
  ])('is refused in %s, and a line that keeps the checksum lets it run', async (text, column) => {
    const { place } = await removeAfterTest(newSqlite());
    await expect(open(place, [create, text])).rejects.toThrow(`Migration 2 of test declares ${column}`);

    await open(place, read({ '1.sql': create, '2.sql': `-- holdfast: run\n${text}` }));
    await open(memory, [create, `  -- holdfast: run\n  ${text}`]);
    expect(await (await open(place, [create, text, ups])).schemaVersion('test')).toBe(3);
  });

  test.each([
    "CREATE TABLE u (serial TEXT DEFAULT 'a decimal', numeric INT, CONSTRAINT serial CHECK (NOT numeric))",
    'CREATE TABLE u AS SELECT CAST(a AS NUMERIC) serial FROM t',
    'ALTER TABLE t ADD COLUMN serial TEXT',
  ])('is not found in %s', async (text) => {
    expect(await (await open(memory, [create, text])).schemaVersion('test')).toBe(2);
  });

  test('is refused in a function, and by the status of a database', async () => {
    const up = (tx) => tx.schema.createTable('u').addColumn('id', 'serial').execute();
    await expect(open(memory, [up])).rejects.toThrow('declares id as SERIAL');

    const status = (await open(memory, [])).latestSchemaVersion('test', ['CREATE TABLE u (id SERIAL)']);
    await expect(status).rejects.toThrow('declares id as SERIAL');
  });

  test('does not advise a line that would run the undo', async () => {
    const text = '-- UP\nCREATE TABLE u (a DECIMAL);\n-- DOWN\nDROP TABLE u;';
    await expect(open(memory, read({ '1.sql': text }))).rejects.toThrow('"-- migrate:down" above its undo');
  });
});

test.each([
  ['a note on undoing', { '2_a.sql': `${ups};\n-- To rollback:\n${downs};` }, [ups, downs], 'To rollback'],
  ['a pair of headings', { '2_a.sql': `-- up\n${ups};\n-- down\n${downs};` }, [ups], '"-- down"'],
  ['a pair of names', { '2_a_up.sql': ups, '2_a_down.sql': downs }, [ups], 'paired with 2_a_down.sql'],
  ['a placeholder', { 'V2__a.sql': `SELECT '\${a}'` }, [`SELECT '\${a}'`], 'placeholder'],
  ['a subfolder', { '2_a.sql': ups, 'old/1_b.sql': downs }, [ups], 'move the subfolder out'],
])('%s is refused while it is pending, and stops no database that has it', async (_, files, ran, text) => {
  const migrations = read({ '1_t.sql': create, ...files });
  await expect(open(memory, migrations)).rejects.toThrow(text);

  const { place } = await removeAfterTest(newSqlite());
  await open(place, [create, ran]);
  expect((await open(place, migrations)).warnings).toEqual([expect.stringContaining(text)]);
});

test('refuses a nested comment on PostgreSQL only, and names its line', async () => {
  const text = `${create};\n/* Later:\n/* the old table */\nDROP TABLE t;\n-- */`;
  const { place } = await removeAfterTest(newPostgres());

  await expect(open(place, read({ '1.sql': text }))).rejects.toThrow('block comment on line 3');
  expect(
    await (await open(memory, read({ '1.sql': `/* src/*.ts */ ${create}` }))).schemaVersion('test'),
  ).toBe(1);
});

describe('a file that sets the isolation level', () => {
  const serializable = 'SET TRANSACTION ISOLATION LEVEL SERIALIZABLE';

  test.each([
    `BEGIN;\n-- One snapshot.\n${serializable};\n${ups};\nCOMMIT;`,
    `\r\n\r\nBEGIN ISOLATION LEVEL REPEATABLE READ;\r\nCREATE TABLE u AS SELECT * FROM t;`,
  ])('is refused on PostgreSQL while it is pending, if it uses rows: %j', async (text) => {
    const migrations = read({ '1.sql': create, '2.sql': text });
    const { place } = await removeAfterTest(newPostgres());
    await expect(open(place, migrations)).rejects.toThrow('2.sql sets an isolation level on line 3');

    await open(place, read({ '1.sql': create, '2.sql': `-- holdfast: run\n${text}` }));
    expect((await open(place, migrations)).warnings).toEqual([]);
    expect(await (await open(memory, migrations)).schemaVersion('test')).toBe(2);
  });

  test.each([
    `${serializable}; ${create}; CREATE VIEW v AS SELECT * FROM t;`,
    `BEGIN ISOLATION LEVEL READ COMMITTED; ${create}; ${ups};`,
  ])('is applied if the level changes nothing: %s', async (text) => {
    const { place } = await removeAfterTest(newPostgres());
    const db = await open(place, read({ '1.sql': text }));

    expect(await selectRows(db, 'SELECT * FROM t')).toEqual([]);
    expect(db.warnings).toEqual([]);
  });
});

test.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('the default of a {timestamp} may be the current time on %s', async (_, newPlace) => {
  const db = await open((await removeAfterTest(newPlace())).place, [
    `CREATE TABLE t (a {timestamp} NOT NULL DEFAULT CURRENT_TIMESTAMP, b {timestamp} DEFAULT(now()),
      c {timestamp} CHECK (c IS NOT NULL) default now(), other {timestamp}, text TEXT DEFAULT 'now()')`,
    'INSERT INTO t DEFAULT VALUES',
    'ALTER TABLE t ADD COLUMN d {timestamp} DEFAULT CURRENT_TIMESTAMP',
  ]);

  const now = expect.toSatisfy((date) => Math.abs(date - Date.now()) < 600_000);
  expect(await selectRows(db, 'SELECT * FROM t')).toEqual([
    { a: now, b: now, c: now, d: now, other: null, text: 'now()' },
  ]);
});

test.each([
  ['_prisma_migrations (migration_name, checksum, finished_at, rolled_back_at)', "'0_a', '#', 1, NULL"],
  ['__drizzle_migrations (hash, created_at)', "'#', 1"],
])('a line of options does not count for the hash in %s', async (table, row) => {
  const db = await open(memory, []);
  await selectRows(db, `CREATE TABLE ${table}`);
  await selectRows(
    db,
    `INSERT INTO ${table.split(' ')[0]} VALUES (${row.replace('#', hash('sha256', 'A;\n'))})`,
  );

  for (const [owner, text] of ['-- holdfast: run\r\nA;\r\n', 'A;\n-- holdfast: breaking'].entries()) {
    await db.migrate(`owner${owner}`, read({ '0_a/migration.sql': text }));
    expect(await db.schemaVersion(`owner${owner}`)).toBe(1);
  }
});

test('accepts the checksum of a trigger that 0.10.0 split at a column named end', async () => {
  const start = 'CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT end FROM u';
  const [{ replaces }] = read({ '1.sql': `${start}; SELECT 1; END;` });

  expect(replaces).toEqual([migrationChecksumOf([start, 'SELECT 1'])]);
});
