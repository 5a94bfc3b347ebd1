import { expect, it } from 'vitest';
import { TransactionOutcomeWaiters } from './outcomes.ts';

const running = (version) => ({ id: 'a', kind: 'saga', version, steps: [] });
const committed = { ...running(9), decision: 'commit', finishedMs: 1 };

/** A caller waits for a saga that another instance has committed. `poll` fires its timer. */
function waitingCaller(isOwnedHere) {
  let fire = () => {};
  const setTimer = (_delayMs, callback) => {
    fire = callback;
    return { cancel() {} };
  };

  const reads = [];
  const read = async (id) => {
    reads.push(id);
    return committed;
  };
  const waiters = new TransactionOutcomeWaiters({ nowMs: () => 0, setTimer }, { read, isOwnedHere });
  return { waiters, reads, outcome: waiters.wait(running(1), {}), poll: () => fire() };
}

it('reads the log at the first poll if another instance owns the saga', async () => {
  const { outcome, poll } = waitingCaller(() => false);
  await poll();

  expect(await outcome).toBe(committed);
});

it('does not read the log while this instance owns the saga, but as soon as that ends', async () => {
  const { waiters, reads, outcome, poll } = waitingCaller(({ version }) => version < 3);
  await poll();
  waiters.stored(running(2));
  await poll();
  expect(reads).toEqual([]);

  waiters.stored(running(3));
  await poll();
  expect(await outcome).toBe(committed);
});
