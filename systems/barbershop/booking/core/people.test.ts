import { expect, it } from 'vitest';
import { accountIdOf, hasPhone, isSameName, searchKeyOf } from './people.ts';

it('compares names without case, accents and punctuation', () => {
  const areSame = (one, other) => isSameName({ name: one }, { name: other });
  expect(searchKeyOf('José 555-01')).toBe('jose55501');
  expect([
    areSame("Zoë O'Neil", 'zoe oneil'),
    areSame('Al', 'Bo'),
    areSame('?', '?'),
    areSame('?', '!'),
  ]).toEqual([true, false, true, false]);
});

it("finds a customer's own account, or their guardian's", () => {
  const customers = [
    { id: 3, guardian_id: null },
    { id: -1, guardian_id: 4 },
    { id: -2, guardian_id: null },
    undefined,
  ];
  expect(customers.map(accountIdOf)).toEqual([3, 4, undefined, undefined]);
});

it('takes five digits for a phone number', () => {
  expect([{ phone: '12 345' }, { phone: '12 34' }, { phone: 'unknown' }, undefined].map(hasPhone)).toEqual([
    true,
    false,
    false,
    false,
  ]);
});
