import { describe, expect, it } from 'vitest';
import { MalformedBytes } from '../../../../foundation/std/index.ts';
import { forEachSeed } from '../../../../foundation/std/testing/index.ts';
import { decodeRaftJournalRecord, type RaftJournalRecord } from '../../records.ts';
import {
  formatRaftEntryShorthand,
  formatRaftLogShorthand,
  parseRaftEntryShorthand,
  parseRaftLogShorthand,
  votersWithIds,
} from '../../testing/entries.ts';
import { membershipRaftEntry } from '../../wire.ts';
import { StoredState } from './stored-state.ts';

/** Returns a new state and the records that it appends to its journal. */
function fresh(batchBytesMax = 1_000): { state: StoredState; records: RaftJournalRecord[] } {
  const records: RaftJournalRecord[] = [];
  const append = (record: Uint8Array): void => void records.push(decodeRaftJournalRecord(record));
  const state = new StoredState({ id: 1, seats: votersWithIds(1, 2, 3), append, batchBytesMax });
  return { state, records };
}

function replayed(records: readonly RaftJournalRecord[]): StoredState {
  const { state } = fresh();
  for (const record of records) state.replay(record);
  return state;
}

function add(state: StoredState, text: string): void {
  for (const each of parseRaftLogShorthand(text)) state.add(each);
}

function shown(record: RaftJournalRecord | undefined): string {
  if (record?.kind !== 'entries') return record?.kind ?? 'none';
  return `${record.first}: ${record.entries.map(formatRaftEntryShorthand).join(' ')}`;
}

describe('the stored state', () => {
  it('the state is restored exactly by replaying its journal', () => {
    forEachSeed(100, (prng) => {
      const { state, records } = fresh(1 + prng.below(50));
      state.begin();
      for (let step = 0; step < 60; step++) {
        const die = prng.below(8);
        const { last, base } = state.log;
        if (die === 0) state.vote({ term: state.term + 1, vote: prng.below(3) || 'nobody' });
        else if (die === 1 && last.index > base.index) {
          state.truncate(base.index + 1 + prng.below(last.index - base.index));
          // Truncated entries leave the disk only when a leader's entries overwrite them.
          state.add(parseRaftEntryShorthand(`${last.term + 1}`));
        } else if (die === 2)
          state.add(membershipRaftEntry(last.term, votersWithIds(1, prng.below(9) + 2)));
        else if (die === 3) state.marks.hear(2 + prng.below(2), prng.below(100));
        else add(state, `${last.term}c${step}`);
        if (prng.chance(0.5)) state.write();
      }
      state.write();
      state.writeMarks();
      state.durable(records.length);
      const again = replayed(records);
      expect(formatRaftLogShorthand(again.log)).toBe(formatRaftLogShorthand(state.log));
      expect([again.ballot, again.owner, again.mark]).toEqual([state.ballot, 1, state.mark]);
      expect(again.membership.seats).toEqual(state.membership.seats);
      expect(again.marks.all()).toEqual(state.marks.all());
      expect(again.hasUnwritten).toBe(false);
    });
  });

  it('splits entries into records at the batch size limit', () => {
    const { state, records } = fresh(2 * parseRaftEntryShorthand('1a').encoded.byteLength);
    add(state, '1a 1b 1c');
    expect(records).toEqual([]);
    expect(state.hasUnwritten).toBe(true);
    state.write();
    expect(records.map(shown)).toEqual(['1: 1a 1b', '3: 1c']);
    state.write();
    expect(records.length).toBe(2);
  });

  it('overwrites truncated entries in the journal', () => {
    const { state, records } = fresh();
    add(state, '1a 1b 1c');
    state.write();
    state.truncate(2);
    add(state, '2d');
    state.write();
    expect(shown(records.at(-1))).toBe('2: 2d');
    expect(formatRaftLogShorthand(replayed(records).log)).toBe('1a 2d');
  });

  it('runs whenDurable callbacks in append order as records become durable', () => {
    const { state } = fresh();
    const told: string[] = [];
    state.whenDurable(() => told.push('nothing to wait for'));
    state.vote({ term: 1, vote: 2 });
    state.whenDurable(() => told.push('vote'));
    add(state, '1a');
    state.write();
    state.whenDurable(() => told.push('entry'));
    expect([told, state.mark]).toEqual([['nothing to wait for'], 0]);
    state.durable(1);
    expect([told.slice(1), state.mark, state.isAllDurable]).toEqual([['vote'], 1, false]);
    state.durable(1);
    expect([told.slice(2), state.mark, state.isAllDurable]).toEqual([['entry'], 2, true]);
  });

  it('counts only vote and entry records in its promise count', () => {
    const { state, records } = fresh();
    state.begin();
    state.begin();
    state.marks.hear(2, 7);
    state.writeMarks();
    state.durable(records.length);
    expect([records.map(shown), state.mark]).toEqual([['owner', 'marks'], 0]);
  });

  it('resumes its count of durable state changes from the highest value that peers report', () => {
    const { state, records } = fresh();
    state.countFrom(9);
    state.countFrom(4);
    state.vote({ term: 1, vote: 2 });
    state.durable(records.length);
    expect([state.mark, replayed(records).mark, records.length]).toEqual([10, 10, 2]);
  });

  it('the state is blank until the first vote or entry', () => {
    const { state } = fresh();
    state.begin();
    expect(state.isBlank).toBe(true);
    add(state, '1');
    expect(state.isBlank).toBe(false);
    const other = fresh().state;
    other.vote({ term: 1, vote: undefined });
    expect(other.isBlank).toBe(false);
  });
});

describe('a snapshot of the persistent state', () => {
  it('a snapshot describes the state at an index and counts promises that are not yet durable', () => {
    const { state } = fresh();
    add(state, '1 1x');
    state.add(membershipRaftEntry(1, votersWithIds(1, 2)));
    state.vote({ term: 2, vote: 3 });
    state.write();
    state.marks.hear(2, 5);
    expect(state.head(2)).toEqual({
      id: 1,
      ballot: { term: 2, vote: 3 },
      mark: 2,
      marks: new Map([[2, 5]]),
      base: { term: 1, index: 2 },
      seats: votersWithIds(1, 2, 3),
    });
    expect(state.head(3).seats).toEqual(votersWithIds(1, 2));
  });

  it('a snapshot makes replay skip the records that it covers', () => {
    const { state, records } = fresh();
    add(state, '1a 1b 1c');
    state.write();
    const again = replayed([]);
    again.replayHead(state.head(2));
    for (const record of records) again.replay(record);
    expect([again.log.base, formatRaftLogShorthand(again.log)]).toEqual([{ term: 1, index: 2 }, '1c']);
  });

  it('a snapshot rejects a gap before the replayed entries', () => {
    const state = replayed([]);
    expect(() => state.replayEntries(2, parseRaftLogShorthand('1b'))).toThrow(MalformedBytes);
  });

  it('a snapshot from another replica replaces the log and the members but not the ballot', () => {
    const { state, records } = fresh();
    state.vote({ term: 3, vote: 2 });
    add(state, '1a 1b');
    state.reset({ base: { term: 2, index: 9 }, seats: votersWithIds(4, 5) });
    expect([state.log.last, state.membership.seats]).toEqual([{ term: 2, index: 9 }, votersWithIds(4, 5)]);
    expect([state.ballot, state.hasUnwritten]).toEqual([{ term: 3, vote: 2 }, false]);
    add(state, '3c');
    state.write();
    expect(shown(records.at(-1))).toBe('10: 3c');
  });

  /**
   * A full disk delays records while a snapshot frees space for them. They follow the snapshot in the journal
   * although they describe an earlier state.
   */
  it('a snapshot tolerates older records that a full disk delayed until after it', () => {
    const { state, records } = fresh(1);
    add(state, '1 2a');
    state.write();
    const waiting = records.length;
    add(state, '2b 2c');
    state.write();
    state.truncate(3);
    add(state, '3d');
    state.write();
    const again = replayed([]);
    again.replayHead(state.head(3));
    for (const record of records.slice(waiting)) again.replay(record);
    expect(formatRaftLogShorthand(again.log)).toBe(
      formatRaftLogShorthand(state.log).split(' ').slice(3).join(' '),
    );
    expect(again.log.last).toEqual(state.log.last);
  });
});
