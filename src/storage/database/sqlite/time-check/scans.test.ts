import { DatabaseSync } from 'node:sqlite';
import { CompiledQuery } from 'kysely';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newSqlite } from '../../testing/index.ts';
import { databaseTestHost, openTestDatabaseWithMigrations, removeAfterTest } from '../../testing/open.ts';

const tables = [
  'CREATE TABLE links (token TEXT, ends {timestamp})',
  'CREATE TABLE native (token TEXT, ends TEXT)',
  'CREATE TABLE notes (n BIGINT, at TEXT DEFAULT CURRENT_TIMESTAMP, due DATETIME)',
  "INSERT INTO native VALUES ('old', datetime('now', '-1 minute'))",
  "INSERT INTO notes VALUES (1, '2030-02-01T12:00:00.000Z', '2030-02-01T12:00:00.000Z')",
];
const date = new Date('2030-02-01T00:00:00Z');

/** The clock stands still, so that no scan expires until a test moves it. */
async function open(more = [], place = { file: ':memory:' }) {
  const time = { nowMs: 0 };
  const { clock } = databaseTestHost;
  const frozen = { nowMs: () => time.nowMs, wallMs: Date.now, setTimer: clock.setTimer.bind(clock) };
  const host = { ...databaseTestHost, clock: frozen };

  const db = await openTestDatabaseWithMigrations(place, [...tables, ...more], { host });
  const run = async (text, ...parameters) =>
    (await db.executeQuery(CompiledQuery.raw(text, parameters))).rows;
  return { run, time };
}

it.each([
  { write: "INSERT INTO native VALUES ('iso', ?)" },
  { write: 'UPDATE NATIVE SET "Ends" = ?' },
  { write: 'UPDATE native SET ends = substr(?, 1)' },
  {
    write: 'UPDATE native SET token = ?',
    table: 'later',
    schema: ['CREATE VIEW later AS SELECT token AS ends FROM native'],
  },
  ...['VIRTUAL', 'STORED'].map((kind) => ({
    write: 'UPDATE later SET token = ?',
    table: 'later',
    schema: [
      `CREATE TABLE later (token TEXT, ends TEXT AS (token) ${kind})`,
      'INSERT INTO later VALUES (NULL)',
    ],
  })),
  {
    write: 'INSERT INTO links (ends) VALUES (?)',
    schema: ['CREATE TRIGGER copy AFTER INSERT ON links BEGIN UPDATE native SET ends = NEW.ends; END'],
  },
  {
    write: 'UPDATE native SET ends = ?',
    table: 'search',
    schema: ["CREATE VIRTUAL TABLE search USING fts5(ends, content='native')"],
  },
])('refuses a column as soon as $write stores a Date in it: $schema', async ({ write, table, schema }) => {
  const { run } = await open(schema);
  const select = `SELECT 1 FROM ${table ?? 'native'} WHERE ends > CURRENT_TIMESTAMP`;
  await run(select);

  await run(write, date);
  await expect(run(select)).rejects.toThrow('holds ISO times');
});

it.each([
  ['UPDATE native SET token = ?', 'UPDATE native SET ends = token'],
  ['INSERT INTO links (ends) VALUES (?)', 'INSERT INTO native SELECT * FROM links'],
])('refuses a column as soon as the Date of %s is copied into it by %s', async (write, copy) => {
  const { run } = await open();
  const select = 'SELECT 1 FROM native WHERE ends > CURRENT_TIMESTAMP';
  await run(select);

  await run(write, date);
  await run(copy);
  await expect(run(select)).rejects.toThrow('native.ends holds ISO times');
});

it.each([
  ['INSERT INTO notes (n) VALUES (2)'],
  ["UPDATE notes SET at = datetime('now')"],
  ["UPDATE notes SET at = '2030-02-01 00:00:00'"],
  ['INSERT INTO notes (at) VALUES (?), (?), (?)', date, '2030-02-01 00:00:00', date],
])("refuses a column as soon as %s has stored SQLite's format", async (write, ...parameters) => {
  const { run } = await open();
  const select = () => run('SELECT n FROM notes WHERE at > ?', date);
  await select();

  await run(write, ...parameters);
  await expect(select()).rejects.toThrow("notes.at holds times in SQLite's own format");
});

it.each([
  ['SELECT 1 FROM native WHERE ends > CURRENT_TIMESTAMP AND ?', 'INSERT INTO links (ends) VALUES (?)'],
  ['SELECT 1 FROM native WHERE ends > CURRENT_TIMESTAMP AND ?', 'UPDATE native SET token = ?'],
  ['SELECT 1 FROM notes WHERE due > ?', 'INSERT INTO notes (due) VALUES (?)'],
])('does not scan for %s again after %s', async (select, write) => {
  const { run } = await open();
  await run(select, date);
  const prepare = vi.spyOn(DatabaseSync.prototype, 'prepare');
  onTestFinished(() => prepare.mockRestore());

  await run(write, date);
  await run(select, date);
  expect(prepare.mock.calls.filter(([text]) => text.includes("GLOB '[0-9]"))).toEqual([]);
});

it('finds what another process has stored when the scan has expired', async () => {
  const { place } = await removeAfterTest(newSqlite());
  const { run, time } = await open([], place);
  const select = 'SELECT 1 FROM native WHERE ends > CURRENT_TIMESTAMP';
  await run(select);

  using other = new DatabaseSync(place.file);
  other.prepare('UPDATE native SET ends = ?').run(date.toISOString());
  time.nowMs += 1_000;
  await expect(run(select)).rejects.toThrow('native.ends holds ISO times');
});

it.each([
  ['DATETIME', date, 'at > ?', date.getTime(), 'ISO times'],
  ['TIMESTAMP', date, 'at + ? > 0', 1, 'ISO times'],
  ['DATETIME', date, 'at > ?', '2030-02-01 10:00:00', 'ISO times'],
  ['DATE', '2030-02-01', 'at >= ?', date, 'plain dates'],
  ['DATETIME', date.getTime(), 'at > ?', date, 'numbers'],
  ['BIGINT', date.getTime(), 'at > ?', date, 'numbers'],
])('refuses a %s column with %j in %s with %j', async (type, stored, condition, parameter, contents) => {
  const { run } = await open([`CREATE TABLE t (at ${type})`]);
  await run('INSERT INTO t VALUES (?)', stored);

  await expect(run(`SELECT 1 FROM t WHERE ${condition}`, parameter)).rejects.toThrow(
    `t.at holds ${contents}`,
  );
});

it.each([
  ['DATETIME', date.getTime(), 'at + 1 > ?', date.getTime()],
  ['INTEGER', '2030-02-01 10:00:00', 'at > datetime(?)', date],
  ['BIGINT', date, 'at = ?', date],
  ['TEXT', '2030-02-01 10:00:00', 'at <> ?', date.toISOString()],
  ['TEXT', date, 'at <> ?', 10_115],
])('finds the row of a %s column with %j in %s with %j', async (type, stored, condition, parameter) => {
  const { run } = await open([`CREATE TABLE t (at ${type})`]);
  await run('INSERT INTO t VALUES (?)', stored);

  expect(await run(`SELECT 1 AS n FROM t WHERE ${condition}`, parameter)).toEqual([{ n: 1 }]);
});
