import { describe, expect, it } from 'vitest';
import {
  isDuplicateConnectionArbiter,
  lastSeenConnectionNumber,
  shouldAdoptConnection,
  shouldSwitchConnection,
} from './contest.ts';

describe('choosing between duplicate connections', () => {
  it('makes the process with the smaller address the arbiter', () => {
    expect([
      isDuplicateConnectionArbiter('a:1', 'b:1'),
      isDuplicateConnectionArbiter('b:1', 'a:1'),
    ]).toEqual([true, false]);
    expect([
      isDuplicateConnectionArbiter('a:9', 'a:10'),
      isDuplicateConnectionArbiter('a:10', 'a:9'),
    ]).toEqual([false, true]);
  });

  it('keeps the current connection unless the peer has lost it or restarted', () => {
    const present = { session: 's', number: 4 };
    expect(shouldAdoptConnection(undefined, { session: 's', seen: 0 })).toBe(true);
    // Both sides dialled at once, so the peer did not know of the current connection yet.
    expect(shouldAdoptConnection(present, { session: 's', seen: 3 })).toBe(false);
    // The peer knew of the current connection and dialled anyway, so it has lost it.
    expect(shouldAdoptConnection(present, { session: 's', seen: 4 })).toBe(true);
    expect(shouldAdoptConnection(present, { session: 'restarted', seen: 0 })).toBe(true);
  });

  it('makes the follower accept only a newer adoption or a restarted arbiter', () => {
    const seen = { session: 's', number: 4 };
    expect(shouldSwitchConnection(undefined, { session: 's', number: 1 })).toBe(true);
    expect(shouldSwitchConnection(seen, { session: 's', number: 5 })).toBe(true);
    expect(shouldSwitchConnection(seen, { session: 's', number: 4 })).toBe(false);
    expect(shouldSwitchConnection(seen, { session: 's', number: 3 })).toBe(false);
    expect(shouldSwitchConnection(seen, { session: 'restarted', number: 1 })).toBe(true);
    expect([
      lastSeenConnectionNumber(undefined, 's'),
      lastSeenConnectionNumber(seen, 's'),
      lastSeenConnectionNumber(seen, 'restarted'),
    ]).toEqual([0, 4, 0]);
  });
});
