import { expect, it } from 'vitest';
import { newSqlite } from '../testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { newPostgres } from '../testing/postgres/index.ts';

const names =
  'group,order,from,case,select,union,as,numeric,sum,count,1st,a b,a_b,цена,итог,Exact,_x_61'.split(',');
const exact = '1.123456789012345678';

it('gives a sum the same type and digits whatever its columns are called', async () => {
  const db = await openTestDatabaseWithMigrations((await removeAfterTest(newPostgres())).place, []);

  for (const [index, whole] of names.entries()) {
    const decimal = names.at(index - 1);
    await selectRows(
      db,
      `CREATE TABLE "${whole}" AS SELECT 2::bigint AS "${whole}", ${exact} AS "${decimal}"`,
    );

    const sums = `sum(t."${whole}") AS "${decimal}", sum("${decimal}") AS "${whole}"`;
    const select = `SELECT "${whole}" AS limit, ${sums} FROM "${whole}" t GROUP BY 1`;
    for (const text of [select, `SELECT * FROM (${select}) s`]) {
      expect(await selectRows(db, text), text).toEqual([{ limit: 2, [decimal]: 2, [whole]: exact }]);
    }
  }
});

it("does not take a subquery's alias for the column that it hides", async () => {
  const db = await openTestDatabaseWithMigrations((await removeAfterTest(newPostgres())).place, [
    `CREATE TABLE t AS SELECT 2::bigint AS n, ${exact} AS price`,
  ]);

  for (const [text, sum] of [
    ['SELECT sum(price) FROM (SELECT n AS price FROM t) s', 2],
    ['SELECT sum(s.price) FROM (SELECT sum(n) AS price FROM t) AS s', 2],
    ['WITH s AS (SELECT n AS price FROM t) SELECT sum(price) FROM s', 2],
    ['SELECT sum(s.price) FROM t JOIN (SELECT n AS price FROM t) s ON true', 2],
    ['SELECT sum(price) FROM (SELECT n AS price FROM t) s, (SELECT 1 AS one) r', 2],
    ['WITH s AS (SELECT n AS price FROM t) SELECT sum(s.price) FROM s LEFT JOIN t ON true', 2],
    ['SELECT sum(s.n) FROM t JOIN (SELECT price AS n FROM t) s ON true', exact],
    ['SELECT sum(price) FROM t LEFT JOIN (SELECT n AS price FROM t) s USING (price)', exact],
    ['SELECT sum(n) FROM (SELECT price AS n FROM t) s', exact],
    ['SELECT sum(price) FROM (SELECT price FROM (SELECT * FROM t) r) s', exact],
    ['SELECT sum(price) FROM (SELECT DISTINCT ON (n) price FROM t) s', exact],
    ['SELECT sum(t.price) FROM (SELECT n AS price FROM t) s, t', exact],
    ['SELECT sum((SELECT price FROM t)) FROM (SELECT n AS price FROM t) s', exact],
    ['SELECT sum(price) FROM (SELECT 0 AS price UNION SELECT price FROM t) s', exact],
  ]) {
    expect(await selectRows(db, text), text).toEqual([{ sum }]);
  }
});

it('gives a maximum on SQLite the type of its column, whatever that is called', async () => {
  const db = await openTestDatabaseWithMigrations((await removeAfterTest(newSqlite())).place, [
    `CREATE TABLE t (${names.map((name) => `"${name}" {timestamp} DEFAULT {now}`)})`,
    'INSERT INTO t DEFAULT VALUES',
  ]);

  const [row] = await selectRows(db, `SELECT ${names.map((name) => `max("${name}") AS "${name}"`)} FROM t`);
  expect(names.filter((name) => !(row[name] instanceof Date))).toEqual([]);
});
