import { DatabaseSync } from 'node:sqlite';
import { CompiledQuery } from 'kysely';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { sql } from '../../index.ts';
import { newSqlite } from '../../testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest } from '../../testing/open.ts';
import { timeTestIndexes, timeTestTables } from './testing/schema.ts';

const date = new Date('2030-02-01T00:00:00Z');
const ms = date.getTime();
const marks = (count, item = '?') => Array(count).fill(item).join(', ');

async function open(more = [], place = { file: ':memory:' }) {
  const db = await openTestDatabaseWithMigrations(place, [timeTestTables, ...more]);
  const run = async (text, ...parameters) =>
    (await db.executeQuery(CompiledQuery.raw(text, parameters))).rows;
  return { db, run };
}

const asNumber = /would take only the year as a number/;
const compared = /which SQLite compares wrongly/;

const wrong = [
  [asNumber, 'SELECT CAST(opened AS DATE) FROM tickets'],
  [asNumber, 'SELECT avg(closed - opened) FROM tickets'],
  [asNumber, 'SELECT max(opened) - min(opened) FROM tickets GROUP BY user_id'],
  [asNumber, 'SELECT avg(opened) FROM tickets'],
  [asNumber, 'SELECT last - first FROM spans'],
  [asNumber, 'SELECT opened - lag(opened) OVER (PARTITION BY user_id ORDER BY opened) FROM tickets'],
  [asNumber, 'SELECT sum(cents) OVER (ORDER BY day RANGE 7 PRECEDING) FROM tickets'],
  [asNumber, 'SELECT CAST(? AS TIMESTAMP)', date],
  [asNumber, 'SELECT CURRENT_DATE - 30'],
  [asNumber, 'UPDATE sessions SET expires = expires + 3600'],
  [
    /tickets\.closed/,
    'DELETE FROM tickets WHERE closed + ? < ?',
    Temporal.Duration.from({ days: 90 }),
    date,
  ],
  [compared, 'SELECT 1 FROM sessions WHERE expires > ?', ms],
  [compared, 'SELECT 1 FROM sessions WHERE expires > 1893456000'],
  [compared, "SELECT 1 FROM sessions WHERE expires > strftime('%s', 'now')"],
  [compared, "SELECT 1 FROM sessions WHERE expires > strftime('%F %T', 'now')"],
  [compared, "SELECT 1 FROM sessions WHERE nullif(expires, '') > julianday('now') - 1"],
  [compared, "SELECT 1 FROM tickets WHERE opened BETWEEN '2030-01-01' AND '2030-01-31 23:59:59'"],
  [compared, "SELECT 1 FROM users WHERE seen < '1969-07-20 20:17:40'"],
  [compared, "SELECT 1 FROM tickets WHERE opened = '2030-01-31T12:00:00'"],
  [compared, "SELECT 1 FROM tickets WHERE opened <= '2030-01-31T12:00'"],
  [compared, "SELECT 1 FROM tickets WHERE user_id = 7 AND opened > '2030-01-31T12:00'"],
  [compared, "SELECT 1 FROM tickets WHERE '2030-01-31T12:00' < opened ORDER BY opened DESC"],
  [compared, "SELECT 1 FROM users WHERE created BETWEEN '2030-01-31T08:00' AND '2030-01-31T12:00'"],
  [compared, "SELECT 1 FROM users WHERE created > '2030-01-31T08:00' ORDER BY created"],
  [/write date\(opened\) = \?/, 'SELECT 1 FROM tickets WHERE opened = ?', '2030-01-31'],
  [compared, 'SELECT 1 FROM tickets WHERE opened >= ? AND opened <> ?', '2030-01-01', '2030-01-31'],
  [compared, "SELECT 1 FROM tickets WHERE opened <> '2030-01-31 00:00:00'"],
  [
    compared,
    "SELECT 1 FROM tickets WHERE opened IN ('2030-01-01T10:00', '2030-01-02T10:00', '2030-01-03T10:00')",
  ],
  [compared, 'SELECT 1 FROM tickets WHERE coalesce(closed, ?) > CURRENT_TIMESTAMP', date],
  [compared, 'SELECT 1 FROM tickets WHERE coalesce(day, ?) > day', date],
  [compared, "SELECT 1 FROM tickets WHERE day >= '2030-02-01T00:00:00'"],
  [compared, 'SELECT 1 FROM users WHERE seen > seen_ms'],
  [compared, 'SELECT 1 FROM tickets WHERE day >= ?', date],
  [compared, 'SELECT 1 FROM tickets WHERE date(opened) = ?', date],
  [compared, "SELECT 1 FROM tickets WHERE day >= '2030-02-01 00:00:00'"],
  [compared, 'SELECT 1 FROM tickets WHERE opened IN (SELECT datetime(seen) FROM users)'],
  [compared, 'SELECT max(opened, CURRENT_TIMESTAMP) FROM tickets'],
  [compared, 'SELECT * FROM spans WHERE shown > ?', date],
  [compared, "SELECT * FROM activity WHERE at > datetime('now', '-1 day') ORDER BY at LIMIT 5"],
  [
    compared,
    'WITH t (a) AS MATERIALIZED (SELECT opened FROM tickets) SELECT * FROM t WHERE a > datetime()',
  ],
  [
    compared,
    'SELECT * FROM (SELECT lead(opened) OVER (ORDER BY id) AS a FROM tickets) WHERE a > datetime()',
  ],
  [compared, "SELECT 1 FROM users WHERE coalesce(seen, '9999') > coalesce(?, CURRENT_TIMESTAMP)", null],
];

const correct = [
  ['SELECT * FROM tickets WHERE (opened, id) > (?, ?) ORDER BY opened, id LIMIT ?', date, ms, 50_000],
  ['SELECT * FROM tickets WHERE (user_id, opened) IN (VALUES (?, ?), (?, ?))', ms, date, ms, date],
  ['SELECT * FROM tickets WHERE cents > ? OR opened > ? OR day = ?', ms, date, '2030-01-01'],
  ['SELECT * FROM tickets WHERE (? IS NULL OR opened >= ?) AND cents >= coalesce(?, 0)', date, date, ms],
  ['SELECT * FROM users WHERE ifnull(seen, 0) < ? AND created > ?', date, 0],
  ["SELECT * FROM tickets WHERE coalesce(closed, '9999-12-31 23:59:59') > opened"],
  ['SELECT * FROM tickets WHERE coalesce(closed, ?) > opened', '9999-12-31 23:59:59'],
  ['SELECT * FROM tickets WHERE coalesce(closed, day) > ?', date],
  ['SELECT * FROM tickets WHERE day < coalesce(closed, ?)', date],
  ["SELECT * FROM tickets WHERE opened >= '2030-01-01T08:00' AND opened < '2030-01-01T17:00:00'"],
  ["SELECT * FROM tickets WHERE opened BETWEEN '2030-01-01 00:00:00' AND '2030-02-01 00:00:00'"],
  ["SELECT * FROM tickets WHERE user_id = 7 AND opened >= '2030-01-01T08:00'"],
  ["SELECT * FROM tickets WHERE '2030-01-01T08:00' <= opened AND NOT '2030-01-01T17:00' <= opened"],
  ["SELECT * FROM tickets WHERE opened < '2030-01-01T17:00' ORDER BY opened DESC"],
  ["SELECT * FROM users WHERE created >= '2030-01-01T08:00' AND created < '2030-01-01T17:00'"],
  ["SELECT * FROM users WHERE created >= '2030-01-01T08:00' ORDER BY created"],
  ["SELECT max(opened, '2030-01-01T08:00'), min('2030-01-01T08:00', opened) FROM tickets"],
  ['SELECT * FROM tickets WHERE opened <> ? AND opened >= ? AND day = ?', date, '2030-01-01', '2030-01-01'],
  [
    "SELECT * FROM tickets WHERE date(opened) IN ('2030-01-01', ?) OR state = ?",
    '2030-01-02',
    '2030-01-02',
  ],
  ["SELECT * FROM tickets WHERE datetime(opened) = '2030-01-01 00:00:00' OR state = '2030-01-01T08:00'"],
  ["SELECT * FROM tickets WHERE opened >= '2030-01-01 00:00:00' AND opened < ?", '2030-02-01'],
  ["SELECT * FROM tickets WHERE opened >= date('now', '-7 days') AND day IN (datetime(), opened)"],
  ["SELECT * FROM tickets WHERE opened > strftime('%Y-%m-%dT%H:%M:%fZ', 'now', '-7 days')"],
  ["SELECT * FROM tickets WHERE opened GLOB '2030-01-31T10:09*' OR day LIKE '2030-01%'"],
  ['SELECT avg(julianday(closed) - julianday(opened)), sum(closed > opened) FROM tickets'],
  ["SELECT CAST(strftime('%Y', opened) AS INTEGER), CAST(opened AS TEXT) > closed FROM tickets"],
  ['SELECT DISTINCT coalesce(closed, CURRENT_TIMESTAMP) FROM tickets'],
  ['SELECT sum(cents) OVER (ORDER BY julianday(day) RANGE 7 PRECEDING) FROM tickets'],
  ["SELECT 'first', min(opened) FROM tickets UNION SELECT 'sum', sum(cents) + 1 FROM tickets ORDER BY 2"],
  ["SELECT * FROM tickets ORDER BY CASE ? WHEN 'opened' THEN opened ELSE cents END", 'cents'],
  ['SELECT * FROM users WHERE name = ?1 OR id = ?1', '2030-02-01 10:00'],
  [
    `INSERT INTO sessions VALUES (?, ?, 'a', ?) ON CONFLICT DO UPDATE
      SET hits = hits + excluded.hits, expires = max(expires, excluded.expires) RETURNING hits + 1`,
    ...[ms, date, ms],
  ],
];

describe.each([
  ['without', []],
  ['with', [timeTestIndexes]],
])('%s indexes', (_, indexes) => {
  it.each(wrong)('says %s of %s', async (message, text, ...parameters) => {
    const { run } = await open(indexes);
    await expect(run(text, ...parameters)).rejects.toThrow(message);
  });

  it.each(correct)('runs %s', async (text, ...parameters) => {
    const { run } = await open(indexes);
    await expect(run(text, ...parameters)).resolves.toBeInstanceOf(Array);
  });
});

it.each([
  [
    'expires > ?',
    [ms],
    'as in expires < ?, which works on both databases. On SQLite alone, write unixepoch(expires)',
  ],
  ['expires + 1 > 0', [], 'Compute in JavaScript and pass a Date, as in expires < ?, which works on both'],
  ['CAST(expires AS DATE)', [], 'write date(expires), which works on both databases'],
])('says what to write instead of %s', async (condition, parameters, remedy) => {
  const { run } = await open();
  const error = await run(`SELECT 1 FROM sessions WHERE ${condition}`, ...parameters).catch(
    (thrown) => thrown,
  );

  expect(error.message).toContain(remedy);
  expect(error.message).toContain('.modifyEnd(sql`-- holdfast: run`)');
  expect(error.message).not.toContain(String(ms));
});

describe('a long list', () => {
  const count = 900;
  const dates = Array(count).fill(date);
  const literals = marks(count, "'2030-02-01T00:00:00.000Z'");

  it.each([
    ['IN', `SELECT 1 FROM tickets WHERE state <> '?' AND opened IN (${marks(count)})`],
    ['OR', `SELECT 1 FROM tickets WHERE ${Array(count).fill('("opened" = ? AND id > 0)').join(' OR ')}`],
    ['VALUES', `SELECT 1 FROM tickets WHERE (id, opened) IN (VALUES ${marks(count, '(7, ?)')})`],
  ])('after %s is judged at each execution, whichever item is wrong', async (_, text) => {
    const { run } = await open();
    expect(await run(text, ...dates)).toEqual([]);

    for (const index of [0, 1, 450, count - 1])
      await expect(run(text, ...dates.with(index, ms))).rejects.toThrow(`in parameter ${index + 1}.`);
  });

  it('keeps the parameters after it apart', async () => {
    const { run } = await open();
    const text = `SELECT 1 FROM tickets WHERE cents IN (${marks(count)}) AND opened > ?`;

    expect(await run(text, ...Array(count).fill(ms), date)).toEqual([]);
    await expect(run(text, ...Array(count).fill(ms), ms)).rejects.toThrow(`parameter ${count + 1}.`);
  });

  it('of literals is refused for one in the middle', async () => {
    const { run } = await open();
    const select = (middle) =>
      run(`SELECT 1 FROM tickets WHERE opened IN (${literals}, ${middle}, ${literals})`);

    expect(await select('NULL')).toEqual([]);
    await expect(select("'2030-02-01 10:00:00'")).rejects.toThrow(compared);
  });
});

describe('the comment "-- holdfast: run"', () => {
  const year = 'SELECT CAST(opened AS INTEGER) AS year FROM tickets';
  const rows = ["INSERT INTO tickets (opened) VALUES ('2030-02-01T00:00:00.000Z')"];

  it.each([`${year} -- holdfast: run`, `-- holdfast: run\n${year}`, `${year} /* holdfast: run */`])(
    'lets %j run',
    async (text) => expect(await (await open(rows)).run(text)).toEqual([{ year: 2030 }]),
  );

  it('works in the query builder', async () => {
    const { db } = await open(rows);
    const query = db.selectFrom('tickets').select(sql`opened + 0`.as('year'));

    await expect(query.execute()).rejects.toThrow(asNumber);
    expect(await query.modifyEnd(sql`-- holdfast: run`).execute()).toEqual([{ year: 2030 }]);
  });

  it('does not count within a string', async () => {
    const { run } = await open();
    await expect(run(`${year} WHERE state = '-- holdfast: run'`)).rejects.toThrow(asNumber);
  });

  it('is no edit of an applied migration', async () => {
    const { place } = await removeAfterTest(newSqlite());
    const update = 'UPDATE tickets SET cents = 1';
    await (await open([update], place)).db.destroy();

    const { db } = await open([`${update} -- holdfast: run`], place);
    expect(await db.schemaVersion('test')).toBe(2);
  });
});

describe('a mistake in the schema', () => {
  const schema = [
    'CREATE TABLE checked (n BIGINT UNIQUE, a {timestamp}, b {timestamp}, CHECK (b - a >= 0))',
    'CREATE TABLE computed (n BIGINT, a {timestamp}, b {timestamp}, took BIGINT AS (b - a))',
    'CREATE TABLE indexed (n BIGINT, a {timestamp}, b {timestamp})',
    "CREATE UNIQUE INDEX recent ON indexed (n) WHERE a > '2024-05-01 12:00:00'",
    'CREATE INDEX durations ON indexed (b - a)',
    'CREATE TABLE swept (n BIGINT, a {timestamp}, b {timestamp})',
    `CREATE TRIGGER sweep AFTER INSERT ON swept BEGIN DELETE FROM swept WHERE a < datetime('now', '-1 year');
      END -- holdfast: run`,
    'CREATE VIEW everything AS SELECT * FROM computed',
  ];

  it.each(['checked', 'computed', 'indexed', 'swept'])(
    'is not blamed on the statements of %s',
    async (table) => {
      const { run } = await open(schema);

      await run(`INSERT INTO ${table} VALUES (1, ?, ?)`, date, date);
      await run(`UPDATE ${table} SET n = 2, b = ?`, date);
      expect(await run(`SELECT * FROM ${table}`)).toMatchObject([{ n: 2, b: date }]);
      expect(await run(`DELETE FROM ${table} RETURNING *`)).toHaveLength(1);
    },
  );

  it('is not blamed on an upsert or a view', async () => {
    const { run } = await open(schema);

    await run(
      'INSERT INTO checked VALUES (1, ?, ?) ON CONFLICT (n) DO UPDATE SET b = excluded.b',
      date,
      date,
    );
    expect(await run('SELECT * FROM everything')).toEqual([]);
  });

  it("does not excuse a statement's own", async () => {
    const { run } = await open(schema);

    await expect(run('SELECT b - a FROM computed')).rejects.toThrow(asNumber);
    await expect(run('UPDATE checked SET b = ? WHERE a > ?', date, ms)).rejects.toThrow(compared);
  });
});

describe('the analysis of a statement', () => {
  const select = 'SELECT 1 FROM moments WHERE at > ?';
  const viewOf = (value) => `CREATE VIEW moments AS SELECT ${value} AS at FROM users`;

  it('is made once', async () => {
    const { run } = await open([viewOf('seen')]);
    await run(select, date);
    const prepare = vi.spyOn(DatabaseSync.prototype, 'prepare');
    onTestFinished(() => prepare.mockRestore());

    await run(select, date);
    expect(prepare).not.toHaveBeenCalled();
  });

  it('is made again as soon as another process has changed the schema', async () => {
    const { place } = await removeAfterTest(newSqlite());
    const { db, run } = await open([viewOf('seen_ms')], place);
    const inTransaction = () =>
      db.transaction().execute((tx) => tx.executeQuery(CompiledQuery.raw(select, [ms])));
    using other = new DatabaseSync(place.file);
    await run(select, ms);
    await inTransaction();

    other.exec(`DROP VIEW moments; ${viewOf('seen')}`);
    await expect(run(select, ms)).rejects.toThrow(compared);
    await expect(inTransaction()).rejects.toThrow(compared);

    other.exec(`DROP VIEW moments; ${viewOf('seen_ms')}`);
    expect(await run(select, ms)).toEqual([]);
  });

  it('is made again if another change gets the version of one that was rolled back', async () => {
    const { place } = await removeAfterTest(newSqlite());
    const { db } = await open([], place);
    const rolledBack = await db.startTransaction().execute();
    await sql.raw(viewOf('seen_ms')).execute(rolledBack);
    await rolledBack.executeQuery(CompiledQuery.raw(select, [ms]));
    await rolledBack.rollback().execute();

    using other = new DatabaseSync(place.file);
    other.exec(viewOf('seen'));
    const again = db.transaction().execute((tx) => tx.executeQuery(CompiledQuery.raw(select, [ms])));
    await expect(again).rejects.toThrow(compared);
  });
});
