import { describe, expect, it } from 'vitest';
import type { Prng } from '../../../foundation/std/index.ts';
import { forEachSeed, pickRandomElement } from '../../../foundation/std/testing/index.ts';
import {
  openingRecord,
  parseRecordIdListShorthand,
  parseVersionVector,
  testNodeIdFromHexDigit,
  testWriteRecord,
  toEncodedRecord,
} from '../testing/records.ts';
import { State } from './data/state.ts';
import { Ledger } from './durable/ledger.ts';
import { encodeJournalNote } from './durable/notes.ts';
import { JournalReplay } from './replay.ts';
import { SnapshotScan } from './snapshots/scan.ts';
import { SnapshotStaging } from './snapshots/staging.ts';

const identity = {
  node: testNodeIdFromHexDigit('1'),
  start: 1,
  origin: testNodeIdFromHexDigit('a'),
  address: 'x:1',
};

/** Returns the parts of a state that must be a pure function of the applied records. */
function described(state: State): unknown {
  const writes = [...state.table.writes()].map(({ key, value, origin, sequence }) => [
    key,
    value,
    origin,
    sequence,
  ]);
  return {
    applied: [...state.applied].sort(),
    writes: writes.sort(),
    members: state.members.present().map(({ address, binding }) => [address, binding.node]),
    incarnations: [...state.nodes.incarnations].map(({ origin }) => origin).sort(),
    abandoned: [...state.nodes.abandoned].map(([origin]) => origin).sort(),
  };
}

/** A `Ledger`, its journal, and its state after each entry became durable. */
class Lived {
  readonly journal: Uint8Array[] = [];
  readonly states: unknown[] = [];
  readonly ledger = new Ledger({ group: 0, append: (bytes) => this.journal.push(bytes) });
  readonly staging = new SnapshotStaging(this.ledger);

  constructor() {
    this.ledger.begin(identity, ['x:1', 'y:1']);
    this.states.push(described(this.ledger.state));
    this.settle();
    this.ledger.write(openingRecord('a1', { node: testNodeIdFromHexDigit('1'), address: 'x:1' }));
    this.settle();
  }

  settle(): void {
    while (this.states.length <= this.journal.length) {
      const entry = this.ledger.applyNextDurable();
      if (entry.kind === 'install') this.staging.install(entry.note);
      this.states.push(described(this.ledger.state));
    }
  }

  /** Applies one random local or remote write. */
  step(prng: Prng, sequences: Map<string, number>): void {
    const letter = pickRandomElement(prng, ['a', 'b', 'c']);
    const sequence = (sequences.get(letter) ?? (letter === 'a' ? 1 : 0)) + 1;
    sequences.set(letter, sequence);
    const value = prng.chance(0.3) ? undefined : `${letter}${sequence}`;
    const record = testWriteRecord(`${letter}${sequence}`, {
      key: `k${prng.below(4)}`,
      stamp: prng.below(50),
      value,
    });
    if (letter === 'a') this.ledger.write(record);
    else this.ledger.receive(toEncodedRecord(record));
    this.settle();
  }

  stage(chunks: readonly Uint8Array[]): void {
    this.staging.begin();
    for (const chunk of chunks) this.staging.add(chunk, Number.MAX_SAFE_INTEGER);
    this.settle();
  }
}

function replayed(journal: readonly Uint8Array[]): JournalReplay {
  const replay = new JournalReplay(0);
  for (const bytes of journal) replay.entry(bytes);
  return replay;
}

function chunksOf(state: State): Uint8Array[] {
  const scan = new SnapshotScan(state);
  const chunks: Uint8Array[] = [];
  for (let chunk = scan.next(); chunk !== undefined; chunk = scan.next()) chunks.push(chunk);
  return chunks;
}

function stateOfOthers(): State {
  const state = new State();
  state.members.addInitial(['x:1', 'y:1']);
  state.apply(openingRecord('d1', { node: testNodeIdFromHexDigit('4'), address: 'y:1' }));
  state.apply(testWriteRecord('d2', { key: 'k9', stamp: 3 }));
  return state;
}

/** Checks that replaying each prefix of the journal yields the state at the time it became durable. */
function expectPrefixesToAgree(lived: Lived): void {
  for (let length = 2; length <= lived.journal.length; length++) {
    const { state } = replayed(lived.journal.slice(0, length));
    expect(described(state), `the first ${length} entries`).toEqual(lived.states[length]);
  }
}

describe('journal replay', () => {
  it('restores the state at every prefix with local and remote records', () => {
    forEachSeed(20, (prng) => {
      const lived = new Lived();
      const sequences = new Map<string, number>();
      for (let count = 0; count < 25; count++) lived.step(prng, sequences);
      expectPrefixesToAgree(lived);
      const again = replayed(lived.journal);
      expect(again.identity).toMatchObject(identity);
      const { clock } = new Ledger({ group: 0, append: () => {}, recovered: again });
      expect(clock.next(0)).toBe(lived.ledger.clock.next(0));
    });
  });

  it('restores the state at every prefix with one abandoned and one installed snapshot', () => {
    forEachSeed(10, (prng) => {
      const lived = new Lived();
      const sequences = new Map<string, number>();
      lived.step(prng, sequences);
      lived.stage(chunksOf(stateOfOthers()));
      lived.step(prng, sequences);
      lived.staging.discard();
      lived.stage(chunksOf(stateOfOthers()));
      lived.staging.commitPartial();
      lived.settle();
      lived.step(prng, sequences);
      expectPrefixesToAgree(lived);
      expect(lived.ledger.state.covers({ origin: testNodeIdFromHexDigit('d'), sequence: 2 })).toBe(true);
    });
  });

  it('restores the state at every prefix with a merge', () => {
    forEachSeed(10, (prng) => {
      const lived = new Lived();
      const sequences = new Map<string, number>();
      for (let count = 0; count < 10; count++) lived.step(prng, sequences);
      lived.stage(chunksOf(stateOfOthers()));
      lived.staging.commitWhole({ mark: testNodeIdFromHexDigit('e'), keepsInitialMembers: true });
      lived.settle();
      lived.step(prng, sequences);

      expectPrefixesToAgree(lived);
      expect(lived.ledger.state.table.get('k9')?.value).toBe('"d2"');
    });
  });

  it('repeats the outcome of a merge that depended on a collected tombstone', () => {
    const lived = new Lived();
    lived.ledger.write(testWriteRecord('a2', { key: 'k9', stamp: 20, value: undefined }));
    lived.settle();
    const { claims, table } = lived.ledger.state;
    claims.restore(parseVersionVector('a2'));
    expect(table.collect(claims.stable)).toBe(1);

    lived.stage(chunksOf(stateOfOthers()));
    lived.staging.commitWhole({ mark: testNodeIdFromHexDigit('e'), keepsInitialMembers: true });
    lived.settle();

    expect(lived.ledger.state.table.get('k9')?.value).toBe('"d2"');
    expect(described(replayed(lived.journal).state)).toEqual(described(lived.ledger.state));
  });

  it('restores the state and the quarantine after a join of 0.8.0', () => {
    const lived = new Lived();
    lived.ledger.write(testWriteRecord('a2', { key: 'mine', stamp: 20 }));
    lived.ledger.write(testWriteRecord('a3', { key: 'old', stamp: 2 }));
    lived.settle();
    const others = stateOfOthers();
    others.table.horizon = 10;
    lived.stage(chunksOf(others));
    const becomes = {
      node: testNodeIdFromHexDigit('2'),
      start: 1,
      origin: testNodeIdFromHexDigit('f'),
      address: 'x:1',
    };
    const rejoins = { ...becomes, stamp: 99, leaves: 'o:1' };
    const later = toEncodedRecord(testWriteRecord('f3', { key: 'later', stamp: 200 }));

    const again = replayed([
      ...lived.journal,
      encodeJournalNote({ note: 'replacing-join', rejoins }),
      later.bytes,
    ]);

    expect(again.identity).toMatchObject({
      node: testNodeIdFromHexDigit('2'),
      origin: testNodeIdFromHexDigit('f'),
    });
    expect(again.quarantines.map(({ origin, writes }) => [origin, writes.map(({ key }) => key)])).toEqual([
      [testNodeIdFromHexDigit('f'), ['old']],
    ]);
    expect(again.state.table.get('mine')?.value).toBe('"a2"');
    expect(again.state.table.get('later')?.value).toBe('"f3"');
  });
});

it('restores the state from a snapshot taken during writes plus the later entries', () => {
  const lived = new Lived();
  lived.ledger.write(testWriteRecord('a2', { key: 'k1' }));
  lived.settle();
  // The snapshot ends with the accepted records that are not yet durable. The journal continues after it.
  lived.ledger.write(testWriteRecord('a3', { key: 'k2' }));
  const { delivery, state } = lived.ledger;
  const scan = new SnapshotScan(state, { tail: () => delivery.waiting() });
  const snapshot = [encodeJournalNote({ note: 'identity', ...identity }), scan.next() ?? Buffer.alloc(0)];
  lived.settle();
  lived.ledger.write(testWriteRecord('a4', { key: 'k3' }));
  lived.settle();
  const again = new JournalReplay(0);
  for (const chunk of snapshot) again.snapshotChunk(chunk);
  for (const bytes of lived.journal.slice(-1)) again.entry(bytes);
  expect(described(again.state)).toEqual(described(lived.ledger.state));
  expect(again.identity).toMatchObject(identity);
});

it('issues stamps above every accepted stamp and never below the clock', () => {
  const { ledger } = new Lived();
  ledger.receive(toEncodedRecord(testWriteRecord('b1', { stamp: 5_000_000 })));
  expect(ledger.clock.next(1)).toBe(5_000_001);
  expect(ledger.clock.next(10_000)).toBe(10_240_000);
  expect(ledger.delivery.accepted).toEqual(parseVersionVector('a1 b1'));
  expect(ledger.state.coversAll(parseRecordIdListShorthand('b1'))).toBe(false);
});

it('rejects a snapshot with local records that this replica never wrote, and keeps its state', () => {
  const lived = new Lived();
  const liar = stateOfOthers();
  for (let sequence = 1; sequence <= 7; sequence++)
    liar.apply(testWriteRecord(`a${sequence}`, { key: 'lie' }));
  lived.staging.begin();
  const stage = (): void => {
    for (const chunk of chunksOf(liar)) lived.staging.add(chunk, Number.MAX_SAFE_INTEGER);
  };
  expect(stage).toThrow('more of this replica than it ever wrote');
  lived.staging.discard();
  lived.settle();
  lived.ledger.write(testWriteRecord('a2', { key: 'k' }));
  lived.settle();
  expect(lived.ledger.state.applied).toEqual(parseVersionVector('a2'));
  expect(lived.ledger.state.table.get('lie')).toBeUndefined();
});
