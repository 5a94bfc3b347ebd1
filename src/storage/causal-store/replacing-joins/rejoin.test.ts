import { describe, expect, it } from 'vitest';
import { versionOf } from '../core/data/record.ts';
import { State } from '../core/data/state.ts';
import { SnapshotScan } from '../core/snapshots/scan.ts';
import { emptyStagedSnapshot, type StagedSnapshot, stageSnapshotChunk } from '../core/snapshots/staged.ts';
import {
  openingRecord,
  parseRecordIdListShorthand,
  parseRecordIdShorthand,
  parseVersionVector,
  testNodeIdFromHexDigit,
  testWriteRecord,
} from '../testing/records.ts';
import { planReplicaRejoin, resolveStaleWrite } from './rejoin.ts';

const was = {
  node: testNodeIdFromHexDigit('1'),
  start: 2,
  origin: testNodeIdFromHexDigit('a'),
  address: 'x:1',
};
const becomes = {
  ...{ node: testNodeIdFromHexDigit('2'), start: 1, origin: testNodeIdFromHexDigit('f'), address: 'x:1' },
  ...{ stamp: 100, leaves: undefined, group: 0 },
};

/** Returns the peers' state as a staged snapshot. */
function snapshotOf(state: State): StagedSnapshot {
  const staged = emptyStagedSnapshot();
  stageSnapshotChunk(staged, new SnapshotScan(state).next() ?? Buffer.alloc(0));
  return staged;
}

/** Returns the state that both sides share: one key written by b, and the first record of a. */
function common(): State {
  const state = new State();
  state.apply(openingRecord('b1', { stamp: 1 }));
  state.apply(openingRecord('a1', { node: was.node, start: 2, stamp: 1 }));
  state.apply(testWriteRecord('b2', { key: 'k', stamp: 10 }));
  return state;
}

/** Prepares a rejoin in which only the replica has the writes `own` and only its peers have `theirs`. */
function comeBack(
  own: readonly ReturnType<typeof testWriteRecord>[],
  theirs: readonly ReturnType<typeof testWriteRecord>[],
) {
  const old = common();
  const others = common();
  for (const each of own) old.apply(each);
  for (const each of theirs) others.apply(each);
  return {
    old,
    others,
    back: (): ReturnType<typeof planReplicaRejoin> =>
      planReplicaRejoin(old, snapshotOf(others), was, becomes),
  };
}

describe('a rejoining replica', () => {
  it('opens a new incarnation that depends on all records of its peers', () => {
    const { records, state } = comeBack([testWriteRecord('a2', { stamp: 20 })], []).back();
    expect(records[0]).toMatchObject({
      kind: 'opening',
      origin: testNodeIdFromHexDigit('f'),
      sequence: 1,
      stamp: 100,
      dependencies: parseRecordIdListShorthand('b2 a1'),
      node: testNodeIdFromHexDigit('2'),
      abandons: [testNodeIdFromHexDigit('a')],
    });
    expect(state.covers(parseRecordIdShorthand('a2'))).toBe(true);
  });

  it('resubmits a winning write with its original version', () => {
    const mine = testWriteRecord('a2', { stamp: 20 });
    const { records, state } = comeBack([mine], []).back();
    expect(records[1]).toMatchObject({
      kind: 'write',
      origin: testNodeIdFromHexDigit('f'),
      sequence: 2,
      stamp: 100,
    });
    expect(records[1] && versionOf(records[1])).toEqual({ stamp: 20, ...parseRecordIdShorthand('a2') });
    expect(state.table.get('k')?.value).toBe(mine.value);
  });

  it('discards a write that loses to a newer value or tombstone', () => {
    const value = comeBack(
      [testWriteRecord('a2', { stamp: 20 })],
      [testWriteRecord('b3', { stamp: 30 })],
    ).back();
    expect([value.records.length, value.quarantined]).toEqual([1, []]);
    expect(value.state.table.get('k')?.value).toBe('"b3"');
    const deleted = comeBack(
      [testWriteRecord('a2', { stamp: 20 })],
      [testWriteRecord('b3', { stamp: 30, value: undefined })],
    ).back();
    expect([deleted.records.length, deleted.quarantined]).toEqual([1, []]);
  });

  it('drops a key whose tombstone was collected in its absence', () => {
    const { others, back } = comeBack([], [testWriteRecord('b3', { stamp: 30, value: undefined })]);
    others.table.collect(parseVersionVector('b3'));
    const { state, records, quarantined } = back();
    expect(state.table.get('k')).toBeUndefined();
    expect([records.length, quarantined]).toEqual([1, []]);
  });

  it('quarantines writes older than the tombstone horizon and resubmits newer ones', () => {
    const mine = [
      testWriteRecord('a2', { key: 'k', stamp: 20 }),
      testWriteRecord('a3', { key: 'l', stamp: 40 }),
    ];
    const { others, back } = comeBack(mine, [testWriteRecord('b3', { stamp: 30, value: undefined })]);
    others.table.collect(parseVersionVector('b3'));
    const { state, records, quarantined } = back();
    expect(quarantined).toEqual([
      { key: 'k', value: '"a2"', stamp: 20, dot: `${testNodeIdFromHexDigit('a')}:2` },
    ]);
    expect(records.slice(1).map((each) => each.kind === 'write' && each.key)).toEqual(['l']);
    expect([...state.table.writes()].map(({ key }) => key)).toEqual(['l']);
  });

  it('resubmits deletes, including those of keys that its peers do not have yet', () => {
    const wins = comeBack([testWriteRecord('a2', { stamp: 20, value: undefined })], []).back();
    expect(wins.state.table.get('k')?.value).toBeUndefined();
    expect(wins.records).toHaveLength(2);
    // The rejoining replica's next write may depend on the delete, so that write must never be visible
    // together with the deleted value.
    const early = comeBack(
      [testWriteRecord('a2', { key: 'other', stamp: 20, value: undefined })],
      [],
    ).back();
    expect(early.records).toHaveLength(2);
    early.state.apply(testWriteRecord('b3', { key: 'other', stamp: 11 }));
    expect(early.state.table.get('other')?.value).toBeUndefined();
  });

  it('vouches for third-party records that its peers lack, so that no token waits for them', () => {
    const { back, others } = comeBack(
      [testWriteRecord('a2', { stamp: 20 }), testWriteRecord('b3', { key: 'o', stamp: 12 })],
      [],
    );
    const { records, state } = back();
    expect(records[0]).toMatchObject({
      abandons: [testNodeIdFromHexDigit('a')],
      vouches: parseRecordIdListShorthand('b3'),
      handsIn: 2,
    });
    expect(state.covers(parseRecordIdShorthand('b3'))).toBe(true);
    for (const each of records) others.apply(each);
    expect(others.coversAll(parseRecordIdListShorthand('a2 b3'))).toBe(true);
    expect(others.table.get('o')?.value).toBe('"b3"');
    expect(others.covers(parseRecordIdShorthand('b4'))).toBe(false);
    // The replica rejoins again, with peers that never saw the first rejoin.
    const again = {
      ...becomes,
      node: testNodeIdFromHexDigit('3'),
      origin: testNodeIdFromHexDigit('e'),
      stamp: 200,
    };
    const second = planReplicaRejoin(state, snapshotOf(common()), becomes, again);
    expect(second.records[0]).toMatchObject({ vouches: parseRecordIdListShorthand('b3') });
  });

  it('keeps original versions and abandoned incarnations across a second rejoin', () => {
    const first = comeBack([testWriteRecord('a2', { stamp: 20 })], []).back();
    const again = {
      ...becomes,
      node: testNodeIdFromHexDigit('3'),
      origin: testNodeIdFromHexDigit('e'),
      stamp: 200,
    };
    const second = planReplicaRejoin(first.state, snapshotOf(common()), becomes, again);
    expect(second.records[1] && versionOf(second.records[1])).toEqual({
      stamp: 20,
      ...parseRecordIdShorthand('a2'),
    });
    const others = common();
    for (const each of second.records) others.apply(each);
    expect(others.coversAll(parseRecordIdListShorthand('a2 f2'))).toBe(true);
    expect(others.table.get('k')?.value).toBe('"a2"');
  });

  it('produces the same records from the same state', () => {
    const mine = [5, 3, 4, 2].map((n) => testWriteRecord(`a${n}`, { key: `k${n}`, stamp: 20 + n }));
    const { back } = comeBack(mine, []);
    expect(back().records).toEqual(back().records);
    const shuffledBack = comeBack(mine.toReversed(), []).back();
    expect(shuffledBack.records).toEqual(back().records);
    expect(back().records.map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4, 5]);
  });

  it('converges with peers that apply its resubmitted records', () => {
    const mine = [testWriteRecord('a2', { stamp: 20 }), testWriteRecord('a3', { key: 'l', stamp: 5 })];
    const { others, back } = comeBack(mine, [testWriteRecord('b3', { key: 'm', stamp: 15 })]);
    const { state, records } = back();
    for (const each of records) others.apply(each);
    const keys = (of: State): unknown[] =>
      [...of.table.writes()].map(({ key, value }) => [key, value]).sort();
    expect(keys(others)).toEqual(keys(state));
    expect(others.applied).toEqual(state.applied);
  });
});

describe('a write that only one replica has', () => {
  const mine = testWriteRecord('a5', { stamp: 5 });
  it.each([
    ['wins over an older one', mine, testWriteRecord('b1', { stamp: 4 }), 9, 'wins'],
    ['loses against a later one', mine, testWriteRecord('b1', { stamp: 6 }), 0, 'loses'],
    [
      'loses against a tombstone that is later',
      mine,
      testWriteRecord('b1', { stamp: 6, value: undefined }),
      0,
      'loses',
    ],
    ['wins when it is newer than the tombstone horizon', mine, undefined, 4, 'wins'],
    ['is undecidable at the tombstone horizon', mine, undefined, 5, 'undecidable'],
    [
      'wins if it is a delete, since the deleted value may still arrive',
      testWriteRecord('a5', { value: undefined }),
      undefined,
      9,
      'wins',
    ],
  ] as const)('%s', (_, own, theirs, horizon, verdict) => {
    expect(resolveStaleWrite(own, theirs, horizon)).toBe(verdict);
  });
});
