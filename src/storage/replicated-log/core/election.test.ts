import { describe, expect, it } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import { forEachSeed } from '../../../foundation/std/testing/index.ts';
import { limits } from '../limits.ts';
import { parseRaftLogShorthand, votersWithIds } from '../testing/entries.ts';
import { RaftElection } from './election.ts';
import { RaftPersistentState } from './persistent-state.ts';

function electionOf(id: number, { log = '', seed = 1 } = {}) {
  const state = new RaftPersistentState({
    id,
    seats: votersWithIds(1, 2, 3),
    append: () => {},
    batchBytesMax: 1_000,
  });
  state.replayEntries(1, parseRaftLogShorthand(log));
  return { state, election: new RaftElection(state, new Prng(seed)) };
}

const { candidaciesAtOnce, candidacyDoublingsMax, electionMs, electionStepMs, lostLeaderStepMs } = limits;

describe('an election', () => {
  it('an election times out in a separate window for each replica, highest id first', () => {
    forEachSeed(50, (prng) => {
      for (const [rank, id] of [3, 2, 1].entries()) {
        const { election } = electionOf(id, { seed: prng.u32() });
        expect(election.atMs).toBe(Number.POSITIVE_INFINITY);
        election.postpone(1_000);
        const turn = (election.atMs - 1_000 - electionMs) / electionStepMs;
        expect(Math.floor(turn)).toBe(rank);
        election.hasten(1_000);
        expect(Math.floor((election.atMs - 1_000) / lostLeaderStepMs)).toBe(rank);
      }
    });
  });

  it('an election is never delayed by hasten, and is cancelled by stop', () => {
    const { election } = electionOf(1);
    election.postpone(0);
    const { atMs } = election;
    election.hasten(atMs - 1);
    expect(election.atMs).toBe(atMs);
    election.stop();
    expect(election.atMs).toBe(Number.POSITIVE_INFINITY);
  });

  it('an election backs off after failed candidacies until a leader is elected', () => {
    const { election } = electionOf(3);
    const waits = (): number => {
      election.postpone(0);
      return Math.floor(election.atMs / electionMs);
    };
    const waitsAfterEach = Array.from({ length: 9 }, () => {
      election.stand(true, false);
      election.stand(false, false);
      return waits();
    });
    expect(waitsAfterEach.slice(0, candidaciesAtOnce)).toEqual([1, 1]);
    expect(waitsAfterEach.at(candidaciesAtOnce)).toBeGreaterThanOrEqual(2);
    const longest = 2 ** candidacyDoublingsMax;
    expect(waitsAfterEach.at(-1)).toBeGreaterThanOrEqual(longest);
    expect(waitsAfterEach.at(-1)).toBeLessThan(2 * longest);
    election.settle();
    expect(waits()).toBe(1);
  });

  it('sends the last log position, with the next term in a pre-vote', () => {
    const { election, state } = electionOf(1, { log: '1 2' });
    state.vote({ term: 5, vote: undefined });
    const last = { term: 2, index: 2 };
    expect(election.stand(true, false)).toMatchObject({
      term: 6,
      last,
      isPreVote: true,
      isHandover: false,
    });
    expect(election.stand(false, true)).toMatchObject({
      term: 5,
      last,
      isPreVote: false,
      isHandover: true,
    });
  });

  it('an election is won by a majority of distinct voters in the current election only', () => {
    const { election } = electionOf(1);
    election.stand(false, false);
    election.count(1);
    election.count(9);
    expect(election.isWon).toBe(false);
    election.count(2);
    expect(election.isWon).toBe(true);
    election.stand(false, false);
    expect(election.isWon).toBe(false);
  });
});

describe('a vote', () => {
  it('a vote is granted only to a log that is at least as up to date, by term and then index', () => {
    const { election } = electionOf(1, { log: '1 2 2' });
    const isUpToDate = (term: number, index: number): boolean =>
      election.isUpToDate({ term, index }, undefined);
    expect([isUpToDate(2, 3), isUpToDate(2, 4), isUpToDate(3, 1)]).toEqual([true, true, true]);
    expect([isUpToDate(2, 2), isUpToDate(1, 9)]).toEqual([false, false]);
  });

  it('a vote is denied to a log below the recovery floor', () => {
    const { election } = electionOf(1, { log: '1' });
    const floor = { term: 2, index: 4 };
    expect(election.isUpToDate({ term: 2, index: 3 }, floor)).toBe(false);
    expect(election.isUpToDate({ term: 2, index: 4 }, floor)).toBe(true);
  });

  it('a vote is given once in a term', () => {
    const { election, state } = electionOf(1);
    expect([election.isFreeFor(2), election.isFreeFor(3)]).toEqual([true, true]);
    state.vote({ term: 1, vote: 2 });
    expect([election.isFreeFor(2), election.isFreeFor(3)]).toEqual([true, false]);
    state.vote({ term: 2, vote: 'nobody' });
    expect(election.isFreeFor(2)).toBe(false);
    state.vote({ term: 3, vote: undefined });
    expect(election.isFreeFor(3)).toBe(true);
  });
});
