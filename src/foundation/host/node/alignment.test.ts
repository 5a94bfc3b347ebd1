import { expect, it } from 'vitest';
import { alignToGrid } from './alignment.ts';

it.each([250, 500, 750, 1_000, 2_000, 3_000, 10_000])(
  'work every %i ms reaches the grid from any start, keeps its rate there, and is never late',
  (periodMs) => {
    const workMs = 3;
    for (let startMs = 0; startMs < 1_000; startMs += 37) {
      let atMs = startMs;
      let delayMs = 0;
      for (let round = 0; round < 8; round++) {
        delayMs = alignToGrid(periodMs, atMs + workMs);
        expect(delayMs).toBeLessThanOrEqual(periodMs);
        expect(delayMs).toBeGreaterThanOrEqual(periodMs * 0.8);
        atMs += workMs + delayMs;
      }

      expect(atMs % 250).toBe(0);
      expect(workMs + delayMs).toBe(periodMs);
    }
  },
);

it.each([-5, 0, 10, 100, 350, Infinity])('leaves a period of %d ms, which fits no grid', (periodMs) => {
  expect(alignToGrid(periodMs, 123)).toBe(periodMs);
});
