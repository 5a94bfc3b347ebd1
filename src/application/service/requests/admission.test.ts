import { expect, it } from 'vitest';
import { AdmissionController } from './admission.ts';

it('admits requests up to its limit, and another after one leaves', () => {
  const admission = new AdmissionController(2);
  const enter = () => admission.tryEnter();
  expect([enter(), enter(), enter(), enter()]).toEqual([true, true, false, false]);
  admission.leave();
  expect([enter(), enter()]).toEqual([true, false]);
});

it('asserts when leave is called without a matching entry', () => {
  expect(() => new AdmissionController(1).leave()).toThrow(/given back once/);
});
