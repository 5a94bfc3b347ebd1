import { describe, expect, it } from 'vitest';
import { forEachSeed } from '../../../../foundation/std/testing/index.ts';
import { votersWithIds } from '../../testing/entries.ts';
import { RaftMembership } from './membership.ts';

const withLearner = [...votersWithIds(1, 2), { id: 3, address: 'r3', isVoter: false }];

describe('Membership', () => {
  it('follows the latest configuration entry and reverts when it is truncated', () => {
    const membership = new RaftMembership(votersWithIds(1));
    membership.change(3, votersWithIds(1, 2));
    membership.change(7, votersWithIds(1, 2, 3));
    expect([membership.index, membership.seats]).toEqual([7, votersWithIds(1, 2, 3)]);
    membership.truncate(8);
    expect(membership.index).toBe(7);
    membership.truncate(7);
    expect([membership.index, membership.seats]).toEqual([3, votersWithIds(1, 2)]);
    membership.truncate(1);
    expect([membership.index, membership.seats]).toEqual([0, votersWithIds(1)]);
  });

  it('returns the configuration at any index still in the log', () => {
    const membership = new RaftMembership(votersWithIds(1));
    membership.change(3, votersWithIds(1, 2));
    membership.change(7, votersWithIds(1, 2, 3));
    expect([2, 3, 6, 7, 99].map((index) => membership.seatsAt(index).length)).toEqual([1, 2, 2, 3, 3]);
    membership.dropUntil(5);
    expect([5, 7].map((index) => membership.seatsAt(index).length)).toEqual([2, 3]);
    expect(() => membership.seatsAt(2)).toThrow('the seats at the base of the log');
    membership.truncate(6);
    expect(membership.seats).toEqual(votersWithIds(1, 2));
  });

  it('resets to the configuration of a snapshot', () => {
    const membership = new RaftMembership(votersWithIds(1));
    membership.change(3, votersWithIds(1, 2));
    membership.reset(50, votersWithIds(4, 5));
    expect([membership.index, membership.seats]).toEqual([50, votersWithIds(4, 5)]);
    membership.truncate(51);
    expect(membership.seats).toEqual(votersWithIds(4, 5));
  });

  it('excludes learners from majorities', () => {
    const membership = new RaftMembership(withLearner);
    expect(membership.voters).toEqual(votersWithIds(1, 2));
    expect([1, 3, 9].map((id) => membership.isVoter(id))).toEqual([true, false, false]);
    expect(membership.isMajority(({ id }) => id !== 2)).toBe(false);
    expect(membership.isMajority(({ id }) => id !== 3)).toBe(true);
    expect(membership.reachedByMajority(({ id }) => id)).toBe(1);
  });

  it('finds a member by id and by address', () => {
    const membership = new RaftMembership(withLearner);
    expect(membership.seatOf(2)).toBe(membership.at('r2'));
    expect([membership.seatOf(4), membership.at('r4')]).toEqual([undefined, undefined]);
  });

  it('computes the highest value that a majority has reached', () => {
    forEachSeed(100, (prng) => {
      const ids = Array.from({ length: 1 + prng.below(7) }, (_, index) => index + 1);
      const membership = new RaftMembership(votersWithIds(...ids));
      const reached = new Map(ids.map((id) => [id, prng.below(10)]));
      const most = membership.reachedByMajority(({ id }) => reached.get(id) ?? 0);
      const have = (number: number): boolean =>
        membership.isMajority(({ id }) => (reached.get(id) ?? 0) >= number);
      expect([have(most), have(most + 1)]).toEqual([true, false]);
    });
  });

  it('has no majority when it is empty', () => {
    const membership = new RaftMembership([]);
    expect(membership.isMajority(() => true)).toBe(false);
    expect(membership.reachedByMajority(() => 5)).toBe(0);
  });
});
