import { describe, expect, it } from 'vitest';
import type { Prng } from '../../../../foundation/std/index.ts';
import { MalformedBytes } from '../../../../foundation/std/index.ts';
import { forEachSeed } from '../../../../foundation/std/testing/index.ts';
import { limits } from '../../limits.ts';
import {
  claimRecord,
  memberChangeRecord,
  openingRecord,
  parseVersionVector,
  testNodeIdFromHexDigit,
  testWriteRecord,
  toEncodedRecord,
} from '../../testing/records.ts';
import { State } from '../data/state.ts';
import { SnapshotScan } from './scan.ts';
import { emptyStagedSnapshot, type StagedSnapshot, stageSnapshotChunk } from './staged.ts';
import { mergeSnapshotTrailer } from './trailer.ts';

function staged(scan: SnapshotScan, between: () => void = () => {}): StagedSnapshot {
  const stage = emptyStagedSnapshot();
  for (;;) {
    const chunk = scan.next();
    if (chunk === undefined) return stage;
    stageSnapshotChunk(stage, chunk);
    if (stage.trailer === undefined) between();
  }
}

function stateFrom({ writes, trailer }: StagedSnapshot): State {
  const state = new State();
  for (const each of writes) state.table.apply(each);
  mergeSnapshotTrailer(state, trailer);
  return state;
}

function keysOf(state: State): string {
  const lines = [...state.table.writes()].map(({ dependencies: _, ...fields }) =>
    JSON.stringify(Object.entries(fields).sort(([one], [two]) => (one < two ? -1 : 1))),
  );
  return lines.sort().join('\n');
}

/** Checks that two states agree in everything that equal version vectors guarantee. */
function expectEqual(one: State, two: State): void {
  expect(one.applied).toEqual(two.applied);
  expect(keysOf(one) === keysOf(two)).toBe(true);
  expect(one.members.present()).toEqual(two.members.present());
  expect([...one.nodes.incarnations]).toEqual([...two.nodes.incarnations]);
  expect([...one.nodes.abandoned]).toEqual([...two.nodes.abandoned]);
  expect([...one.claims.entries()]).toEqual([...two.claims.entries()]);
  expect(one.claims.stable).toEqual(two.claims.stable);
  expect([one.stampMax, one.table.horizon]).toEqual([two.stampMax, two.table.horizon]);
}

/** Returns a state with more keys than a scan reads in one event-loop turn. */
function largeState(): State {
  const state = new State();
  state.members.addInitial(['x:1', 'y:1']);
  state.apply(openingRecord('a1', { address: 'x:1', abandons: [testNodeIdFromHexDigit('9')] }));
  state.apply(
    memberChangeRecord('a2', { address: 'z:1', present: true, who: testNodeIdFromHexDigit('c') }),
  );
  state.apply(claimRecord('b1', 'a2'));
  for (let sequence = 3; sequence < limits.scanEntriesPerTurn * 2.5; sequence++) {
    state.apply(testWriteRecord(`a${sequence}`, { key: `k${sequence}` }));
  }
  return state;
}

function changeSomewhere(state: State, prng: Prng): void {
  const sequence = (state.applied.get(testNodeIdFromHexDigit('a')) ?? 0) + 1;
  const key = `k${prng.below(limits.scanEntriesPerTurn * 3)}`;
  state.apply(testWriteRecord(`a${sequence}`, { key, value: prng.chance(0.3) ? undefined : 'changed' }));
}

describe('a scan', () => {
  it('yields the state as of its end despite concurrent writes', () => {
    forEachSeed(10, (prng) => {
      const state = largeState();
      const copy = stateFrom(
        staged(new SnapshotScan(state), () => {
          for (let count = prng.below(300); count > 0; count--) changeSomewhere(state, prng);
        }),
      );
      expectEqual(copy, state);
    });
  });

  it('makes further passes while too many keys change for the final chunk', () => {
    forEachSeed(3, (prng) => {
      const state = largeState();
      let rounds = 0;
      const copy = stateFrom(
        staged(new SnapshotScan(state), () => {
          const changes = rounds++ < 5 ? limits.scanRestMax * 2 : 10;
          for (let count = changes; count > 0; count--) changeSomewhere(state, prng);
        }),
      );
      expect(rounds).toBeGreaterThan(5);
      expectEqual(copy, state);
    });
  });

  it('sends only the writes beyond a given vector, plus the full trailer', () => {
    const state = new State();
    for (const word of ['a1', 'a2', 'b1']) state.apply(testWriteRecord(word, { key: word }));
    const { writes, trailer } = staged(new SnapshotScan(state, { beyond: parseVersionVector('a1') }));
    expect(writes.map(({ key }) => key)).toEqual(['a2', 'b1']);
    expect(trailer?.applied).toEqual(parseVersionVector('a2 b1'));
  });

  it('omits the dependencies of stable writes', () => {
    const state = new State();
    state.apply(testWriteRecord('a1', { key: 'old', after: 'b7' }));
    state.apply(testWriteRecord('a2', { key: 'new', after: 'b8' }));
    state.claims.restore(parseVersionVector('a1'));
    const { writes } = staged(new SnapshotScan(state));
    expect(writes.map(({ key, dependencies }) => [key, dependencies.length])).toEqual([
      ['old', 0],
      ['new', 1],
    ]);
  });

  it('ends with the accepted but not yet durable records when it replaces a journal', () => {
    const tail = [
      toEncodedRecord(testWriteRecord('a1')),
      toEncodedRecord(testWriteRecord('b1', { after: 'a1' })),
    ];
    const stage = staged(new SnapshotScan(new State(), { tail: () => tail }));
    expect(stage.tail.map(({ record }) => record)).toEqual(tail.map(({ record }) => record));
  });

  it('splits an oversized trailer into chunks that describe a single instant', () => {
    const state = new State();
    for (let node = 1; node <= 60_000; node++) {
      const name = node.toString(16).padStart(16, '0');
      state.nodes.addIncarnation({ origin: name, node: name, start: 1, stamp: node });
    }
    state.apply(testWriteRecord('a1'));
    const stage = emptyStagedSnapshot();
    const scan = new SnapshotScan(state);
    let chunks = 0;
    for (let chunk = scan.next(); chunk !== undefined; chunk = scan.next()) {
      expect(chunk.byteLength).toBeLessThanOrEqual(limits.snapshotPieceBytes + limits.snapshotChunkBytes);
      expect(stage.trailer).toBeUndefined();
      stageSnapshotChunk(stage, chunk);
      // This write comes too late to be included.
      if (chunks++ === 0) state.apply(testWriteRecord('a2'));
    }
    expect(chunks).toBeGreaterThan(1);
    const copy = stateFrom(stage);
    expect(copy.applied).toEqual(parseVersionVector('a1'));
    expect([...copy.nodes.incarnations].length).toBe(60_000);
  });

  it('respects the chunk size limit when maximum-size values change during the scan', () => {
    const state = new State();
    const change = (key: string, value: string): void => {
      const sequence = (state.applied.get(testNodeIdFromHexDigit('a')) ?? 0) + 1;
      state.apply(testWriteRecord(`a${sequence}`, { key, value }));
    };
    // At three bytes a character this is the largest value. It follows small ones that nearly fill a chunk.
    const largest = '€'.repeat(limits.valueCharactersMax);
    const changeAll = (): void => {
      for (let n = 0; n < 1_000; n++) change(`small ${n}`, 'x'.repeat(limits.snapshotPieceBytes / 1_100));
      for (let n = 0; n < 5; n++) change(`large ${n}`.padEnd(limits.keyCharactersMax, '€'), largest);
    };
    changeAll();
    const stage = emptyStagedSnapshot();
    const scan = new SnapshotScan(state, { buffers: { ...limits, scanEntriesPerTurn: 100 } });
    let turns = 0;
    for (let chunk = scan.next(); chunk !== undefined; chunk = scan.next()) {
      expect(chunk.byteLength).toBeLessThanOrEqual(limits.snapshotChunkBytesMax);
      stageSnapshotChunk(stage, chunk);
      if (turns++ < 20) changeAll();
    }
    expectEqual(stateFrom(stage), state);
  });

  it('yields no more chunks after it is closed', () => {
    const state = largeState();
    const scan = new SnapshotScan(state);
    scan.next();
    scan.close();
    expect(scan.next()).toBeUndefined();
  });
});

describe('stageChunk', () => {
  it.each([
    ['an unknown chunk', () => Buffer.from('02', 'hex')],
    ['records other than writes', () => chunkWith(toEncodedRecord(claimRecord('a1', 'b1')).bytes)],
    ['an empty chunk', () => Buffer.alloc(0)],
  ])('refuses %s', (_, chunk) => {
    expect(() => stageSnapshotChunk(emptyStagedSnapshot(), chunk())).toThrow(MalformedBytes);
  });

  it.each([
    ['a write of another group', testWriteRecord('a1', { group: 1 }), 'another group'],
    ['a write stamped too far ahead', testWriteRecord('a1', { stamp: 101 }), 'too far ahead'],
    [
      'a member change stamped too far ahead',
      memberChangeRecord('a1', { address: 'x:1', present: true, stamp: 101 }),
      'too far',
    ],
    ['an opening stamped too far ahead', openingRecord('a1', { stamp: 101 }), 'too far'],
  ] as const)('refuses a snapshot from a peer with %s', (_, record, why) => {
    const state = new State();
    state.apply(record);
    state.stampMax = 0;
    const chunk = new SnapshotScan(state).next() ?? Buffer.alloc(0);
    expect(() => stageSnapshotChunk(emptyStagedSnapshot(), chunk)).not.toThrow();
    expect(() => stageSnapshotChunk(emptyStagedSnapshot(), chunk, { group: 0, stampMax: 100 })).toThrow(
      why,
    );
  });

  it('refuses a trailer that exceeds the size limit', () => {
    const stage = emptyStagedSnapshot();
    const piece = Buffer.concat([Buffer.from([1, 0, 3]), Buffer.alloc(7 * 1024 * 1024)]);
    const pieces = Math.ceil(limits.snapshotEndBytesMax / (piece.byteLength - 3));
    for (let count = 1; count < pieces; count++) stageSnapshotChunk(stage, piece);
    expect(() => stageSnapshotChunk(stage, piece)).toThrow('too long');
  });

  it('refuses a chunk after the final one', () => {
    const stage = staged(new SnapshotScan(new State()));
    const more = new SnapshotScan(new State()).next() ?? Buffer.alloc(0);
    expect(() => stageSnapshotChunk(stage, more)).toThrow(MalformedBytes);
  });
});

function chunkWith(record: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from([1, record.byteLength]), record]);
}
