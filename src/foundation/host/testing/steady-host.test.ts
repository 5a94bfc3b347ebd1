import { expect, it } from 'vitest';
import { after } from '../clock.ts';
import { steadyHost } from './steady-host.ts';

it('omits the time for which the process is blocked', async () => {
  const { clock } = steadyHost();
  const startMs = clock.nowMs();
  const timeout = after(clock, 40).then(() => 'timeout');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
  expect(clock.nowMs() - startMs).toBeLessThan(6);
  const response = new Promise((resolve) => setTimeout(() => setImmediate(resolve, 'response'), 1));
  expect(await Promise.race([timeout, response])).toBe('response');
  await timeout;
  expect(clock.nowMs()).toBeGreaterThanOrEqual(startMs + 40);
});

it('fires timers in the order of their due times, except cancelled ones', async () => {
  const { clock } = steadyHost();
  const fired: number[] = [];
  const timers = [20, 0, 30, 10].map((delayMs) => clock.setTimer(delayMs, () => fired.push(delayMs)));
  timers[2]?.cancel();
  await after(clock, 40);
  expect(fired).toEqual([0, 10, 20]);
});
