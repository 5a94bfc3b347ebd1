import type { RaftMessage } from '../messages.ts';
import type { LogPosition } from './entry.ts';
import type { RaftPersistentState } from './persistent-state.ts';

export type AppendEntriesMessage = Extract<RaftMessage, { kind: 'append' }>;

type AppendOutcome =
  | { readonly match: number }
  | { readonly hint: LogPosition }
  /** The leader contradicts the committed entry at this index, so other disks have lost it. */
  | { readonly divergedAt: number };

/**
 * Makes the local log match the leader's (Raft, 5.3). Entries are accepted only after one that matches the
 * leader's, so equal terms at an index imply equal logs up to it (Log Matching). A conflicting suffix was
 * never committed, and is truncated. The response is sent once the entries are durable.
 */
export function handleAppendEntries(
  state: RaftPersistentState,
  commit: number,
  { previous, entries }: AppendEntriesMessage,
): AppendOutcome {
  const { log } = state;
  const committed = Math.max(commit, log.base.index);
  if (previous.index <= committed && log.contradicts(previous)) return { divergedAt: previous.index };

  // Entries covered by a snapshot were committed, so they are the same on all replicas.
  if (previous.index >= log.base.index && log.termAt(previous.index) !== previous.term) {
    return { hint: log.lastUpTo(previous.term, previous.index) };
  }
  let index = previous.index;
  for (const entry of entries) {
    index++;
    if (index <= committed && log.contradicts({ term: entry.term, index })) return { divergedAt: index };
    if (index < log.base.index || log.termAt(index) === entry.term) continue;

    if (index <= log.lastIndex) state.truncate(index);
    state.add(entry);
  }
  state.write();
  return { match: index };
}
