import { expect, it } from 'vitest';
import { DatabaseUnavailable } from './errors.ts';
import { withRetries } from './retry.ts';

it.each([
  [true, 4_900, 5_000],
  [false, 0, 0],
])(
  'without a deadline, a failure with isTransient %s ends after %i to %i ms',
  async (isTransient, least, most) => {
    let nowMs = 0;
    const setTimer = (delayMs, run) => {
      nowMs += delayMs;
      queueMicrotask(run);
      return { cancel() {} };
    };
    const host = { clock: { nowMs: () => nowMs, setTimer }, random: { u32: () => 0 } };
    const attempt = () => Promise.reject(new DatabaseUnavailable(new Error('down'), { isTransient }));
    await expect(withRetries(host, attempt, () => {})).rejects.toMatchObject({ code: 'unavailable' });
    expect(nowMs).toBeGreaterThanOrEqual(least);
    expect(nowMs).toBeLessThanOrEqual(most);
  },
);
