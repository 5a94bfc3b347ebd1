import { expect, it, onTestFinished, vi } from 'vitest';
import { sql } from '../index.ts';
import { openTestDatabaseWithMigrations, selectRows } from '../testing/open.ts';

const open = (options = {}) =>
  openTestDatabaseWithMigrations(
    { file: ':memory:' },
    [
      `CREATE TABLE t (id {id}, text TEXT, n INTEGER, code VARCHAR(2),
        at {timestamp}, day {date}, json {json})`,
      "INSERT INTO t (text, at) VALUES ('a', {now}), ('B', {now})",
    ],
    options,
  );

it.each([
  ['INSERT INTO t (n) VALUES (1700000000000)', /t.n .* 32 bits/],
  ["UPDATE t SET n = 'many'", /t.n .* integers/],
  ['UPDATE t SET n = 1.5', /t.n .* integers/],
  ["UPDATE t SET code = 'abc'", /t.code .* up to 2 characters/],
  ['SELECT text AS createdAt FROM t', /unquoted name createdAt/],
  ["SELECT id FROM t WHERE text LIKE 'a%'", /LIKE ignores case/],
  ["SELECT lower('Ä') AS text", /only ASCII letters/],
  ['SELECT id FROM t ORDER BY n DESC', /t.n puts NULL at the other end/],
  ['SELECT text FROM t WHERE text IS NOT NULL ORDER BY text', /t.text sorts by bytes/],
  ['SELECT id / n FROM t', /Division by zero/],
  ['SELECT CAST(1.5 AS INTEGER)', /CAST to an integer/],
  ['SELECT id > 1 AS later FROM t', /selected condition/],
  ['SELECT count(*) FILTER (WHERE id > n) > 1 AS many FROM t', /selected condition/],
  ['SELECT id FROM t WHERE id IN ()', /empty IN list/],
  ['SELECT CASE id WHEN 1 THEN json END AS body FROM t', /computed from t.json/],
  ["SELECT json -> 'a' AS part FROM t", /result of ->/],
  ['SELECT CURRENT_TIMESTAMP', /CURRENT_TIMESTAMP is text/],
  ['SELECT CASE id WHEN 1 THEN at END AS due FROM t', /computed timestamp due/],
  ['CREATE VIEW v AS SELECT sum(id) FROM t', /SUM and AVG in a view/],
])('%s is warned about once', async (text, warning) => {
  const db = await open();
  await selectRows(db, text);
  if (!text.startsWith('CREATE')) await selectRows(db, text);
  expect(db.warnings).toEqual([expect.stringMatching(warning)]);
});

it.each(['BOOLEAN', 'TIMESTAMP', 'JSONB', 'BLOB', 'NUMERIC(9,2)', 'REAL', 'SERIAL', 'CHAR(2)', 'UUID'])(
  'a column of type %s is warned about',
  async (type) => {
    const db = await openTestDatabaseWithMigrations({ file: ':memory:' }, [
      `CREATE TABLE t (c ${type}) -- holdfast: run`,
    ]);
    await selectRows(db, 'INSERT INTO t VALUES (NULL)');
    expect(db.warnings).toEqual([expect.stringContaining(`t.c is ${type}`)]);
  },
);

it.each([
  [{ text: new Date(0) }, /t.text .* \{timestamp\}/],
  [{ text: 1e-7 }, /t.text .* pass a string/],
  [{ n: true }, /t.n .* \{boolean\}/],
  [{ text: 'a\0b' }, /NUL/],
  [{ id: 9 }, /t.id is an \{id\}/],
])('storing %j is warned about, and shifts no other value', async (row, warning) => {
  const db = await open();
  expect(
    await db
      .insertInto('t')
      .values({ ...row, code: 'ok' })
      .returning('code')
      .execute(),
  ).toEqual([{ code: 'ok' }]);
  expect(db.warnings).toEqual([expect.stringMatching(warning)]);
});

it.each([
  [{ n: Number.NaN }, 'NaN'],
  [{ n: sql`${undefined}` }, 'undefined'],
  [{ text: [1] }, 'an array'],
  [{ text: '\ud800' }, 'lone surrogate'],
  [{ text: new Map() }, 'Map'],
  [{ at: new Date(Number.NaN) }, 'invalid Date'],
  [{ at: new Date(8e15) }, 'years 1 to 9999'],
  [{ at: 'yesterday' }, 't.at takes a Date'],
  [{ day: '2023-02-30' }, 't.day takes a day'],
  [{ json: { due: new Date(0) } }, 't.json cannot store the field "due"'],
])('storing %j is refused', async (row, message) => {
  const db = await open();
  await expect(db.insertInto('t').values(row).execute()).rejects.toThrow(message);
  expect(await selectRows(db, 'SELECT id FROM t')).toHaveLength(2);
});

it.each([
  [sql`SELECT id / ${0} FROM t`, /Division by zero/],
  [sql`SELECT id FROM t WHERE lower(text) LIKE ${'a\\_'}`, /ESCAPE/],
  [sql`SELECT id FROM t WHERE n < ${2 ** 40}`, /t.n meets a value/],
  [sql`SELECT n * ${1.5} FROM t`, /t.n meets a value/],
  [sql`SELECT id FROM t WHERE id = ${1} AND day = ${'20240101'}`, /t.day meets a value/],
  [sql`SELECT id FROM t WHERE at > ${'2024-01-01'}`, /t.at meets a value/],
  [sql`SELECT ${5} AS five`, /selected parameter/],
  [sql`INSERT INTO keyed VALUES (${null})`, /keyed.key is a key/],
])('a parameter that behaves differently is warned about: %#', async (statement, warning) => {
  const db = await open();
  await selectRows(db, 'CREATE TABLE keyed (key TEXT PRIMARY KEY)');
  await statement.execute(db);
  expect(db.warnings).toEqual([expect.stringMatching(warning)]);
});

it('the portable form of each statement causes no warning', async () => {
  const db = await open();
  await sql`SELECT id / nullif(n, 0) AS "perItem", 'aB like' FROM t WHERE lower(text) LIKE lower(${'A%'})
    AND id IN (1) AND id < ${2 ** 40} AND at > ${new Date(0)} ORDER BY n NULLS LAST, id`.execute(db);
  expect(db.warnings).toEqual([]);
});

it.each([
  'count(*) FILTER (WHERE id > n)',
  "count(*) FILTER (WHERE lower(text) = 'a' AND n IS NULL)",
  'sum(id) FILTER (WHERE EXISTS (SELECT 1))',
  'count(*) OVER (PARTITION BY id > 1)',
])('the condition in %s is not taken for a selected one', async (expression) => {
  const db = await open();
  await selectRows(db, `SELECT ${expression} AS total FROM t`);
  expect(db.warnings).toEqual([]);
});

it('without a log, a difference is a process warning', async () => {
  const emitted = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emitted.mockRestore());
  await selectRows(await open({ log: undefined }), 'SELECT 1 AS inScript');
  expect(emitted).toHaveBeenCalledWith(expect.stringContaining('inScript'), {
    type: 'DatabaseWarning',
    detail: 'SELECT 1 AS inScript',
  });
});
