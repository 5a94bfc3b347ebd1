import { expect, it } from 'vitest';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { askPostgres, newPostgres } from '../testing/postgres/index.ts';

const schema = [
  ...['pgcrypto', 'pg_stat_statements', 'pg_trgm'].map((name) => `CREATE EXTENSION ${name}`),
  'CREATE TABLE t (id UUID DEFAULT public.gen_random_uuid(), n BIGINT)',
  `CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql
    AS $$ BEGIN SET app.tenant = 'acme'; RETURN NEW; END $$`,
  'CREATE TRIGGER touch BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION touch()',
];

async function open(more = []) {
  const { place } = await removeAfterTest(newPostgres());
  const db = await openTestDatabaseWithMigrations(place, [...schema, ...more], { poolSize: 1 });
  const [{ pid }] = await selectRows(db, 'SELECT pg_backend_pid () AS pid');

  const isFollowedByReset = async (text) => {
    await selectRows(db, text);
    const [{ query }] = await askPostgres(
      `SELECT query FROM pg_stat_activity WHERE pid = ${pid}`,
      place.url,
    );
    return query.includes('RESET ALL');
  };
  const settingOf = async (name) =>
    (await selectRows(db, `SELECT current_setting ('${name}') AS value`))[0].value;
  return { db, url: place.url, isFollowedByReset, settingOf };
}

it('does not reset a session after a query, for extensions and the function of a trigger', async () => {
  const { isFollowedByReset } = await open();

  expect(await isFollowedByReset('SELECT n FROM t WHERE n = 1')).toBe(false);
  expect(await isFollowedByReset("SELECT n FROM t WHERE n::text % 'a'")).toBe(false);
  // A call may be of a new function, until the next health check.
  await expect.poll(() => isFollowedByReset("SELECT count(*), digest('a', 'sha1') FROM t")).toBe(false);
});

it.each(['INSERT INTO t (n) VALUES (1)', 'WITH w AS (INSERT INTO t (n) VALUES (1)) SELECT 1'])(
  "ends a trigger's setting with %s",
  async (write) => {
    const { db, settingOf } = await open();

    await selectRows(db, write);
    expect(await settingOf('app.tenant')).toBe('');
  },
);

it.each([
  ['SELECT SET_LIMIT (0.9)', []],
  ['SELECT * FROM public."set_limit" (0.9)', []],
  ['SELECT * FROM strict', ['CREATE VIEW strict AS SELECT set_limit(0.9)']],
  [
    'SELECT * FROM tightened',
    [
      "CREATE FUNCTION tighten() RETURNS real STABLE LANGUAGE sql AS 'SELECT set_limit(0.9)'",
      'CREATE VIEW tightened AS SELECT tighten()',
    ],
  ],
])("ends an extension's setting with %s", async (query, more) => {
  const { db, settingOf } = await open(more);

  await selectRows(db, query);
  expect(await settingOf('pg_trgm.similarity_threshold')).toBe('0.3');
});

it.each([
  'CREATE OR REPLACE VIEW later AS SELECT set_limit(0.9) AS value',
  'CREATE POLICY strict ON t USING (set_limit(0.9) > 0)',
  "CREATE FUNCTION own() RETURNS int LANGUAGE sql AS 'SELECT 1'",
])('resets after every query once another program has run %s', async (change) => {
  const { url, isFollowedByReset } = await open(['CREATE VIEW later AS SELECT 1::real AS value']);
  expect(await isFollowedByReset('SELECT n FROM t')).toBe(false);

  await askPostgres(change, url);
  await expect.poll(() => isFollowedByReset('SELECT n FROM t')).toBe(true);
});
