import { expect, it } from 'vitest';
import { sql } from './index.ts';
import { limits } from './limits.ts';
import { SqlStatementTimer } from './statement-times.ts';
import { databaseTestHost, openNotesTestDatabase } from './testing/open.ts';

it('logs a slow statement without its values, and then once a minute with the count', () => {
  const lines = [];
  const timer = new SqlStatementTimer({ log: { warn: (...line) => lines.push(line) }, slowQueryMs: 100 });
  const text = "SELECT a /* why */ FROM t\n  WHERE secret = 'hunter2' AND b IN ($1, $2, $3)";
  for (const [durationMs, nowMs] of [
    [99, 0],
    [100, 0],
    [300, 59_999],
    [200, 60_000],
  ])
    timer.record(text, durationMs, nowMs);
  const statement = 'SELECT a FROM t WHERE secret = ? AND b IN (?)';
  expect(lines).toEqual([
    ['slow query', { duration_ms: 100, count: 1, statement }],
    ['slow query', { duration_ms: 200, count: 2, statement }],
  ]);
  expect(timer.slowest()).toEqual([{ statement, count: 4, totalMs: 699, maxMs: 300 }]);
});

it.each([
  ['DO $a$ $b$ secret $b$ $a$', 'DO ?'],
  ["ALTER ROLE a PASSWORD E'a\\'secret'", 'ALTER ROLE a PASSWORD E[cut]'],
  ["CALL p('/* /* secret */') /* it's */", 'CALL p(?)'],
  ["CALL p(/* a /* b */ it's */ 'secret')", 'CALL p([cut]'],
  ["SELECT E'a\\\nb\\'secret'", 'SELECT E[cut]'],
  ["SELECT E'a'\n'b\\'secret'", 'SELECT ? [cut]'],
  ['SELECT $é$secret$é$', 'SELECT [cut]'],
  ['SELECT 1 AS a$$, $$secret$$', 'SELECT 1 AS a[cut]'],
  ["SELECT -- c\r'a\nsecret'", 'SELECT [cut]'],
  ["SELECT 1 [it's], 'secret'", 'SELECT 1 [cut]'],
  ["SELECT 1 `it's`, 'secret'", 'SELECT 1 [cut]'],
  ["SELECT $a$, '$a$ secret'", 'SELECT [cut]'],
  [`SELECT ARRAY['secret', "t"."a"] FROM t`, 'SELECT ARRAY[?, "t"."a"] FROM t'],
  ["SELECT 'secret", 'SELECT [cut]'],
  ["SELECT a[$1], $2::int[], 'it''s' -- it's\r\nFROM `t` -- end", 'SELECT a[?], ?::int[], ? FROM `t`'],
])('shows no string literal of %s', (text, statement) => {
  const timer = new SqlStatementTimer({});
  timer.record(text, 1, 0);
  expect(timer.slowest()).toMatchObject([{ statement }]);
});

it('times a statement with a string of many megabytes', () => {
  const timer = new SqlStatementTimer({});
  timer.record(`INSERT INTO t VALUES (E'${'x'.repeat(9e6)}')`, 1, 0);
  expect(timer.slowest()).toMatchObject([{ statement: 'INSERT INTO t VALUES (E[cut]' }]);
});

it("does not list the migrator's statements", () => {
  const timer = new SqlStatementTimer({});
  timer.record("SELECT name FROM unnest(ARRAY['a', 'b']) name WHERE to_regclass(name) IS NOT NULL", 1, 0);
  timer.record("SELECT current_schema() AS schema, to_regtype('a') AS type", 1, 0);
  expect(timer.slowest()).toEqual([]);
});

it('counts inserts of any number of rows as one statement', () => {
  const timer = new SqlStatementTimer({});
  for (const rows of ['($1, $2)', '($1, $2), ($3, $4)']) timer.record(`INSERT INTO t VALUES ${rows}`, 1, 0);
  expect(timer.slowest()).toMatchObject([{ statement: 'INSERT INTO t VALUES (?)', count: 2 }]);
});

it('keeps the slowest of more statements than it can hold', () => {
  const timer = new SqlStatementTimer({});
  timer.record('SELECT slow', 50, 0);
  for (let n = 0; n < 5 * limits.timedStatementsMax; n++) timer.record(`SELECT ${n}`, 1, 0);
  timer.record('SELECT slow', 30, 0);
  expect(timer.slowest()).toHaveLength(limits.slowestStatementsMax);
  expect(timer.slowest()[0]).toMatchObject({ statement: 'SELECT slow', count: 2 });
});

it('a database lists its slowest statements', async () => {
  const db = await openNotesTestDatabase({ file: ':memory:' });
  const scan = 'WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 20000) SELECT max(i) FROM n';
  const rows = (...texts) => texts.map((text) => ({ text, count: sql.raw(`(${scan})`) }));
  await db.insertInto('notes').values(rows('a')).execute();
  await db.insertInto('notes').values(rows('b')).execute();
  expect(db.slowestStatements()).toContainEqual(
    expect.objectContaining({ statement: expect.stringContaining('insert into "notes"'), count: 2 }),
  );
});

it.each([
  [1, true],
  [60_000, false],
])('with slowQueryMs %d, CREATE TABLE AS is logged and listed: %s', async (slowQueryMs, isShown) => {
  const logged = [];
  const log = { info() {}, warn: (_, fields) => logged.push(fields?.statement) };
  const db = await openNotesTestDatabase({ file: ':memory:' }, { log, slowQueryMs });
  const scan = 'WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 100000) SELECT max(i) FROM n';
  const text = `CREATE TABLE report AS ${scan}`;
  await sql.raw(text).execute(db);
  expect(logged.includes(text)).toBe(isShown);
  expect(db.slowestStatements().some(({ statement }) => statement === text)).toBe(isShown);
});

it.each([0, 1.5, Number.NaN])('refuses slowQueryMs %d', async (slowQueryMs) => {
  await expect(
    openNotesTestDatabase({ file: ':memory:' }, { host: databaseTestHost, slowQueryMs }),
  ).rejects.toThrow(/slowQueryMs must be/);
});
