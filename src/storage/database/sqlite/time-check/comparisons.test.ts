import { expect, it } from 'vitest';
import { openTestDatabaseWithMigrations, selectRows } from '../../testing/open.ts';

const tables = [
  'CREATE TABLE links (token TEXT, ends {timestamp}, UNIQUE (token, ends))',
  'CREATE TABLE native (token TEXT, ends TEXT)',
  'CREATE VIEW recent AS SELECT ends AS until FROM links',
  "INSERT INTO native VALUES ('old', datetime('now', '-1 minute')), ('new', datetime('now', '+1 hour'))",
];
const open = (...more) => openTestDatabaseWithMigrations({ file: ':memory:' }, [...tables, ...more]);

it.each([
  'SELECT * FROM links WHERE ends > CURRENT_TIMESTAMP',
  'SELECT * FROM "links" WHERE "links"."ends"<=(current_timestamp)',
  "SELECT * FROM links l WHERE datetime('now', printf('-%d days', 1)) < l.ends",
  "SELECT * FROM links WHERE `ends` = (SELECT datetime('now'))",
  "SELECT * FROM links WHERE ends BETWEEN '2020' AND CURRENT_TIMESTAMP",
  "SELECT * FROM links WHERE CURRENT_TIMESTAMP NOT BETWEEN '2020' AND ends",
  'SELECT * FROM recent WHERE until > CURRENT_TIMESTAMP',
  'DELETE FROM links WHERE ends < CURRENT_TIMESTAMP',
  "UPDATE links SET token = '' WHERE ends < CURRENT_TIMESTAMP",
  'SELECT token FROM links WHERE (ends) > CURRENT_TIMESTAMP',
  'SELECT token, ends = CURRENT_TIMESTAMP FROM links',
  'SELECT * FROM links WHERE ends > coalesce(token, CURRENT_TIMESTAMP)',
  "SELECT * FROM links WHERE ends > ifnull(nullif(token, ''), datetime('now'))",
  "SELECT * FROM links WHERE coalesce(ends, '9999') > CURRENT_TIMESTAMP",
  'SELECT * FROM links WHERE coalesce(token, ends) > CURRENT_TIMESTAMP',
  'SELECT * FROM links WHERE coalesce(ends, CURRENT_TIMESTAMP) >= CURRENT_TIMESTAMP',
  "SELECT token FROM links GROUP BY token HAVING max(ends) > datetime('now')",
  'SELECT datetime(ends) AS ends FROM links WHERE ends > CURRENT_TIMESTAMP',
  'SELECT datetime(ends) AS ends FROM (SELECT ends FROM links) WHERE ends > CURRENT_TIMESTAMP',
  'WITH open AS (SELECT * FROM links) SELECT * FROM open WHERE ends > CURRENT_TIMESTAMP',
  'SELECT * FROM native WHERE token IN (SELECT token FROM links WHERE ends > CURRENT_TIMESTAMP)',
  'SELECT * FROM links WHERE token IN (SELECT token FROM native) AND ends > CURRENT_TIMESTAMP',
  'SELECT * FROM links WHERE EXISTS (SELECT 1 WHERE ends > CURRENT_TIMESTAMP)',
  'SELECT * FROM native UNION SELECT * FROM links WHERE ends > CURRENT_TIMESTAMP',
  'SELECT * FROM (SELECT datetime(ends) AS ends FROM native UNION SELECT ends FROM links) ' +
    'WHERE ends > CURRENT_TIMESTAMP',
  'SELECT * FROM (SELECT * FROM links) AS native WHERE ends > CURRENT_TIMESTAMP',
  'WITH native AS (SELECT * FROM links) SELECT * FROM native WHERE ends > CURRENT_TIMESTAMP',
  'SELECT * FROM native WHERE (SELECT ends FROM links WHERE token = native.token) > CURRENT_TIMESTAMP',
  "SELECT * FROM native WHERE CURRENT_TIMESTAMP < coalesce((SELECT max(ends) FROM links), '')",
  'INSERT INTO native SELECT * FROM links RETURNING ends < CURRENT_TIMESTAMP',
  'INSERT INTO links SELECT * FROM native WHERE 1 ' +
    'ON CONFLICT DO UPDATE SET token = 1 WHERE ends > CURRENT_TIMESTAMP',
  'SELECT token, ends AS due FROM links WHERE due < CURRENT_TIMESTAMP',
  'SELECT max(ends) latest FROM links GROUP BY token HAVING latest < CURRENT_TIMESTAMP',
  'SELECT * FROM (SELECT a AS b FROM (SELECT ends AS a FROM links)) s, native WHERE s.b < CURRENT_TIMESTAMP',
  'WITH n AS (SELECT CURRENT_TIMESTAMP AS now) SELECT token FROM links, n WHERE ends < n.now',
  "WITH n AS (SELECT datetime('now') t) SELECT token FROM links WHERE ends < (SELECT t FROM n)",
  'SELECT token FROM links WHERE ends < (SELECT datetime(max(ends)) FROM native)',
  "SELECT 1 WHERE (SELECT max(ends) AS latest FROM links) < datetime('now')",
  "SELECT token FROM links WHERE (ends, token) < (CURRENT_TIMESTAMP, '')",
  'SELECT token FROM[links]WHERE`ends`<CURRENT_TIMESTAMP',
  'SELECT token FROM links WHERE (token, ends < CURRENT_TIMESTAMP) > (0, 0)',
  'SELECT * FROM (SELECT *, datetime(ends) AS ends FROM links) WHERE ends > CURRENT_TIMESTAMP',
  'SELECT * FROM (SELECT l.ends, datetime(ends) AS ends FROM links l) WHERE ends > CURRENT_TIMESTAMP',
  'SELECT * FROM (SELECT coalesce(ends, datetime()) AS ends FROM links) WHERE ends > CURRENT_TIMESTAMP',
  'SELECT * FROM (SELECT datetime(ends) AS ends FROM links) a, links b WHERE b.ends > CURRENT_TIMESTAMP',
  'WITH w AS (SELECT datetime(ends) AS ends FROM links) SELECT * FROM links WHERE ends > CURRENT_TIMESTAMP',
  'SELECT * FROM (SELECT datetime(ends) AS ends FROM links WHERE ends > CURRENT_TIMESTAMP)',
  'SELECT max(ends) end FROM links HAVING end < CURRENT_TIMESTAMP',
  'WITH w AS (SELECT datetime() "end") SELECT token FROM links, w WHERE ends < w."end"',
  'SELECT * FROM links WHERE CASE WHEN token THEN NULL ELSE ends END > CURRENT_TIMESTAMP',
  "SELECT * FROM links WHERE datetime('now') = CASE token WHEN 'a' THEN(ends) END",
  'SELECT * FROM links WHERE ends > CASE WHEN 1 THEN CASE WHEN 2 THEN CURRENT_TIMESTAMP END END',
  'SELECT CASE WHEN token THEN ends END AS due FROM links WHERE due < CURRENT_TIMESTAMP',
  'SELECT CASE WHEN CASE WHEN 1 THEN ends END > CURRENT_TIMESTAMP THEN token END FROM links',
  'SELECT CASE WHEN iif(1, ends, NULL) > CURRENT_TIMESTAMP THEN token END FROM links',
  "SELECT * FROM links WHERE iif(instr(token, 'a'), NULL, ends) > CURRENT_TIMESTAMP",
  "SELECT iif(ends > CURRENT_TIMESTAMP, token, '') FROM links",
  'SELECT * FROM links WHERE iif(token, CASE WHEN 1 THEN ends END, NULL) > CURRENT_TIMESTAMP',
])('refuses %s', async (text) => {
  const db = await open();

  await expect(selectRows(db, text)).rejects.toThrow('links.ends holds ISO times');
  await expect(db.transaction().execute((tx) => selectRows(tx, text))).rejects.toThrow(
    'write datetime(ends)',
  );
});

it.each([
  "SELECT token FROM links WHERE datetime(ends) > datetime('now')",
  "SELECT token FROM links WHERE CURRENT_TIMESTAMP < datetime(links.ends) AND token <> 'ends > datetime()'",
  "SELECT token FROM links WHERE coalesce(datetime(ends), '9999') > CURRENT_TIMESTAMP",
  'SELECT token FROM links GROUP BY token HAVING datetime(max(ends)) > CURRENT_TIMESTAMP',
  'SELECT token FROM native WHERE ends > CURRENT_TIMESTAMP',
  "UPDATE links SET ends = coalesce(ends, CURRENT_TIMESTAMP) WHERE token = 'new' RETURNING token",
  'SELECT token FROM native n JOIN links USING (token) WHERE n.ends > CURRENT_TIMESTAMP',
  "UPDATE native SET ends = CURRENT_TIMESTAMP WHERE token IN (SELECT token FROM links) AND token = 'new' " +
    'RETURNING token',
  'SELECT token FROM links WHERE token IN (SELECT token FROM native WHERE ends > CURRENT_TIMESTAMP)',
  'SELECT token FROM links WHERE EXISTS ' +
    '(SELECT 1 FROM native WHERE native.token = links.token AND ends > CURRENT_TIMESTAMP)',
  'SELECT token FROM (SELECT token, datetime(ends) AS due FROM links) WHERE due > CURRENT_TIMESTAMP',
  'SELECT token FROM links l WHERE (SELECT ends FROM native WHERE token = l.token) > CURRENT_TIMESTAMP',
  'SELECT token FROM native n ' +
    'WHERE (SELECT datetime(ends) FROM links WHERE token = n.token) > CURRENT_TIMESTAMP',
  'SELECT token FROM native AS links WHERE ends > CURRENT_TIMESTAMP',
  'SELECT token FROM links WHERE 0 UNION SELECT token FROM native WHERE ends > CURRENT_TIMESTAMP',
  'INSERT INTO links (token) SELECT token FROM native WHERE ends > CURRENT_TIMESTAMP RETURNING token',
  'SELECT token FROM links, (SELECT ends AS due, token AS t FROM native) ' +
    'WHERE t = token AND due > CURRENT_TIMESTAMP',
  'WITH n AS (SELECT CURRENT_TIMESTAMP AS now) SELECT token FROM links, n WHERE datetime(ends) > now',
  'SELECT token FROM (SELECT token, CURRENT_TIMESTAMP AS ends FROM links WHERE ends = ' +
    '(SELECT max(ends) FROM links))',
  "SELECT token FROM links WHERE (datetime(ends), ends) > (CURRENT_TIMESTAMP, '')",
  'SELECT token FROM (SELECT token, datetime(ends) AS ends FROM links) WHERE ends > CURRENT_TIMESTAMP',
  'SELECT t.token FROM links JOIN (SELECT DISTINCT datetime(ends) ends, token FROM links) AS t ' +
    'USING (token) WHERE t.ends > CURRENT_TIMESTAMP',
  'WITH w AS (SELECT token, datetime(ends) AS ends FROM links) ' +
    'SELECT token FROM w WHERE w.ends > CURRENT_TIMESTAMP',
  'SELECT token FROM links WHERE CASE WHEN ends THEN datetime(ends) END > CURRENT_TIMESTAMP',
  'SELECT token FROM links WHERE iif(ends, datetime(ends), NULL) > CURRENT_TIMESTAMP',
  'SELECT token FROM links WHERE unixepoch(ends) > unixepoch()',
  'SELECT token FROM links WHERE unixepoch(ends) IN ' +
    '(SELECT ends FROM (SELECT unixepoch(ends) AS ends FROM links) WHERE ends > unixepoch())',
])('finds the link that has not expired with %s', async (text) => {
  const db = await open();
  const link = (token, aheadMs) => ({ token, ends: new Date(Date.now() + aheadMs) });
  await db
    .insertInto('links')
    .values([link('old', -60_000), link('new', 3_600_000)])
    .execute();

  expect(await selectRows(db, text)).toEqual([{ token: 'new' }]);
});

it.each(['"ends at"', '[ends at]', 'échéance', '"order"', 'offset', 'end'])(
  'refuses the column %s',
  async (name) => {
    const db = await open(`CREATE TABLE "my links" (${name} {timestamp})`);
    const select = `SELECT * FROM "My Links" l WHERE l.${name} < CURRENT_TIMESTAMP`;

    await expect(selectRows(db, select)).rejects.toThrow(/^my links\..* holds ISO times/);
  },
);

it.each([
  'ends > unixepoch()',
  "unixepoch('now') <= links.ends",
  'ends > unixepoch() - 60',
  'ends > (unixepoch() - 60 * 60)',
  'unixepoch() - 60 < ends',
])('refuses %s', async (condition) => {
  const select = `SELECT * FROM links WHERE ${condition}`;
  await expect(selectRows(await open(), select)).rejects.toThrow('write unixepoch(ends)');
});

it('tells the END of a CASE from a column with that name', async () => {
  const db = await open('CREATE TABLE shifts (n INTEGER, "end" {timestamp})');
  const overdue = (value) => selectRows(db, `SELECT ${value} AS due FROM shifts WHERE due < datetime()`);

  expect(await overdue('CASE WHEN n = 0 THEN CURRENT_TIMESTAMP ELSE datetime("end") END')).toEqual([]);
  await expect(overdue('"end"')).rejects.toThrow('shifts.end holds ISO times');
  for (const text of [
    'DELETE FROM shifts RETURNING end < CURRENT_TIMESTAMP',
    'SELECT CASE WHEN end < CURRENT_TIMESTAMP THEN 1 END FROM shifts',
    'UPDATE shifts SET n = CASE WHEN n THEN 1 END RETURNING end < CURRENT_TIMESTAMP',
  ]) {
    await expect(selectRows(db, text)).rejects.toThrow('shifts.end holds ISO times');
  }
});

it('does not read a broken view for a statement that compares nothing', async () => {
  const db = await open(['DROP TABLE links', 'CREATE TABLE links (recent TEXT DEFAULT CURRENT_TIMESTAMP)']);

  expect(await selectRows(db, 'SELECT * FROM links')).toEqual([]);
});

it('resolves the names in each statement of a trigger apart', async () => {
  const triggerOn = (table) =>
    `CREATE TRIGGER purge AFTER INSERT ON links BEGIN UPDATE links SET token = lower(token);
      DELETE FROM ${table} WHERE ends < CURRENT_TIMESTAMP; END`;

  await expect(open(triggerOn('links'))).rejects.toThrow('links.ends holds ISO times');
  const db = await open(triggerOn('native'));
  await selectRows(db, "INSERT INTO links (token) VALUES ('any')");
  expect(await selectRows(db, 'SELECT token FROM native')).toEqual([{ token: 'new' }]);
});

it.each([
  'AFTER UPDATE OF token ON links WHEN NEW.ends > CURRENT_TIMESTAMP BEGIN SELECT 1; END',
  'BEFORE DELETE ON links BEGIN INSERT INTO native (token) VALUES (unixepoch() - OLD.ends); END',
  'INSTEAD OF INSERT ON recent BEGIN DELETE FROM links WHERE ends < 1893456000; END',
])('refuses a new trigger %s, and creates none', async (definition) => {
  const db = await open();

  await expect(selectRows(db, `CREATE TRIGGER wrong ${definition}`)).rejects.toThrow(
    'links.ends holds ISO',
  );
  expect(await selectRows(db, "SELECT name FROM sqlite_master WHERE type = 'trigger'")).toEqual([]);
});

it('refuses the query of a new table', async () => {
  const create = (value) => `CREATE TABLE valid AS SELECT * FROM links WHERE ${value} > CURRENT_TIMESTAMP`;

  await expect(open(create('ends'))).rejects.toThrow('links.ends holds ISO times');
  expect(await selectRows(await open(create('datetime(ends)')), 'SELECT * FROM valid')).toEqual([]);
});

it('refuses such a migration, unless it is marked to run', async () => {
  const purge = 'DELETE FROM links WHERE ends < CURRENT_TIMESTAMP';

  await expect(open(purge)).rejects.toThrow(/Migration 5 .* holds ISO times/);
  expect(await (await open(`-- holdfast: run\n${purge}`)).schemaVersion('test')).toBe(5);
});
