import { expect, it } from 'vitest';
import { NodeRandom } from './random.ts';

it('returns different bytes each time, also after an invalid count', () => {
  const random = new NodeRandom();
  random.bytes(Number.NaN);
  expect(() => random.bytes(-8)).toThrow(RangeError);
  const all = Array.from({ length: 1_000 }, () => Buffer.from(random.bytes(15)).toString('hex'));
  expect(new Set(all).size).toBe(1_000);
  expect(all.filter((hex) => hex.length !== 30 || hex.includes('0'.repeat(16)))).toEqual([]);
});
