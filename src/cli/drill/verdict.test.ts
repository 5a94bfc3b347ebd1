import { expect, it } from 'vitest';
import { limits } from './limits.ts';
import { truncateDrillCheck } from './verdict.ts';

it('truncates a long counterexample, and counts the omitted lines', () => {
  const lines = Array.from({ length: 10_000 }, (_, index) => `${index} is lost${'.'.repeat(5_000)}`);
  const { counterExample = [] } = truncateDrillCheck({ name: 'kept', counterExample: lines });
  expect(counterExample).toHaveLength(limits.linesShownMax + 1);
  expect(counterExample[0]).toMatch(/^0 is lost\.+$/);
  expect(counterExample[0]).toHaveLength(limits.lineCharactersMax);
  expect(counterExample.at(-1)).toBe(`and ${10_000 - limits.linesShownMax} more lines`);
  const short = { name: 'kept', counterExample: ['1 is lost'] };
  expect(truncateDrillCheck(short)).toEqual(short);
});
