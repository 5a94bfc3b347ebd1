import { hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { newSqlite } from '../testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { migrationsIn } from './folder.ts';

const read = (files) => migrationsIn(createFolderWith(files));
const statementsIn = (text) => read({ '1.sql': text })[0].up;

test('orders files and folders by their numbers, and leaves out what undoes them', () => {
  const migrations = read({
    '10_c.sql': '-- migrate:up\nSELECT 3;\n-- migrate:down\nDROP TABLE notes;',
    '2_b.up.sql': 'SELECT 2',
    '2_b.down.sql': 'DROP TABLE notes',
    '01_a/migration.sql': 'SELECT 1;',
    '11_empty/migration.sql': '-- This is an empty migration.',
    'README.md': '',
    '._2_b.up.sql': 'not SQL',
  });
  expect(migrations.map(({ up }) => up)).toEqual([['SELECT 1'], ['SELECT 2'], ['SELECT 3'], []]);
});

test("follows drizzle-kit's journal, and refuses files that disagree with it", () => {
  const journal = { 'meta/_journal.json': { entries: [{ tag: '0001_b' }, { tag: '0001_a' }] } };
  const files = { ...journal, '0001_a.sql': 'SELECT 2', '0001_b.sql': 'SELECT 1' };
  expect(read(files).map(({ up }) => up)).toEqual([['SELECT 1'], ['SELECT 2']]);
  expect(() => read(journal)).toThrow('lists 0001_b.sql, which does not exist');
  expect(() => read({ ...files, '0002_c.sql': '' })).toThrow('does not list 0002_c.sql');
});

test('splits a file only between its statements', () => {
  const statements = [
    `CREATE TABLE \`a;b\` ("c;" TEXT DEFAULT ';', /* ; */ "end" INT)`,
    'CREATE TRIGGER t AFTER INSERT ON a BEGIN UPDATE a SET n = CASE WHEN new.end THEN 1 END; SELECT 1; END',
    'CREATE TRIGGER e AFTER UPDATE OF begin ON a BEGIN UPDATE a SET end = 1; SELECT begin, end; END',
    'CREATE TRIGGER b AFTER INSERT ON a WHEN begin > 0 BEGIN SELECT begin FROM a; /* end; */ END',
    'CREATE FUNCTION g(begin int) RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END',
    'CREATE PROCEDURE p() BEGIN ATOMIC END',
    'CREATE FUNCTION f() RETURNS trigger AS $x$ BEGIN RETURN NEW; END; $x$ LANGUAGE plpgsql',
    'CREATE TRIGGER u BEFORE UPDATE ON a FOR EACH ROW EXECUTE FUNCTION f()',
    'CREATE RULE r AS ON INSERT TO a DO (SELECT 1; SELECT 2)',
  ];
  expect(statementsIn(`BEGIN;\n${statements.join("; -- it's; a comment\n")};\nCOMMIT;`)).toEqual(
    statements,
  );
  expect(statementsIn(statements.join('\n--> statement-breakpoint\n'))).toEqual(statements);
});

test('takes options from comments, and runs a concurrent build without a transaction', () => {
  const [first, second] = read({
    '1.sql': '-- holdfast: breaking, replaces=ab12\nSELECT 1',
    '2.sql': 'CREATE INDEX CONCURRENTLY i ON a (b);',
  });
  expect(first).toMatchObject({ breaking: true, replaces: ['ab12'] });
  expect(second.transaction).toBe(false);
  expect(() => read({ '1.sql': '-- holdfast: braking' })).toThrow('unknown option braking');
});

test('reads what editors on Windows save, and refuses what it would misread', () => {
  const folder = createFolderWith({ '1.sql': "\uFEFFSELECT 'é\r\n';\r\n" });
  writeFileSync(join(folder, '2.sql'), Buffer.from("\uFEFFSELECT 'é\n'", 'utf16le'));
  expect(migrationsIn(folder).map(({ up }) => up)).toEqual([["SELECT 'é\n'"], ["SELECT 'é\n'"]]);

  writeFileSync(join(folder, '3.sql'), Buffer.from("SELECT 'é'", 'latin1'));
  expect(() => migrationsIn(folder)).toThrow('3.sql: line 1 is not UTF-8');
  expect(() => read({ 'seed.sql': '' })).toThrow('begin its name with a number');
  expect(() => read({ '1_users.js': '' })).toThrow('neither an SQL file nor a folder');
  expect(() => migrationsIn(join(folder, 'gone'))).toThrow('no folder of migrations');
});

test.each([
  ['alone', {}],
  ['beside a migration of Prisma 7', { '1_a/migration.sql': 'CREATE TABLE a (n INTEGER);' }],
  ['beside a journal of drizzle-kit', { 'meta/_journal.json': '{"entries":[]}' }],
])('refuses a migration of Prisma 8 %s', (_, others) => {
  expect(() => read({ ...others, 'app/20300102T0900_init/ops.json': '[]' })).toThrow(
    /20300102T0900_init.ops\.json is a migration of Prisma 8/,
  );
});

test('continues where Prisma has stopped, and names a file that fails or was edited', async () => {
  const { place } = await removeAfterTest(newSqlite());
  const before = await openTestDatabaseWithMigrations(place, []);
  await selectRows(before, 'CREATE TABLE a (n INTEGER)');
  await selectRows(before, 'CREATE TABLE _prisma_migrations (migration_name, finished_at, rolled_back_at)');
  await selectRows(before, "INSERT INTO _prisma_migrations VALUES ('1_a', 1, NULL), ('2_b', NULL, NULL)");

  const files = {
    '1_a/migration.sql': 'CREATE TABLE a (n INTEGER);',
    '2_b/migration.sql': 'INSERT INTO a VALUES (1);',
  };
  expect(
    await selectRows(await openTestDatabaseWithMigrations(place, read(files)), 'SELECT n FROM a'),
  ).toEqual([{ n: 1 }]);
  await expect(
    openTestDatabaseWithMigrations(place, read({ ...files, '3_c.sql': 'NONSENSE' })),
  ).rejects.toThrow('3 (3_c) of test failed');
  await expect(
    openTestDatabaseWithMigrations(place, read({ ...files, '2_b/migration.sql': 'SELECT 1' })),
  ).rejects.toThrow(/2 \(2_b\) of test was edited.*-- holdfast: replaces=/);
});

test('ends settings with the migration, and refuses them in a file without a transaction', () => {
  expect(
    statementsIn('SET SESSION a = 1; set role b; SET CONSTRAINTS ALL DEFERRED; UPDATE t\nSET c = 1'),
  ).toEqual(['SET LOCAL a = 1', 'SET LOCAL role b', 'SET CONSTRAINTS ALL DEFERRED', 'UPDATE t\nSET c = 1']);
  expect(statementsIn("SET lock_timeout = '5s'; CREATE INDEX CONCURRENTLY i ON t (c)")).toHaveLength(2);
  expect(() => statementsIn('SET search_path = a; VACUUM')).toThrow(
    /"SET search_path = a" would have no effect/,
  );
});

test.each([
  ['goose', '-- +goose Up\nA;\nB;\n-- +goose Down\nDROP x;'],
  ['goose, beside a heading', '-- +goose Up\nA;\n-- Down migration\nB;\n--  +goose  down\nDROP x;'],
  ['sql-migrate, down first', '-- +migrate Down\nDROP x;\n-- +migrate Up\nA; B;'],
  [
    'dbmate, twice',
    '-- migrate:up\nA\n-- migrate:down\nDROP x;\n-- migrate:up\nB\n-- migrate:down\nDROP y',
  ],
  ['node-pg-migrate', '-- Up Migration\nA; B;\n  ---- Down Migration ----\nDROP x;'],
  ['the sqlite package', '-----\n-- Up\n-----\nA;\n-- down votes\nB;\n-----\n-- Down\n-----\nDROP x;'],
  [
    'prose below a heading',
    '-- Up Migration\nA; B;\n-- Down migration of x\n-- up migration made it\nDROP x',
  ],
  ['tern', 'A; B;\n---- create above / drop below ----\nDROP x;'],
  ['tern, after a statement', 'A; B; ---- create above / drop below ----\nDROP x;'],
  ['prose at the end', 'A;\nB;\n-- Down migration is not possible.'],
  ['a block comment', 'A;\n/*\n-- +goose Down\nDROP x;\n-- holdfast: what\n*/\nB;'],
])('runs only the up sections of a file: %s', (_, text) => {
  const [{ up, origin }] = read({ '1.sql': text });
  expect([up, origin.refusal]).toEqual([['A', 'B'], undefined]);
});

test.each([
  "SELECT '\n-- migrate:down\n'",
  'DO $$\n-- Down\n$$',
  'CREATE TABLE t (\n-- up\na,\n-- down\nb)',
])('finds no section within %j', (statement) => expect(statementsIn(statement)).toEqual([statement]));

test.each([
  ['1.do.a.sql 2.do.count_down.sql', '1.undo.b.sql 2.undo.sql'],
  ['1_sign_up.sql 2_thumbs_down.sql 3_undo.sql', ''],
  ['2_b.sql 4_d.sql', '2_b.rollback.sql 4_d.down.sql rollback.sql'],
  ['V1__a.sql V1.2__scale_down.sql V1.10__c.sql', 'U1__a.sql'],
  ['1.2.sql 1.10.sql', ''],
  ['V1_1__a.sql V1_2.sql V1_10.sql', ''],
  ['20140924113530_a/up.sql 2017-08-31-230457_b/up.sql 20180101_c/up.sql', '20180101_c/down.sql'],
  ['9_a/up.sql 10_b/up.sql', ''],
  ['10_a/migration.sql 9_b.sql/migration.sql init/migration.sql', 'migration_lock.toml seed.sql'],
  ['20260105093000_a/migration.sql 20260320_b/migration.sql', ''],
])('applies %s in that order, and not "%s"', (applied, ignored) => {
  const names = `${applied} ${ignored}`.trim().split(' ');
  const migrations = read(Object.fromEntries(names.map((name) => [name, name])));
  expect(migrations.map(({ up, origin }) => origin.refusal ?? up[0]).join(' ')).toBe(applied);
});

test.each([
  [{ '1_a.sql': '', '1_b_down.sql': 'DELETE FROM a' }, '1_b_down.sql may be a migration or may undo one'],
  [{ '1.sql': 'CREATE TABLE a (n INT);\n-- Rollback\nDROP TABLE a;' }, 'may undo itself'],
  [{ '1.sql': 'CREATE TABLE ups (n INT);\n-- down\nCREATE TABLE downs (n INT);' }, 'may undo itself'],
  [{ 'migration_lock.toml': '', '1_a/migration.sql': '', '2_fix.sql': '' }, 'ignored by Prisma'],
])('refuses to apply %j', async (files, message) => {
  const { place } = await removeAfterTest(newSqlite());
  await expect(openTestDatabaseWithMigrations(place, read(files))).rejects.toThrow(message);
});

test.each([
  ['-- no-transaction\nA; B;', false],
  ['---- tern: disable-tx ----\nA; B;', false],
  ['A;\n-- no-transaction\nB;', undefined],
  ['A;\n---- create above / drop below ----\n---- tern: disable-tx ----\nB;', undefined],
])('reads %j with transaction: %s', (text, transaction) => {
  expect(read({ '1_a.sql': text })[0].transaction).toBe(transaction);
});

test.each([
  ['V1__a.sql', `SELECT '\${owner}'`, true],
  ['V1__a.sql', `-- holdfast: run\nSELECT '\${owner}'`, false],
  ['V1__a.sql', `-- \${owner}\nSELECT 1`, false],
  ['1_a.sql', "SELECT '{{.owner}}';\n---- create above / drop below ----", true],
  ['1_a.sql', `SELECT '\${owner} {{.owner}}'`, false],
])('refuses only a placeholder that the tool would fill in: %s, %j', (name, text, isRefused) => {
  expect(read({ [name]: text })[0].origin.refusal !== undefined).toBe(isRefused);
});

test("adopts Prisma's migration of the same name only with the same SQL, or on request", async () => {
  const { place } = await removeAfterTest(newSqlite());
  const db = await openTestDatabaseWithMigrations(place, []);
  const checksum = hash('sha256', 'THEIRS;\r\n');
  await selectRows(
    db,
    'CREATE TABLE _prisma_migrations (migration_name, checksum, finished_at, rolled_back_at)',
  );
  await selectRows(db, `INSERT INTO _prisma_migrations VALUES ('0_init', '${checksum}', 1, NULL)`);
  const migrate = (owner, text) => db.migrate(owner, read({ '0_init/migration.sql': text }));

  await expect(migrate('other', 'OURS;')).rejects.toThrow(`replaces=${checksum}`);
  await migrate('other', `-- holdfast: replaces=${checksum}\nOURS;`);
  await migrate('same', 'THEIRS;\n');
  expect([await db.schemaVersion('other'), await db.schemaVersion('same')]).toEqual([1, 1]);
});
