import { beforeAll, describe, expect, it } from 'vitest';
import { openDatabase, sql } from '../index.ts';
import { databaseTestHost, openTestDatabaseWithMigrations, selectRows } from '../testing/open.ts';
import { askPostgres, newPostgres } from '../testing/postgres/index.ts';

const exact = '1.123456789012345678';

describe('a computed NUMERIC on PostgreSQL', () => {
  const shared = {};

  beforeAll(async () => {
    const { place, remove } = await newPostgres();
    const db = await openDatabase(place, { host: databaseTestHost });
    // The instance has never seen this table.
    await askPostgres(
      `CREATE TABLE t AS SELECT 2::bigint AS n, ${exact} AS price, interval '1 minute' AS took;
      CREATE FUNCTION rows_of() RETURNS SETOF t LANGUAGE sql AS 'SELECT * FROM t'`,
      place.url,
    );
    Object.assign(shared, { db });
    return () => db.destroy().then(remove);
  });

  it.each([
    ['sum(price) FROM rows_of()', exact],
    ['sum(n) FROM rows_of()', 2],
    ['round(avg(n) * 1.5, 1) FROM t', 3],
    ['pg_catalog.round(sum(n)) FROM t', 2],
    ['sum(n) FILTER (WHERE n > 0.5) OVER () FROM t', 2],
    ['coalesce(sum(DISTINCT n), 0) FROM t HAVING sum(n) > 1', 2],
    ['sum(n) FROM t ORDER BY sum', 2],
    ['s.avg FROM (SELECT avg(n), max(n) FROM t) s', 2],
    ['n * 1.5e0 FROM t', 3],
    ['sum(n)::numeric FROM t', '2'],
    ['avg(extract(epoch FROM took)) FROM t', 60],
    ["extract('epoch' FROM coalesce(avg(took), '0')) FROM t", 60],
    ['extract(epoch FROM took) / 60.0 FROM t', 1],
    ['sum(seconds) FROM (SELECT extract(epoch FROM took) AS seconds FROM t) s', 60],
    ['extract(minute FROM took), sum(n) FROM t GROUP BY extract(minute FROM took)', '1'],
    ['sum(price * extract(minute FROM took)) FROM t', exact],
    ['round(stddev_pop(n), 2) FROM t', 0],
    ['div(sum(n), 2) FROM t', 1],
    ['sum(price * ceil(n / 60.0)) FROM t', exact],
    ['trim_scale(price * power(1.0, n)) FROM t', exact],
    ['trim_scale(price * 1.0 ^ n) FROM t', exact],
    ['sum(price) * sign(avg(n)) FROM t', exact],
    ['price * round(extract(minute FROM took)) FROM t', exact],
    ['ceil(n / 60.0) FROM t ORDER BY ceil', 1],
    ['sqrt(sum(n) ^ 2) FROM t', 2],
    ['round(extract(epoch FROM took)) FROM t', 60],
    ['sum(ceil(extract(epoch FROM took) / 7)) FROM t', 9],
    ['floor(extract(epoch FROM took)), sum(n) FROM t GROUP BY took', '60'],
    ["coalesce(avg(n), '0.0') FROM t HAVING avg(n) > '1.5'", 2],
    ["sum(n) * '0.5'::numeric FROM t", '1.0'],
    ['sum(n) * 1e3 / 100. FROM t', 20],
    ['sum(x) FROM (SELECT n FROM t) AS log (x)', 2],
  ])('SELECT %s is %j, also in a transaction', async (select, expected) => {
    const firstValueOf = async (on, text) => Object.values((await selectRows(on, text))[0])[0];

    expect(await firstValueOf(shared.db, `SELECT ${select}`)).toBe(expected);
    expect(await shared.db.transaction().execute((tx) => firstValueOf(tx, `select ${select}`))).toBe(
      expected,
    );
  });

  it('stays text if its type cannot be found, and the transaction goes on', async () => {
    const rows = await shared.db.transaction().execute(async (tx) => {
      await selectRows(tx, 'CREATE TEMP TABLE kept AS SELECT 2::bigint AS n');
      await selectRows(tx, 'WITH sum (n) AS (SELECT 1.5) SELECT n FROM sum');
      return selectRows(tx, 'SELECT * FROM kept');
    });

    expect(rows).toEqual([{ n: 2 }]);
  });

  it('follows a column that becomes a NUMERIC', async () => {
    const sum = () => selectRows(shared.db, 'SELECT sum(n) FROM growing');
    await selectRows(shared.db, 'CREATE TABLE growing AS SELECT 2::bigint AS n');
    expect(await sum()).toEqual([{ sum: 2 }]);

    await selectRows(shared.db, `ALTER TABLE growing ALTER n TYPE NUMERIC USING ${exact}`);
    expect(await sum()).toEqual([{ sum: exact }]);
  });

  it('takes parameters', async () => {
    const { rows } = await sql`SELECT round(sum(n * ${2}) / ${8}, ${1}) AS n FROM t WHERE n > ${0}`.execute(
      shared.db,
    );
    expect(rows).toEqual([{ n: 0.5 }]);
  });
});

it.each([
  'SELECT DISTINCT max(at) AS last FROM t',
  "SELECT max(at) FILTER (WHERE at <> ')') last FROM t",
  'SELECT coalesce(min(at) OVER (ORDER BY at), NULL) AS last FROM t',
  'SELECT min(at) OVER "w" AS last FROM t WINDOW "w" AS (ORDER BY at)',
  'WITH r (due) AS (SELECT at FROM t) SELECT (SELECT max(due) FROM r) AS last',
  'SELECT max(DISTINCT at) AS last FROM t HAVING count(*) > 0',
  'SELECT max(at) AS last FROM t GROUP BY 1 + 1 HAVING max(at) IN (SELECT min(at) FROM t HAVING 1)',
  'SELECT coalesce(coalesce(coalesce(coalesce(max((at)), 1), 2), 3), 4) /* max( */ AS last FROM t',
  'SELECT coalesce(at, NULL) AS last FROM t ORDER BY max(0, rowid), min(10, rowid)',
  'UPDATE t SET at = at RETURNING coalesce(at, NULL) AS last',
])('gives a Date on SQLite for %s', async (select) => {
  const db = await openTestDatabaseWithMigrations({ file: ':memory:' }, [
    'CREATE TABLE t (at {timestamp} DEFAULT {now})',
    'INSERT INTO t DEFAULT VALUES',
  ]);

  expect(await selectRows(db, select)).toEqual([{ last: expect.any(Date) }]);
});

it('does not give the type of a column on SQLite to another value that is computed from it', async () => {
  const db = await openTestDatabaseWithMigrations({ file: ':memory:' }, [
    'CREATE TABLE t (at {timestamp} DEFAULT {now}, paid {boolean})',
    'INSERT INTO t (paid) VALUES (1)',
  ]);

  const select = 'SELECT max(length(at)) AS at, max(paid) + 1 AS paid FROM t';
  expect(await selectRows(db, select)).toEqual([{ at: 24, paid: 2 }]);
});

it('leaves a fallback of another type on SQLite as it is', async () => {
  const db = await openTestDatabaseWithMigrations({ file: ':memory:' }, [
    'CREATE TABLE t (at {timestamp}, paid {boolean}, tags {json}, scan {bytes})',
    'INSERT INTO t DEFAULT VALUES',
  ]);

  const select = `SELECT coalesce(at, 'never') at, coalesce(max(at), 0) last, coalesce(paid, -1) paid,
    coalesce(tags, 'none') tags, coalesce(scan, 0) scan FROM t`;
  expect(await selectRows(db, select)).toEqual([{ at: 'never', last: 0, paid: -1, tags: 'none', scan: 0 }]);
});
