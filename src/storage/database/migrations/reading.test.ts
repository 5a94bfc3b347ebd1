import { expect, test } from 'vitest';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { newSqlite } from '../testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { migrationsIn } from './folder.ts';

const create = 'CREATE TABLE t (a int);';
const drop = 'DROP TABLE t;';
const other = 'CREATE TABLE u (a int);';
const update = 'UPDATE t SET a = a / 100;';

const read = (files) => migrationsIn(createFolderWith(files));

/** The number of statements that the file runs, unless it is refused or left out. */
function outcomeOf(name, files) {
  const migration = read(files).find(({ origin }) => origin.file.endsWith(name));
  if (migration === undefined) return 'left out';
  return migration.origin.refusal === undefined ? migration.up.length : 'refused';
}

test.each([
  [['-- Up:', '-- adds t', '-- Down:', `-- ${drop}`, create], 1],
  [['-- Up', '-- adds t', '-- Down', `-- ${drop}`, create], 1],
  [['-- Down migration: none', drop], 1],
  [[create, '-- Rollback:', `-- ${drop}`, 'COMMIT;'], 1],
  [[create, '-- clean up', drop], 2],
  [[create, '-- Downloads', drop], 2],
  [['-- Up', create, '-- Down', drop], 1],
  [['-- Up Migration', create, '-- Down Migration', drop], 1],
  [[create, '-- Down', drop], 'refused'],
  [['-- up', update, '-- down', update], 'refused'],
  [['-- up', create, '-- down', update], 'refused'],
  [['-- up', update, '-- down', drop], 'refused'],
  [['-- up', update, '-- down', '-- none'], 1],
  [['-- up', create, '-- down', drop, '-- up', update, '-- down', update], 'refused'],
  [['-- up', 'DO $$ BEGIN CREATE TYPE m; END $$;', '-- down', 'DROP TYPE m;'], 1],
  [[create, '-- To rollback:', drop], 'refused'],
  [[create, '-- To undo this, run:', update], 'refused'],
  [[create, '/*', ' * Rolling back', ' */', drop], 'refused'],
  [[`${create} -- manual_revert below`, drop], 'refused'],
  [[create, '--rollback DROP TABLE t;', other], 'refused'],
  [['-- holdfast: run', create, '-- To rollback:', drop], 2],
  [['-- To rollback: drop it', create, other, '-- undo by hand'], 2],
  [[create, '-- undocumented, to scroll back', other], 2],
  [[create, 'CREATE TABLE u (', '-- can undo', 'a int);', "SELECT '-- to undo';"], 3],
  [[create, '-- Name: undo_log; Type: TABLE; Schema: public', other], 2],
  [['-- ==== UP ====', create, '/* Down: */', drop], 1],
  [['-- Migration: Up', create, '-- Migration: Down', drop], 1],
  [['-- UP', create, '-- DOWN', drop, '-- UP', other, '-- DOWN', 'DROP TABLE u;'], 2],
  [['-- UP', '-- DOWN', create, '-- down', drop], 'refused'],
  [['-- up we go', create, '-- down', drop], 'refused'],
  [['-- holdfast: run', '-- up', update, '-- down', update], 2],
  [['-- holdfast: run', '-- Up', create, '-- Down', drop], 1],
  [[create, '-- Downgrade', drop], 'refused'],
  [[create, '-- roll-back:', drop], 'refused'],
  [[create, '-- backward', drop], 'refused'],
  [[create, '-- Reverse', drop], 'refused'],
  [[create, '-- Reverse the order of the rows', drop], 2],
  [[create, '/* Undo */', drop], 'refused'],
  [[create, '-- migrate: down', drop], 'refused'],
  [['-- DOWN', drop, '-- UP', create], 'refused'],
  [['-- holdfast: run', create, '-- Down', drop], 2],
  [[create, '-- Down', '-- migrate:down', drop], 1],
  [['-- holdfast: never-run', create], 'left out'],
  [[' -- Holdfast never run', drop], 'refused'],
  [[create, '-- holdfast: never-run', drop], 'refused'],
  [['-- holdfast: run, never-run', create], 'refused'],
  // 0.4.0 and 0.5.0 read the first of these alike, and 0.5.0 ran the second whole.
  [[create, '-- Down migration: remove it', drop], 1],
  [[create, '-- Down migration is not needed', other], 2],
])('the outcome of a file with the lines %j is %s', (lines, outcome) => {
  for (const lineEnd of ['\n', '\r\n']) {
    expect(outcomeOf('1_a.sql', { '1_a.sql': lines.join(lineEnd) })).toBe(outcome);
  }
});

test.each([
  ['1_a.sql', '1_a.down.sql', drop, 'left out'],
  ['1_a.sql', '1_a.rollback.sql', drop, 'left out'],
  ['20240101120000-a-up.sql', '20240101120000-a-down.sql', drop, 'left out'],
  ['1_a.sql', '1_revert_a.sql', update, 'refused'],
  ['1_a.sql', '1_aRollback.sql', drop, 'left out'],
  ['1-a-up.sql', '1_A_DOWN.sql', drop, 'left out'],
  ['1_up_a.sql', '1_down_a.sql', drop, 'left out'],
  ['1_a.sql', '1_a.undo.sql', drop, 'left out'],
  ['1_a.sql', '1_b_undo.sql', drop, 'refused'],
  ['1_a.sql', '1_a_downgrade.sql', drop, 'refused'],
  ['1_a.sql', '1_a_roll_back.sql', drop, 'refused'],
  ['1_a.sql', '2_plan_downgrade.sql', drop, 1],
  ['1_reverse_a.down.sql', '1_reverse_a.sql', drop, 1],
  ['1_a.sql', '9_tear_down.sql', 'DROP TABLE IF EXISTS old;', 'refused'],
  ['1_a.sql', '9_all_down.sql', 'DO $$ BEGIN DELETE FROM t; END $$', 'refused'],
  ['1_a.sql', '2_revert_a.sql', drop, 1],
  ['1_create_t.sql', '1_drop_t.sql', drop, 1],
  // 0.4.0 and 0.5.0 read the first two alike, and 0.5.0 ran the third whole.
  ['1_a.sql', '1_a_down.sql', drop, 'left out'],
  ['1_a.sql', '2_price_rollback.sql', 'DELETE FROM t;', 1],
  ['1_a.sql', '2_add_thumbs_down.sql', 'CREATE TABLE u (a int REFERENCES t ON DELETE CASCADE);', 1],
])('beside %s, the outcome of %s with %j is %s, unless a line decides', (first, name, text, outcome) => {
  const lines = ['', '-- holdfast: run', '-- holdfast: never-run'];
  const outcomes = lines.map((line) => outcomeOf(name, { [first]: create, [name]: `${line}\n${text}` }));
  expect(outcomes).toEqual([outcome, 1, 'left out']);
});

test.each([
  [create, drop, 1],
  [update, update, 'refused'],
  [create, update, 'refused'],
  [update, drop, 'refused'],
  [update, `-- holdfast: never-run\n${update}`, 1],
  [update, `-- holdfast: run\n${update}`, 1],
  [update, '-- nothing', 1],
])('the outcome of an up file with %j beside a down file with %j is %s', (up, down, outcome) => {
  expect(outcomeOf('1_a_up.sql', { '1_a_up.sql': up, '1_a_down.sql': down })).toBe(outcome);
});

test('warns of a file whose statements are all in its down section', () => {
  const [{ origin }] = read({ '1_a.sql': `-- migrate:up\n-- migrate:down\n${create}` });
  expect(origin.folder.warnings).toEqual([expect.stringContaining('1_a.sql runs nothing')]);
});

test('refuses a doubtful file that is added beside an applied one, and never skips it', async () => {
  const { place } = await removeAfterTest(newSqlite());
  const files = { '1_a.sql': create, '2_b.sql': other };
  const db = await openTestDatabaseWithMigrations(place, read(files));

  for (const name of ['1_revert_a.sql', '2_revert_b.sql', '9_tear_down.sql']) {
    const opening = openTestDatabaseWithMigrations(place, read({ ...files, [name]: drop }));
    await expect(opening).rejects.toThrow(`${name} may be a migration or may undo one`);
    await expect(db.latestSchemaVersion('test', read({ ...files, [name]: drop }))).rejects.toThrow(name);
  }
});

test('keeps the position of an applied file that is renamed, and then marked as never to run', async () => {
  const { place } = await removeAfterTest(newSqlite());
  const open = (files) => openTestDatabaseWithMigrations(place, read({ '1_a.sql': create, ...files }));
  await open({ '2_b.sql': update });
  await open({ '2_c.sql': update });

  const db = await open({ '2_c.sql': '-- holdfast: never-run', '3_u.sql': other });
  expect(await selectRows(db, 'SELECT * FROM u')).toEqual([]);
  expect(await selectRows(db, 'SELECT checksum FROM holdfast_migrations WHERE version = -2')).toEqual([
    { checksum: '["1_a","2_c","3_u"]' },
  ]);
});

test.each([
  ['a file that 0.5.0 refused', { '1_a.sql': create, '1_a_teardown.sql': drop }, [[create], [drop]]],
  ['a file that 0.5.0 left out', { '1_a.sql': create, '1_aRollback.sql': drop }, [[create], [drop]]],
  ['a refused section', { '1_a.sql': `${create}\n-- @down\n${drop}` }, [[create, drop]]],
  ['a part of a file', { '1_a.sql': `${create}\n-- Down migration: undo\n${update}` }, [[create]]],
  ['no refused file', { '1_a_up.sql': create, '2_a_down.sql': update }, [[create]]],
])('a database where 0.4.0 applied %s takes an appended migration', async (_, files, applied) => {
  const { place } = await removeAfterTest(newSqlite());
  await openTestDatabaseWithMigrations(place, applied);

  const db = await openTestDatabaseWithMigrations(place, read({ ...files, '3_u.sql': other }));
  expect(await selectRows(db, 'SELECT * FROM u')).toEqual([]);
  expect(await db.schemaVersion('test')).toBe(applied.length + 1);
});

test.each([
  'old/V2__b.sql',
  'releases/r2/V2__b.sql',
  'a/b/c/2_b.SQL',
  'next/2_b/up.sql',
  '3_c/more/4_d.sql',
])('reports that %s is not applied', (path) => {
  const [{ origin }] = read({
    'V1__a.sql': create,
    '3_c/up.sql': '',
    'seeds/users.sql': '',
    [path]: other,
  });
  expect(origin.folder.refusal).toContain('are not applied');
});

test('refuses a folder whose only numbered files are in subfolders', () => {
  expect(() => read({ 'releases/r1/V1__a.sql': create })).toThrow('Move those that are migrations');
});
