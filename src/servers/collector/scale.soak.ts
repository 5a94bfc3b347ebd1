import { expect, inject, it } from 'vitest';
import { runCollectorLoadTest } from './testing/scale.ts';

const records = inject('isFull') ? 5_000_000 : 500_000;

/** The timeout allows for a busy machine. */
const timeout = 45 * 60_000;

it(`${records} log records: none is lost, and each search takes less than a second`, {
  timeout,
}, async () => {
  const figures = await runCollectorLoadTest(records);
  console.log(figures);
  expect(figures.lost).toBe(0);
  for (const { what, found, pageMs } of figures.searches) {
    expect(found, what).toBeGreaterThan(0);
    expect(pageMs, what).toBeLessThan(1_000);
  }
});
