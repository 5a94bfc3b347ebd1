import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import {
  parseRecordIdListShorthand,
  parseRecordIdShorthand,
  parseVersionVector,
  testNodeIdFromHexDigit,
} from '../../testing/records.ts';
import { Claims } from './claims.ts';

const members = [testNodeIdFromHexDigit('a'), testNodeIdFromHexDigit('b'), testNodeIdFromHexDigit('c')];

/**
 * Builds a tracker from progress reports. `b2: a5` means that record 2 of replica b reports that b has
 * applied a's records up to 5.
 */
function claims(...lines: readonly string[]): Claims {
  const made = new Claims();
  for (const line of lines) add(made, line);
  return made;
}

function add(to: Claims, line: string): void {
  const [at = '', covers = ''] = line.split(': ');
  to.add(parseRecordIdShorthand(at), parseRecordIdListShorthand(covers));
}

describe('Claims.covered', () => {
  it('returns the latest claim at or before the given record of the claimer', () => {
    const some = claims('b2: a5', 'b4: a7 c1', 'b9: a8');
    expect(
      [1, 2, 3, 4, 8, 9, 99].map((at) =>
        some.covered(testNodeIdFromHexDigit('b'), at, testNodeIdFromHexDigit('a')),
      ),
    ).toEqual([0, 5, 5, 7, 7, 8, 8]);
    expect(some.covered(testNodeIdFromHexDigit('b'), 99, testNodeIdFromHexDigit('c'))).toBe(1);
    expect(some.covered(testNodeIdFromHexDigit('b'), 7, testNodeIdFromHexDigit('b'))).toBe(7);
    expect(some.covered(testNodeIdFromHexDigit('c'), 7, testNodeIdFromHexDigit('a'))).toBe(0);
    expect(some.latest(testNodeIdFromHexDigit('b'))).toBe(9);
  });

  it('never decreases on duplicate or stale claims', () => {
    const some = claims('b2: a5', 'b4: a3', 'b2: a9', 'b1: a9');
    expect(some.covered(testNodeIdFromHexDigit('b'), 99, testNodeIdFromHexDigit('a'))).toBe(5);
    expect(some.latest(testNodeIdFromHexDigit('b'))).toBe(4);
  });

  it('keeps a bounded number of steps per claimer, including the first', () => {
    const some = new Claims();
    for (let at = 1; at <= 100; at++)
      some.add({ origin: testNodeIdFromHexDigit('b'), sequence: at }, parseRecordIdListShorthand(`a${at}`));
    const [entry] = [...some.entries()];
    expect(entry?.steps).toHaveLength(limits.claimStepsMax);
    expect(some.covered(testNodeIdFromHexDigit('b'), 1, testNodeIdFromHexDigit('a'))).toBe(1);
    expect(some.covered(testNodeIdFromHexDigit('b'), 50, testNodeIdFromHexDigit('a'))).toBe(1);
    expect(some.covered(testNodeIdFromHexDigit('b'), 100, testNodeIdFromHexDigit('a'))).toBe(100);
  });
});

describe('the stable vector', () => {
  it('the stable vector advances after two rounds: all claim a record, then all claim those claims', () => {
    const some = claims('a1: a1', 'a2: b5 c1', 'b6: a2 c1', 'c2: a2 b6');
    // Every member has b5, but a does not yet know that b and c do.
    some.advanceStable(members);
    expect(some.stable.get(testNodeIdFromHexDigit('b'))).toBeUndefined();
    add(some, 'a3: b6 c2');
    // Now replica a has the progress reports b6 and c2. Replicas b and c still need those records, and a3
    // too.
    some.advanceStable(members);
    expect(some.stable.get(testNodeIdFromHexDigit('b'))).toBeUndefined();
    add(some, 'b7: a3 c2');
    add(some, 'c3: a3 b7');
    some.advanceStable(members);
    expect(some.stable.get(testNodeIdFromHexDigit('b'))).toBeGreaterThanOrEqual(5);
    expect(some.stable.get(testNodeIdFromHexDigit('a'))).toBeGreaterThanOrEqual(1);
  });

  it('the stable vector is blocked by one member without claims until that member is removed', () => {
    const some = claims('a1: b5', 'b6: a1', 'a2: b6', 'b7: a2');
    expect(some.advanceStable(members)).toBe(false);
    expect(some.stable.size).toBe(0);
    expect(some.advanceStable([testNodeIdFromHexDigit('a'), testNodeIdFromHexDigit('b')])).toBe(true);
    expect(some.stable.get(testNodeIdFromHexDigit('b'))).toBe(6);
  });

  it('the stable vector never decreases when a member is added or a vector is restored', () => {
    const some = claims('a1: b5', 'b6: a1', 'a2: b6', 'b7: a2');
    some.advanceStable([testNodeIdFromHexDigit('a'), testNodeIdFromHexDigit('b')]);
    some.advanceStable(members);
    some.restore(parseVersionVector('b3 c9'));
    expect(some.stable.get(testNodeIdFromHexDigit('b'))).toBe(6);
    expect(some.stable.get(testNodeIdFromHexDigit('c'))).toBe(9);
  });

  it('the stable vector does not advance without members', () => {
    expect(claims('a1: b5').advanceStable([])).toBe(false);
  });
});
