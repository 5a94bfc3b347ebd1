import { expect, it } from 'vitest';
import { RequestRateMeter } from './load-meter.ts';

/** Returns the request times at which the meter raises an alert. */
const toldAt = (perSMax: number, times: readonly number[]): number[] => {
  const meter = new RequestRateMeter(perSMax);
  return times.filter((nowMs) => meter.count(nowMs));
};

it('alerts on the first request above the threshold, then once per second', () => {
  const every = (periodMs: number, count: number) =>
    Array.from({ length: count }, (_, index) => index * periodMs);
  expect(toldAt(5, every(200, 100))).toEqual([]);
  expect(toldAt(5, every(100, 30))).toEqual([500, 1_500, 2_500]);
  expect(toldAt(5, [0, 0, 0, 0, 0, 0, 0])).toEqual([0]);
  expect(toldAt(1, [0, 1_000, 1_999, 5_000])).toEqual([1_999]);
});
