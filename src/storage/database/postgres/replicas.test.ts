import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ReadReplicaSelector } from './replicas.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const clock = {
  nowMs: () => Date.now(),
  setTimer: (delayMs, fire) => setTimeout(fire, delayMs),
};

/** Returns a selector that has just skipped its only replica, which is at position 1 of 2. */
async function afterLag() {
  const replayed = vi.fn(async () => ({ lsn: '1' }));
  const replica = {
    health: { position: { timeline: 'one', lsn: 1n } },
    acquire: async () => ({ replayedLsn: 0n, command: replayed, release() {} }),
  };
  const primary = { position: async () => ({ timeline: 'one', lsn: 2n }) };
  const cluster = { servers: [replica], roleOf: () => 'replica', primary: () => primary };
  const selector = new ReadReplicaSelector(cluster, clock);

  const chosen = selector.choose(0);
  await vi.advanceTimersByTimeAsync(50);
  expect(await chosen).toBeUndefined();
  return { selector, replica, replayed };
}

/** Reads every 10 ms, and returns which server got each read. A read that waited would never end. */
async function readFor(selector, durationMs) {
  const servers = [];
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 10) {
    servers.push((await selector.choose(0)) === undefined ? 'primary' : 'replica');
    await vi.advanceTimersByTimeAsync(10);
  }
  return servers;
}

it('a replica that lagged once serves reads again within 100 ms', async () => {
  const { selector, replayed } = await afterLag();
  replayed.mockResolvedValue({ lsn: '2' });

  expect((await readFor(selector, 100)).at(-1)).toBe('replica');
});

it('a replica that keeps lagging neither serves nor delays a read', async () => {
  const { selector } = await afterLag();

  expect(new Set(await readFor(selector, 1_000))).toEqual(new Set(['primary']));
});

it('a replica that has lagged for a second is checked only twice a second', async () => {
  const { selector, replica } = await afterLag();
  await readFor(selector, 1_000);
  const checks = vi.spyOn(replica, 'acquire');

  await readFor(selector, 1_100);

  expect(checks).toHaveBeenCalledTimes(2);
});

it('a lagging replica that hangs is checked only twice a second', async () => {
  const { selector, replayed } = await afterLag();
  replayed.mockClear().mockReturnValue(new Promise(() => {}));

  await readFor(selector, 1_000);

  expect(replayed).toHaveBeenCalledTimes(2);
});
