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

function outcomeOf(name, files) {
  const migration = read(files).find(({ origin }) => origin.file.endsWith(name));
  if (migration === undefined) return 'left out';
  return migration.origin.refusal === undefined ? 'applied' : 'refused';
}

test.each([
  ['2024-02-01-add-sign-up.sql', '2024-06-15-add-drop-down.sql', other, 'applied'],
  ['2024-02-01_to_do.sql', '2024-06-15_price_rollback.sql', update, 'applied'],
  ['2024-01-10_init.sql', '2024-06-15_rollback.sql', update, 'applied'],
  ['2024-06-15-0900-sign-up.sql', '2024-06-15-1700-scale-down.sql', update, 'applied'],
  ['2024-06-15-sign-up.sql', '2024-06-15-drop-down.sql', other, 'applied'],
  ['2024-06-15-thumbs-up.sql', '2024-06-15-thumbs-down.sql', other, 'applied'],
  ['1-1-sign-up.sql', '1-2-scale-down.sql', update, 'applied'],
  ['001.do.sql', '002.do.rollback.sql', update, 'applied'],
  ['002.do.sql', '002.do.revert.sql', update, 'applied'],
  ['V1__a.up.sql', 'V2__price.revert.sql', update, 'applied'],
  ['1_thumbs_up.sql', '2_thumbs_down.sql', other, 'applied'],
  ['1_prices.sql', '2_revert_prices.sql', drop, 'applied'],
  ['1_a.sql', '1_a_seed.sql', update, 'applied'],
  ['1_b_create.sql', '1_a_clear.sql', 'DROP TABLE IF EXISTS t;', 'applied'],

  ['20240101120000_users_up.sql', '20240101120001_users_down.sql', drop, 'left out'],
  ['001_users.sql', '002_users_down.sql', drop, 'left out'],
  ['1_create_users_up.sql', '1_drop_users_down.sql', drop, 'left out'],
  ['2024-06-15-a-up.sql', '2024-06-15-a-down.sql', update, 'left out'],
  ['1_a.sql', '1_aRollback.sql', drop, 'left out'],
  ['2_bUp.sql', '2_bDown.sql', update, 'left out'],
  ['1_a.sql', '1_down.sql', update, 'left out'],
  ['V1__a.sql', 'V1__a.down.sql', update, 'left out'],

  ['1_prices_up.sql', '2_prices_down.sql', update, 'refused'],
  ['1-users-up.sql', '2-users-down.sql', drop, 'refused'],
  ['1_create_users.sql', '2_drop_users_down.sql', drop, 'refused'],
  ['1_sign_up.sql', '1_price_rollback.sql', update, 'refused'],
  ['1_a.up.sql', '2_price.revert.sql', update, 'refused'],
  ['1_a.sql', '1_a_downgrade.sql', drop, 'refused'],
  ['1_a_upgrade.sql', '1_a_downgrade.sql', update, 'refused'],
  ['1_a.sql', '1_a_teardown.sql', drop, 'refused'],
  ['1_a.sql', '1_a.zurueck.sql', drop, 'refused'],
  ['1_create_t.sql', '1_drop_t.sql', drop, 'refused'],
])('beside %s, the file %s with %j is %s', (first, second, text, outcome) => {
  const files = { [first]: create, [second]: text };
  expect([outcomeOf(first, files), outcomeOf(second, files)]).toEqual(['applied', outcome]);
});

test('one proven pair with numbers of their own places the other pairs', () => {
  const files = {
    '1_t_up.sql': create,
    '2_t_down.sql': drop,
    '3_a_up.sql': update,
    '4_a_down.sql': update,
  };
  expect(read(files).map(({ origin }) => origin.name)).toEqual(['1_t_up', '3_a_up']);
});

test.each([
  ['a refused file', { '1_a.sql': create, '1_a_teardown.sql': drop }, [[create], [drop]]],
  ['a file that is left out', { '1_a.sql': create, '1_aRollback.sql': drop }, [[create], [drop]]],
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
])('warns that %s is not applied', (path) => {
  const [{ origin }] = read({
    'V1__a.sql': create,
    '3_c/up.sql': '',
    'seeds/users.sql': '',
    [path]: other,
  });
  expect(origin.folder.warnings).toEqual([expect.stringContaining('are not applied')]);
});

test('refuses a folder whose only numbered files are in subfolders', () => {
  expect(() => read({ 'releases/r1/V1__a.sql': create })).toThrow('Move those that are migrations');
});
