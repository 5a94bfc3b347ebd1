import { describe, expect, it } from 'vitest';
import { decodeRecord, type LogRecord } from '../records.ts';
import { entries, seats, wordsOf } from '../testing/entries.ts';
import { takeAppend } from './follower.ts';
import { PersistentState } from './persistent-state.ts';

function follower(log: string) {
  const records: LogRecord[] = [];
  const append = (record: Uint8Array): void => void records.push(decodeRecord(record));
  const state = new PersistentState({ id: 1, seats: seats(1, 2), append, batchBytesMax: 1_000 });
  state.replayEntries(1, entries(log));
  /** What is behind `term/index` at the leader. */
  const take = (behind: string, text: string, commit = 0) => {
    const [term = 0, index = 0] = behind.split('/').map(Number);
    const previous = { term, index };
    return takeAppend(state, commit, {
      ...{ kind: 'append', term: 9, previous, commit, entries: entries(text) },
    });
  };
  return { state, records, take };
}

describe('a follower', () => {
  it('takes entries behind one that is the same as the leader’s, and writes them', () => {
    const { state, records, take } = follower('1 1');
    expect(take('1/2', '2a 2b')).toEqual({ match: 4 });
    expect(wordsOf(state.log)).toBe('1 1 2a 2b');
    expect(records).toMatchObject([{ kind: 'entries', first: 3 }]);
  });

  it('takes nothing behind what it lacks or has otherwise, and says where they may agree', () => {
    const { state, records, take } = follower('1 1 2 2');
    expect(take('3/6', '3')).toEqual({ hint: { term: 2, index: 4 } });
    expect(take('1/4', '3')).toEqual({ hint: { term: 1, index: 2 } });
    expect([wordsOf(state.log), records]).toEqual(['1 1 2 2', []]);
  });

  it('cuts off what differs from the leader’s log, and all behind it', () => {
    const { state, take } = follower('1 1 2 2 2');
    expect(take('1/1', '1 3')).toEqual({ match: 3 });
    expect(wordsOf(state.log)).toBe('1 1 3');
  });

  it('cuts off nothing for a message that comes late: what it has may be acknowledged', () => {
    const { state, records, take } = follower('1 1 2 2');
    expect(take('1/1', '1')).toEqual({ match: 2 });
    expect(take('1/2', '')).toEqual({ match: 2 });
    expect([wordsOf(state.log), records]).toEqual(['1 1 2 2', []]);
  });

  it('passes over what its snapshot covers', () => {
    const { state, take } = follower('1 1 1');
    state.log.dropUntil(2);
    expect(take('0/0', '1 1 1 2')).toEqual({ match: 4 });
    expect(wordsOf(state.log)).toBe('1 2');
    expect(take('0/0', '1')).toEqual({ match: 1 });
  });

  it('does not go on with the log of others that began anew without it', () => {
    const { state, take } = follower('1 4 4');
    state.log.dropUntil(2);
    expect(() => take('0/0', '1 1 1 1')).toThrow('what a snapshot covers is the same in every log');
  });

  it('never cuts off what has taken effect: that would be a bug elsewhere', () => {
    const { take } = follower('1 1 2');
    expect(() => take('1/1', '3', 2)).toThrow('nothing that is committed is cut off');
  });
});
