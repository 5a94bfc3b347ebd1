import { expect, it } from 'vitest';
import { TransactionOutcomeWaiters } from './outcomes.ts';

const running = (version) => ({ id: 'a', kind: 'saga', version, steps: [] });
const committed = { ...running(9), decision: 'commit', finishedMs: 1 };

/** A caller waits for a saga that another instance has committed. `poll` fires its timer. */
function waitingCaller() {
  let fire = () => {};
  const setTimer = (_delayMs, callback) => {
    fire = callback;
    return { cancel() {} };
  };

  const reads = [];
  const waiters = new TransactionOutcomeWaiters({ nowMs: () => 0, setTimer }, async (id) => {
    reads.push(id);
    return committed;
  });
  return { waiters, reads, outcome: waiters.wait(running(1), {}), poll: () => fire() };
}

it('reads the log at the first poll if this instance has stored nothing meanwhile', async () => {
  const { outcome, poll } = waitingCaller();
  await poll();

  expect(await outcome).toBe(committed);
});

it('does not read the log while this instance advances the saga, but as soon as that stops', async () => {
  const { waiters, reads, outcome, poll } = waitingCaller();
  for (const version of [2, 3]) {
    waiters.stored(running(version));
    await poll();
  }
  expect(reads).toEqual([]);

  await poll();
  expect(await outcome).toBe(committed);
});
