import { describe, expect, it } from 'vitest';
import { parseRaftLogShorthand, votersWithIds } from '../../testing/entries.ts';
import { RaftPersistentState } from './persistent-state.ts';

const seats = votersWithIds(1, 2, 3);

function stateWith(log) {
  const state = new RaftPersistentState({ id: 1, seats, append() {}, batchBytesMax: 1_000 });
  state.replayEntries(1, parseRaftLogShorthand(log));
  return state;
}

function write(state, entries) {
  for (const entry of parseRaftLogShorthand(entries)) state.add(entry);
  state.write();
}

describe('the durable part of the log', () => {
  it('grows with each record, while later ones are pending', () => {
    const state = stateWith('1');
    write(state, '1 2');
    write(state, '3');
    expect(state.lastDurable).toEqual({ term: 1, index: 1 });

    state.durable(1);
    expect(state.lastDurable).toEqual({ term: 2, index: 3 });
  });

  it('ends before entries that were overwritten, until their replacements are durable', () => {
    const state = stateWith('1 1 1');
    state.truncate(2);
    write(state, '2 2');
    expect(state.lastDurable).toEqual({ term: 1, index: 1 });

    state.durable(1);
    expect(state.lastDurable).toEqual({ term: 2, index: 3 });
  });

  it('includes a snapshot, although records from before it are pending', () => {
    const state = stateWith('');
    write(state, '1');
    state.reset({ base: { term: 2, index: 9 }, seats });
    expect(state.lastDurable).toEqual({ term: 2, index: 9 });
  });
});
