import { expect, it } from 'vitest';
import { Admission } from './admission.ts';

it('admits requests up to its limit, and another after one leaves', () => {
  const admission = new Admission(2);
  const enter = () => admission.tryEnter();
  expect([enter(), enter(), enter(), enter()]).toEqual([true, true, false, false]);
  admission.leave();
  expect([enter(), enter()]).toEqual([true, false]);
});

it('asserts when leave is called without a matching entry', () => {
  expect(() => new Admission(1).leave()).toThrow(/given back once/);
});
