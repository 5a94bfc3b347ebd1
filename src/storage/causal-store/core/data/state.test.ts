import { describe, expect, it } from 'vitest';
import { forEachSeed, pickRandomElement } from '../../../../foundation/std/testing/index.ts';
import {
  claimRecord,
  memberChangeRecord,
  openingRecord,
  parseRecordIdListShorthand,
  parseRecordIdShorthand,
  testNodeIdFromHexDigit,
  testWriteRecord,
  versionVectorIncludesAll,
} from '../../testing/records.ts';
import { SnapshotScan } from '../snapshots/scan.ts';
import { emptyStagedSnapshot, stageSnapshotChunk } from '../snapshots/staged.ts';
import { mergeSnapshotTrailer } from '../snapshots/trailer.ts';
import type { RecordId, StoreRecord } from './record.ts';
import { State } from './state.ts';
import { versionVectorEntryOf } from './vector.ts';

const records: readonly StoreRecord[] = [
  openingRecord('a1', { address: 'x:1', stamp: 1 }),
  testWriteRecord('a2', { key: 'k', stamp: 5 }),
  testWriteRecord('a3', { key: 'l', stamp: 6, value: undefined }),
  openingRecord('b1', { address: 'y:1', stamp: 2 }),
  testWriteRecord('b2', { key: 'k', stamp: 5, after: 'a1' }),
  claimRecord('b3', 'a2'),
  memberChangeRecord('b4', { address: 'z:1', present: true, who: testNodeIdFromHexDigit('c'), stamp: 8 }),
  openingRecord('c1', { address: 'z:1', stamp: 9, after: 'b4' }),
  testWriteRecord('c2', { key: 'l', stamp: 7, after: 'a3' }),
];

function described(state: State): unknown {
  return {
    applied: [...state.applied].sort(),
    values: ['k', 'l'].map((key) => state.table.get(key)),
    members: state.members.present(),
    current: ['a', 'b', 'c'].map((letter) => state.nodes.current(testNodeIdFromHexDigit(letter))),
    covered: ['a', 'b', 'c'].map((letter) =>
      state.claims.covered(testNodeIdFromHexDigit('b'), 99, testNodeIdFromHexDigit(letter)),
    ),
    stampMax: state.stampMax,
  };
}

/** Applies all records in a causal order that `choose` picks. */
function applyAll(state: State, choose: (open: readonly StoreRecord[]) => StoreRecord): void {
  let left = records;
  while (left.length > 0) {
    const open = left.filter(
      ({ origin, sequence, dependencies }) =>
        versionVectorEntryOf(state.applied, origin) === sequence - 1 &&
        versionVectorIncludesAll(state.applied, dependencies),
    );
    const next = choose(open);
    state.apply(next);
    left = left.filter((each) => each !== next);
  }
}

describe('a state', () => {
  it('converges for every causal order of its records', () => {
    const reference = new State();
    applyAll(reference, ([first]) => first as StoreRecord);
    forEachSeed(100, (prng) => {
      const state = new State();
      applyAll(state, (open) => pickRandomElement(prng, open));
      expect(described(state)).toEqual(described(reference));
    });
  });

  it('covers the dots of the records that it has applied', () => {
    const state = new State();
    state.apply(testWriteRecord('a1'));
    expect(state.covers(parseRecordIdShorthand('a1'))).toBe(true);
    expect(state.coversAll(parseRecordIdListShorthand('a1 b1'))).toBe(false);
    expect(state.coversAll([])).toBe(true);
  });

  it('marks nothing as stable until every listed member has opened', () => {
    const state = new State();
    state.members.addInitial(['x:1', 'y:1']);
    state.apply(openingRecord('a1', { address: 'x:1' }));
    state.apply(claimRecord('a2', ''));
    expect(state.advanceStable()).toBe(false);
    state.apply(openingRecord('b1', { address: 'y:1', after: 'a2' }));
    state.apply(claimRecord('a3', 'b1'));
    state.apply(claimRecord('b2', 'a3'));
    expect(state.advanceStable()).toBe(true);
    expect(versionVectorEntryOf(state.claims.stable, testNodeIdFromHexDigit('a'))).toBeGreaterThanOrEqual(
      2,
    );
  });

  it('drops the claims of a removed replica, whether the claim or the removal arrives first', () => {
    const removal = memberChangeRecord('b1', {
      address: 'x:1',
      present: false,
      who: testNodeIdFromHexDigit('a'),
    });
    for (const isLate of [false, true]) {
      const state = new State();
      state.apply(openingRecord('a1', { address: 'x:1', node: testNodeIdFromHexDigit('1'), after: 'c1' }));
      if (isLate) state.apply(removal);
      state.apply(claimRecord('a2', 'c2'));
      if (!isLate) state.apply(removal);
      expect([...state.claims.entries()]).toEqual([]);
      expect(state.claims.latest(testNodeIdFromHexDigit('a'))).toBe(2);
    }
  });

  it('drops the claims of ended incarnations in any order but keeps their latest sequence', () => {
    const node = testNodeIdFromHexDigit('1');
    const first = [openingRecord('a1', { node, start: 1 }), claimRecord('a2', 'b1')];
    const second = openingRecord('c1', { node, start: 2 });
    const orders = [
      [...first, second],
      [first[0] as StoreRecord, second, first[1] as StoreRecord],
    ];
    for (const order of orders) {
      const state = new State();
      for (const record of order) state.apply(record);
      expect([...state.claims.entries()].map(({ claimer }) => claimer)).not.toContain(
        testNodeIdFromHexDigit('a'),
      );
      expect(state.claims.latest(testNodeIdFromHexDigit('a'))).toBe(2);
      const staged = emptyStagedSnapshot();
      stageSnapshotChunk(staged, new SnapshotScan(state).next() ?? Buffer.alloc(0));
      const copy = new State();
      mergeSnapshotTrailer(copy, staged.trailer);
      expect(copy.claims.latest(testNodeIdFromHexDigit('a'))).toBe(2);
    }
  });

  it.each([
    ['of the same disks', (start: number) => String((start % 3) + 1).repeat(16)],
    ['each with a new disk', (start: number) => start.toString(16).padStart(16, 'd')],
  ])('grows linearly with the number of starts, %s', (_, nodeOf) => {
    const bytesAfter = (starts: number): number => {
      const state = new State();
      const dependencies: RecordId[] = [];
      for (let start = 1; start <= starts; start++) {
        const origin = start.toString(16).padStart(16, '0');
        const address = `${start % 3}:1`;
        state.apply({
          ...openingRecord('a1', { node: nodeOf(start), address, start, stamp: start }),
          origin,
          dependencies: [...dependencies],
        });
        dependencies.push({ origin, sequence: 1 });
      }
      return new SnapshotScan(state).next()?.byteLength ?? 0;
    };
    expect(bytesAfter(800) / bytesAfter(400)).toBeLessThan(2.1);
  });
});

it('keeps a tombstone while a member has an older write of an abandoned incarnation, missing here', () => {
  const state = new State();
  const applyAndCollect = (...applied: StoreRecord[]): void => {
    for (const record of applied) state.apply(record);
    state.advanceStable();
    state.table.collect(state.claims.stable);
  };

  // c rejoins as d, after only b has received c2. The claim of b is applied here without c2.
  applyAndCollect(
    ...['a1', 'b1', 'c1'].map((id) => openingRecord(id)),
    testWriteRecord('a2', { value: undefined, stamp: 9 }),
    openingRecord('d1', { address: 'c:1', after: 'a2', abandons: [testNodeIdFromHexDigit('c')] }),
    claimRecord('b2', 'a2 c2 d1'),
    claimRecord('a3', 'b2 d1'),
    claimRecord('d2', 'a3 b2'),
    claimRecord('b3', 'a3 d2'),
  );
  applyAndCollect(testWriteRecord('c2', { stamp: 5 }));
  expect(state.table.get('k')).toBeUndefined();
});
