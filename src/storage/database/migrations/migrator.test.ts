import { copyFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { sql } from '../index.ts';
import { SqliteConnection } from '../sqlite/connection.ts';
import { expectOldDatabaseAccepted, previousReleaseMigrations } from '../testing/migrations-acceptance.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { newSqlite } from '../testing/place.ts';

const first = [
  'CREATE TABLE users (id {id}, name TEXT NOT NULL)',
  'CREATE TABLE orders (owner BIGINT REFERENCES users (id) ON DELETE CASCADE)',
  "INSERT INTO users (name) VALUES ('ada'), ('bob'), ('eve')",
  'INSERT INTO orders VALUES (1), (2), (3)',
  'DELETE FROM users WHERE id = 3',
];

const rebuild = (where = 'true') => [
  'CREATE TABLE copy (id {id}, name TEXT)',
  `INSERT INTO copy SELECT * FROM users WHERE ${where}`,
  'DROP TABLE users',
  'ALTER TABLE copy RENAME TO users',
];

it.each([
  ['with the pragma', ['PRAGMA foreign_keys = OFF', ...rebuild(), 'PRAGMA foreign_keys = ON']],
  ['without the pragma', rebuild()],
  ...['"users"', '`users`', '[users]', "'users'"].map((name) => [
    `with DROP TABLE${name}`,
    rebuild().with(2, `DROP TABLE${name}`),
  ]),
  ['after a comment that has a quote', rebuild().with(2, "/* /* it's */ DROP/**/TABLE main.users")],
  ['after an empty statement', rebuild().with(2, '; DROP TABLE users')],
  [
    'in a function',
    async (tx) => {
      for (const text of rebuild())
        await sql.raw(text.replace('{id}', 'INTEGER PRIMARY KEY AUTOINCREMENT')).execute(tx);
    },
  ],
])('rebuilding a table %s keeps the rows that refer to it, and reuses no id', async (_, migration) => {
  const db = await openTestDatabaseWithMigrations({ file: ':memory:' }, [first, migration]);
  expect(await selectRows(db, 'SELECT * FROM orders')).toEqual([{ owner: 1 }, { owner: 2 }]);
  expect(await selectRows(db, 'INSERT INTO users (name) VALUES (NULL) RETURNING id')).toEqual([{ id: 4 }]);
  await expect(selectRows(db, 'INSERT INTO orders VALUES (9)')).rejects.toThrow('FOREIGN KEY');
});

it.each([
  'foreign_keys = OFF',
  'main.foreign_keys=0',
  '"foreign_keys"(no)',
  '[foreign_keys] = [off]',
  "main . 'foreign_keys' = 0",
])('a deletion does not cascade after PRAGMA %s', async (pragma) => {
  const refill = ['DELETE FROM users', "INSERT INTO users VALUES (1, 'ada'), (2, 'bob')"];
  const db = await openTestDatabaseWithMigrations({ file: ':memory:' }, [
    first,
    [`PRAGMA ${pragma}`, ...refill],
  ]);
  expect(await selectRows(db, 'SELECT * FROM orders')).toEqual([{ owner: 1 }, { owner: 2 }]);
});

it.each([[rebuild('id = 1')], [['DROP TABLE users']]])(
  'a migration that leaves orphans is rolled back: %j',
  async (up) => {
    const db = await openTestDatabaseWithMigrations({ file: ':memory:' }, [first]);
    await expect(db.migrate('test', [first, up])).rejects.toThrow(
      'rows of orders that refer to missing rows',
    );
    expect(await selectRows(db, 'SELECT count(*) AS n FROM users JOIN orders ON owner = id')).toEqual([
      { n: 2 },
    ]);
    await expect(selectRows(db, 'INSERT INTO orders VALUES (9)')).rejects.toThrow('FOREIGN KEY');
  },
);

it('an instance keeps writing while another drops a column, rebuilds a table and adds a column', async () => {
  const { place } = await removeAfterTest(newSqlite());
  const old = await openTestDatabaseWithMigrations(place, [first]);
  const list = [first];
  for (const migration of [
    ['ALTER TABLE users DROP COLUMN name'],
    ['ALTER TABLE users ADD name TEXT'],
    rebuild(),
    ['ALTER TABLE users ADD is_new {boolean} DEFAULT TRUE'],
  ]) {
    await selectRows(old, 'UPDATE users SET id = id');
    await selectRows(old, 'SELECT * FROM users');
    list.push(migration);
    await openTestDatabaseWithMigrations(place, list);
  }
  await expect(selectRows(old, 'UPDATE users SET is_new = 2')).rejects.toThrow('takes a boolean');
  expect(await selectRows(old, 'SELECT * FROM users')).toContainEqual({ id: 1, name: null, is_new: true });
});

it('an instance drops a column after another has dropped a table whose values it checked', async () => {
  const { place } = await removeAfterTest(newSqlite());
  const list = [
    first,
    "INSERT INTO users (name) VALUES ('joe')",
    'DROP TABLE orders',
    'ALTER TABLE users DROP COLUMN name',
  ];
  const db = await openTestDatabaseWithMigrations(place, list.slice(0, 2));
  await openTestDatabaseWithMigrations(place, list.slice(0, 3));

  await db.migrate('test', list);

  expect(await selectRows(db, 'SELECT * FROM users')).toEqual([{ id: 1 }, { id: 2 }, { id: 4 }]);
});

it('a SQLite file of release 0b06e541 is adopted, and its columns keep their meaning', async () => {
  const { place } = await removeAfterTest(newSqlite());
  copyFileSync(new URL('testdata/0b06e541.sqlite', import.meta.url), place.file);
  await expectOldDatabaseAccepted(place, { is_sale: 1, note: '{"a":1}' });
});

it('a SQLite file of release 0b06e541 binds numbers as floats, until its marker is dropped', async () => {
  const { place } = await removeAfterTest(newSqlite());
  copyFileSync(new URL('testdata/0b06e541.sqlite', import.meta.url), place.file);
  const select = sql`SELECT cents / ${2} AS half, CAST(${5} AS TEXT) AS text FROM prices`;
  for (const list of [
    previousReleaseMigrations,
    [...previousReleaseMigrations, 'CREATE TABLE later (code TEXT)'],
  ]) {
    const db = await openTestDatabaseWithMigrations(place, list);
    expect((await select.execute(db)).rows).toEqual([{ half: 2.5, text: '5.0' }]);
    expect(db.warnings).toContainEqual(expect.stringContaining('divides parameters as floats'));
  }
  const db = await openTestDatabaseWithMigrations(place, [
    ...previousReleaseMigrations,
    'CREATE TABLE later (code TEXT)',
    'DROP TABLE IF EXISTS holdfast_float_parameters',
  ]);
  expect((await select.execute(db)).rows).toEqual([{ half: 2, text: '5' }]);
});

it('a start with nothing to migrate writes nothing, and reads the catalog once', async () => {
  const { place } = await removeAfterTest(newSqlite());
  const owners = ['a', 'b', 'c'];
  const start = async () => {
    const db = await openTestDatabaseWithMigrations(place, [first]);
    for (const owner of owners) await db.migrate(owner, [`CREATE TABLE ${owner} (n BIGINT)`]);
  };
  await start();
  const spies = ['query', 'queryInOwnTransaction'].map((name) =>
    vi.spyOn(SqliteConnection.prototype, name),
  );
  for (const spy of spies) onTestFinished(() => spy.mockRestore());
  await start();
  const texts = spies.flatMap((spy) => spy.mock.calls.map(([statement]) => statement.sql));
  expect(texts.filter((text) => !/^select/i.test(text))).toEqual([]);
  expect(texts.filter((text) => text.includes('pragma_table_info'))).toHaveLength(1);
});

it('rebuilding an empty table reuses no id', async () => {
  const db = await openTestDatabaseWithMigrations({ file: ':memory:' }, [
    first,
    'DELETE FROM users',
    rebuild(),
  ]);
  expect(await selectRows(db, 'INSERT INTO users (name) VALUES (NULL) RETURNING id')).toEqual([{ id: 4 }]);
});
