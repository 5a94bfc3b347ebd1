import { describe, expect, it } from 'vitest';
import { decodeRaftJournalRecord, type RaftJournalRecord } from '../../records.ts';
import { formatRaftLogShorthand, parseRaftLogShorthand, votersWithIds } from '../../testing/entries.ts';
import { appendEntries } from './follower.ts';
import { RaftPersistentState } from './persistent-state.ts';

function follower(log: string) {
  const records: RaftJournalRecord[] = [];
  const append = (record: Uint8Array): void => void records.push(decodeRaftJournalRecord(record));
  const state = new RaftPersistentState({
    id: 1,
    seats: votersWithIds(1, 2),
    append,
    batchBytesMax: 1_000,
  });
  state.replayEntries(1, parseRaftLogShorthand(log));
  /** Delivers an append whose previous entry is `term/index`. */
  const take = (behind: string, text: string) => {
    const [term = 0, index = 0] = behind.split('/').map(Number);
    const previous = { term, index };
    return appendEntries(state, {
      kind: 'append',
      term: 9,
      previous,
      commit: 0,
      entries: parseRaftLogShorthand(text),
    });
  };
  return { state, records, take };
}

describe('a follower', () => {
  it('appends and persists entries when the previous entry matches', () => {
    const { state, records, take } = follower('1 1');
    expect(take('1/2', '2a 2b')).toEqual({ match: 4 });
    expect(formatRaftLogShorthand(state.log)).toBe('1 1 2a 2b');
    expect(records).toMatchObject([{ kind: 'entries', first: 3 }]);
  });

  it('rejects an append with a hint when the previous entry is missing or conflicts', () => {
    const { state, records, take } = follower('1 1 2 2');
    expect(take('3/6', '3')).toEqual({ hint: { term: 2, index: 4 } });
    expect(take('1/4', '3')).toEqual({ hint: { term: 1, index: 2 } });
    expect([formatRaftLogShorthand(state.log), records]).toEqual(['1 1 2 2', []]);
  });

  it('truncates its log from the first conflicting entry', () => {
    const { state, take } = follower('1 1 2 2 2');
    expect(take('1/1', '1 3')).toEqual({ match: 3 });
    expect(formatRaftLogShorthand(state.log)).toBe('1 1 3');
  });

  it('does not truncate on a stale append, since its entries may be acknowledged', () => {
    const { state, records, take } = follower('1 1 2 2');
    expect(take('1/1', '1')).toEqual({ match: 2 });
    expect(take('1/2', '')).toEqual({ match: 2 });
    expect([formatRaftLogShorthand(state.log), records]).toEqual(['1 1 2 2', []]);
  });

  it('skips the entries that its snapshot covers', () => {
    const { state, take } = follower('1 1 1');
    state.log.dropUntil(2);
    expect(take('0/0', '1 1 1 2')).toEqual({ match: 4 });
    expect(formatRaftLogShorthand(state.log)).toBe('1 2');
    expect(take('0/0', '1')).toEqual({ match: 1 });
  });
});
