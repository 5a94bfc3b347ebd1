import { expect, test } from 'vitest';
import { ScriptDirections } from './directions.ts';

const create = 'CREATE TABLE t (a int);';
const drop = 'DROP TABLE t;';
const other = 'CREATE TABLE u (a int);';
const update = 'UPDATE t SET a = a / 100;';

const outcomes = { up: 'applied', undo: 'left out', unclear: 'refused' };
const outcomeOf = (name, files) =>
  outcomes[new ScriptDirections(Object.keys(files), (each) => files[each]).of(name)];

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
  expect(Object.keys(files).filter((name) => outcomeOf(name, files) === 'applied')).toEqual([
    '1_t_up.sql',
    '3_a_up.sql',
  ]);
});
