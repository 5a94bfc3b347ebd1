import { CompiledQuery } from 'kysely';
import { expect, it } from 'vitest';
import { openTestDatabaseWithMigrations } from '../../testing/open.ts';

const tables = [
  'CREATE TABLE invoices (n BIGINT, at {timestamp})',
  'CREATE TABLE codes (n BIGINT, at DATETIME DEFAULT CURRENT_TIMESTAMP)',
  'CREATE TABLE notes (n BIGINT, at TEXT DEFAULT CURRENT_TIMESTAMP)',
  "INSERT INTO invoices VALUES (1, '2030-02-01T00:00:00.000Z')",
  "INSERT INTO codes VALUES (1, '2030-02-01 12:00:00')",
  "INSERT INTO notes VALUES (1, '2030-02-01T12:00:00.000Z')",
];
const midnight = new Date('2030-02-01T00:00:00Z');

async function open() {
  const db = await openTestDatabaseWithMigrations({ file: ':memory:' }, tables);
  return async (text, ...parameters) => (await db.executeQuery(CompiledQuery.raw(text, parameters))).rows;
}

it.each([
  ['DELETE FROM codes WHERE "at" < ?', midnight],
  ['SELECT n FROM codes c WHERE n = ? AND ?>=c.at', 1, midnight.toTemporalInstant()],
  ['SELECT n FROM codes WHERE at BETWEEN ? AND ?', '2030', midnight],
  ["SELECT n FROM codes WHERE at BETWEEN date('now', '-1 day') AND ?", midnight],
  ['SELECT n FROM codes WHERE (at, n) > (?, ?)', midnight, 1],
  ["SELECT '?' FROM codes WHERE n = ?2 AND at = ?1", midnight, 1],
  ['UPDATE invoices SET at = ? WHERE n IN (SELECT n FROM codes WHERE at > ?)', null, midnight],
])("refuses a Date against SQLite's format in %s", async (text, ...parameters) => {
  const run = await open();

  await expect(run(text, ...parameters)).rejects.toThrow(/^codes\.at .* datetime\(at\) < datetime\(\?\)/);
  expect(await run('SELECT n FROM codes')).toEqual([{ n: 1 }]);
});

it.each([
  'SELECT n FROM invoices WHERE datetime(at) >= ?',
  "SELECT 1 WHERE ? < datetime('now', '-1 day')",
  'SELECT 1 WHERE CURRENT_TIMESTAMP BETWEEN ? AND NULL',
])('refuses a Date against a function in %s', async (text) => {
  await expect((await open())(text, midnight)).rejects.toThrow('< datetime(?)');
});

it.each([
  '2030-02-01T00:00:00Z',
  '2030-02-01 00:00:00',
  '2030-02-01T01:00:00.000+01:00',
  midnight.toUTCString(),
  '1969-07-20 20:17:40',
  '1970-01-01T00:00:00Z',
  midnight.getTime(),
])('refuses a {timestamp} against %s, also after a Date in the same statement', async (text) => {
  const run = await open();
  const select = 'SELECT n FROM invoices WHERE at >= ?';

  expect(await run(select, midnight)).toEqual([{ n: 1 }]);
  await expect(run(select, text)).rejects.toThrow(/^invoices\.at holds ISO .* with a Date parameter/);
});

it.each([
  ['SELECT n FROM invoices WHERE at >= ?', '2030-02-01'],
  ['SELECT n FROM invoices WHERE at = ?', midnight.toISOString()],
  ['SELECT n FROM invoices WHERE datetime(at) = datetime(?)', '2030-02-01T00:00:00Z'],
  ["SELECT n FROM invoices WHERE at = ? || ':00.000Z'", '2030-02-01T00:00'],
  ['SELECT n FROM invoices WHERE datetime(at) = ?', '2030-02-01 00:00:00'],
  ['SELECT n FROM codes WHERE datetime(at) > datetime(?)', midnight],
  ['SELECT n FROM codes WHERE at > datetime(?)', midnight],
  ['SELECT n FROM codes WHERE at > ?', '2030-02-01 00:00:00'],
  ['SELECT n FROM notes WHERE at > ?', midnight],
  ['SELECT n FROM codes JOIN invoices i USING (n) WHERE i.at = ?', midnight],
  ['SELECT n FROM codes WHERE n IN (SELECT n FROM invoices WHERE at = ?)', midnight],
  ["SELECT n FROM (SELECT n, strftime('%Y-%m-%dT%H:%M:%fZ', at) AS at FROM codes) WHERE at > ?", midnight],
  ['UPDATE codes SET n = 1, at = ? RETURNING n', midnight],
])('finds the row with %s', async (text, parameter) => {
  expect(await (await open())(text, parameter)).toEqual([{ n: 1 }]);
});
