import { expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { DrainDeadline } from './drain-deadline.ts';

const deadlineOf = (env = {}) => new DrainDeadline(limits, env);

it.each([
  ['10 s without a declared timeout', [], {}, 10_000],
  ['10 s for shorter timeouts', [2_000], {}, 10_000],
  ['the longest declared timeout', [60_000, 30_000], {}, 60_000],
  ['that timeout from the closing of the port', [60_000], { drainDelayMs: 5_000 }, 65_000],
  ['at most 120 s from the signal', [3_600_000], { drainDelayMs: 5_000 }, 120_000],
  ['10 s after a delay of more than 120 s', [60_000], { drainDelayMs: 200_000 }, 210_000],
  [
    'a shorter time that the variable sets',
    [60_000],
    { drainDelayMs: 1_000, drainTimeoutMs: 3_000 },
    3_000,
  ],
  ['a longer time that the variable sets', [], { drainTimeoutMs: 300_000 }, 300_000],
])('a drain waits %s', (_, timeouts, options, waitMs) => {
  const deadline = deadlineOf(options);
  for (const timeoutMs of timeouts) deadline.allow(timeoutMs);

  expect(deadline.waitMaxMs).toBe(waitMs);
  expect(deadline.fix(7, 7 + (options.drainDelayMs ?? 0))).toBe(7 + waitMs);
});

it('a gateway and the services of its process share one deadline', () => {
  const [gateway, service] = [deadlineOf(), deadlineOf()];
  service.allow(60_000);
  gateway.allowFor(service);
  expect(gateway.fix(0, 0)).toBe(60_000);

  service.follow(gateway);
  expect(service.fix(59_000, 59_000)).toBe(60_000);
});
