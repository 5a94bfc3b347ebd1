import { expect, it } from 'vitest';
import { mayGrantAccess } from './tokens.ts';

it('keeps a session fresh for 15 minutes, and takes an unknown mode for managed', () => {
  const user = { claims: { password_time: 100 } };
  expect(mayGrantAccess(user, 'managed', 999_999)).toBe(true);
  expect(['managed', undefined, 'open'].map((mode) => mayGrantAccess(user, mode, 1_000_000))).toEqual([
    false,
    false,
    true,
  ]);
});
