import { expect, it } from 'vitest';
import { TransactionConflictThrottle } from './contention.ts';
import { limits } from './limits.ts';

/** Creates a conflict throttle whose timers fire only when the test triggers them. */
function stage() {
  const timers = new Set<() => void>();
  const delaysMs = [];
  const setTimer = (delayMs, fire) => {
    delaysMs.push(delayMs);
    timers.add(fire);
    return { cancel: () => timers.delete(fire) };
  };
  const contention = new TransactionConflictThrottle({ setTimer });
  const take = (kind = 'charge') => contention.takeTurn(() => kind);
  const conflict = (count) => {
    for (let index = 0; index < count; index++) take()('conflict');
  };
  const succeed = (count) => {
    for (let index = 0; index < count; index++) take()('other');
  };
  /**
   * Measures the current concurrency limit. It never releases the slots that it takes, so it must be the last
   * call of a test.
   */
  const limit = () => Array.from({ length: 50 }, () => take()).findIndex(mustWait);
  return { take, conflict, succeed, limit, timers, delaysMs };
}

const mustWait = (turn) => turn instanceof Promise;

it('delays nothing before a conflict, and afterwards only transactions of that kind', async () => {
  const { take, conflict } = stage();
  expect(Array.from({ length: 50 }, () => take()).some(mustWait)).toBe(false);

  conflict(3);
  const [first, second] = [take(), take()];
  expect([first, second, take('refund')].map(mustWait)).toEqual([false, true, false]);

  first('other');
  expect(await second).toBeTypeOf('function');
});

it('lets the next transaction begin while a slow one is still running', async () => {
  const { take, conflict, timers } = stage();
  conflict(3);
  take();
  const next = take();

  for (const fire of [...timers]) fire();
  expect(await next).toBeTypeOf('function');
});

it('lifts the limit after enough successes', () => {
  const { take, conflict } = stage();
  conflict(3);
  const successCount = limits.throttledConcurrencyMax * limits.throttleSuccessesPerStep;
  for (let index = 0; index < successCount; index++) take()('other');

  expect(Array.from({ length: 50 }, () => take()).some(mustWait)).toBe(false);
});

it('keeps raising the limit while one transaction in fifty conflicts', () => {
  const { conflict, succeed, limit } = stage();
  conflict(3);
  for (let round = 0; round < 10; round++) {
    succeed(49);
    conflict(1);
  }

  expect(limit()).toBeGreaterThan(3);
});

it('waits twice as long before it tries a limit again that has failed', () => {
  const limitAfter = (successCount) => {
    const { conflict, succeed, limit } = stage();
    conflict(3);
    succeed(limits.throttleSuccessesPerStep);
    conflict(2);
    succeed(successCount);
    return limit();
  };

  expect(limitAfter(2 * limits.throttleSuccessesPerStep - 1)).toBe(1);
  expect(limitAfter(2 * limits.throttleSuccessesPerStep)).toBe(2);
});

it('lengthens the turns, up to a bound, while transactions conflict at a limit of one', () => {
  const { conflict, delaysMs } = stage();
  conflict(8);

  expect(delaysMs).toEqual([50, 50, 50, 100, 200, 200, 200]);
});
