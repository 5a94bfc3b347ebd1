import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../foundation/std/index.ts';
import { forEachSeed } from '../../../../foundation/std/testing/index.ts';
import { limits } from '../../limits.ts';
import { votersWithIds } from '../../testing/entries.ts';
import { RaftPersistentState } from '../raft/persistent-state.ts';
import { RankedElectionTimer } from './election-timer.ts';

function timerOf(id, seed = 1) {
  const state = new RaftPersistentState({
    id,
    seats: votersWithIds(1, 2, 3),
    append() {},
    batchBytesMax: 1,
  });
  return new RankedElectionTimer(state, new Prng(seed));
}

const { candidaciesAtOnce, candidacyDoublingsMax, electionMs, electionStepMs, lostLeaderStepMs } = limits;

describe('the election timer', () => {
  it('elapses in a separate window for each replica, highest id first', () => {
    forEachSeed(50, (prng) => {
      for (const [rank, id] of [3, 2, 1].entries()) {
        const timer = timerOf(id, prng.u32());
        expect(timer.atMs).toBe(Number.POSITIVE_INFINITY);
        timer.reset(1_000);
        const turn = (timer.atMs - 1_000 - electionMs) / electionStepMs;
        expect(Math.floor(turn)).toBe(rank);
        timer.hasten(1_000);
        expect(Math.floor((timer.atMs - 1_000) / lostLeaderStepMs)).toBe(rank);
      }
    });
  });

  it('is never delayed by hasten, and is cancelled by stop', () => {
    const timer = timerOf(1);
    timer.reset(0);
    const { atMs } = timer;
    timer.hasten(atMs - 1);
    expect(timer.atMs).toBe(atMs);
    timer.stop();
    expect(timer.atMs).toBe(Number.POSITIVE_INFINITY);
  });

  it('backs off after failed candidacies until a leader is elected', () => {
    const timer = timerOf(3);
    const waits = (): number => {
      timer.reset(0);
      return Math.floor(timer.atMs / electionMs);
    };
    const waitsAfterEach = Array.from({ length: 9 }, () => {
      timer.countElection();
      return waits();
    });
    expect(waitsAfterEach.slice(0, candidaciesAtOnce)).toEqual([1, 1]);
    expect(waitsAfterEach.at(candidaciesAtOnce)).toBeGreaterThanOrEqual(2);
    const longest = 2 ** candidacyDoublingsMax;
    expect(waitsAfterEach.at(-1)).toBeGreaterThanOrEqual(longest);
    expect(waitsAfterEach.at(-1)).toBeLessThan(2 * longest);
    timer.forgetElections();
    expect(waits()).toBe(1);
  });
});
