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
    'migration_lock.toml': '',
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
  expect(() => migrationsIn(folder)).toThrow('3.sql is not UTF-8');
  expect(() => read({ 'seed.sql': '' })).toThrow('begin its name with a number');
  expect(() => read({ '1_users.js': '' })).toThrow('neither an SQL file nor a folder');
  expect(() => migrationsIn(join(folder, 'gone'))).toThrow('no folder of migrations');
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
