import { assert } from '../../../foundation/std/index.ts';
import type { RaftMessage } from '../messages.ts';
import type { RaftPersistentState } from './persistent-state.ts';

export type AppendEntriesMessage = Extract<RaftMessage, { kind: 'append' }>;

/**
 * Makes the local log match the leader's (Raft, 5.3). Entries are accepted only after one that matches the
 * leader's, so equal terms at an index imply equal logs up to it (Log Matching). A conflicting suffix was
 * never committed, and is truncated. The response is sent once the entries are durable.
 */
export function handleAppendEntries(
  state: RaftPersistentState,
  commit: number,
  { previous, entries }: AppendEntriesMessage,
): { readonly match: number } | { readonly hint: { readonly term: number; readonly index: number } } {
  const { log } = state;
  // Entries covered by a snapshot were committed, so they are the same on all replicas.
  if (previous.index >= log.base.index && log.termAt(previous.index) !== previous.term) {
    return { hint: log.lastUpTo(previous.term, previous.index) };
  }
  let index = previous.index;
  for (const entry of entries) {
    index++;
    if (index < log.base.index || log.termAt(index) === entry.term) continue;
    // A conflict with a snapshot means that the peers started a new log without this replica. The two logs
    // must not be merged.
    assert(index > log.base.index, 'what a snapshot covers is the same in every log');
    if (index <= log.lastIndex) {
      assert(index > commit, 'nothing that is committed is cut off');
      state.truncate(index);
    }
    state.add(entry);
  }
  state.write();
  return { match: index };
}
