import { expect, it } from 'vitest';
import { doublingMs, parseRetryAfterMs } from './backoff.ts';

it('doubles a pause up to its maximum', () => {
  expect([0, 1, 2, 3, 5_000].map((count) => doublingMs(50, count, 300))).toEqual([50, 100, 200, 300, 300]);
});

it.each([
  ['0', 0],
  [' 1.5 ', 1_500],
  ['Thu, 01 Jan 2026 00:00:07 GMT', 7_000],
  ['Wed, 31 Dec 2025 23:59:59 GMT', undefined],
  ['', undefined],
  ['soon', undefined],
  [undefined, undefined],
])('reads a Retry-After of %j as %s ms', (value, expected) => {
  expect(parseRetryAfterMs(value, Date.UTC(2026, 0))).toBe(expected);
});
