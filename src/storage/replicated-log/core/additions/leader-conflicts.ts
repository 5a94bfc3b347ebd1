// Two conflicts between a follower's log and its leader's that Raft rules out, because it assumes that disks
// lose nothing and that there is only one log.

import type { AppendEntries } from '../../messages.ts';
import type { RaftSnapshotHeader } from '../../records.ts';
import type { Member } from '../raft/entry.ts';
import { hasEntry, type RaftFollower } from '../raft/follower.ts';
import type { InMemoryLog } from '../raft/log.ts';
import type { AdditionsContext } from './context.ts';

/** Returns false if the replica must stop, because the entries contradict one that it has applied. */
export function admitEntries(
  context: AdditionsContext,
  follower: RaftFollower,
  leader: Member,
  request: AppendEntries,
): boolean {
  const { state, peers, outbox } = context;
  dropConflictingId(context, follower, peers.logIdOf(leader.address));

  const index = findDivergence(state.log, state.everApplied, request);
  if (index !== undefined) outbox.push({ type: 'diverged', index });
  return index === undefined;
}

/** Returns false if the replica must stop, because the snapshot contradicts an entry that it has applied. */
export function admitSnapshot(
  context: AdditionsContext,
  follower: RaftFollower,
  { base, logId }: RaftSnapshotHeader,
): boolean {
  const { state, applied, outbox } = context;
  if (base.index <= state.everApplied && state.log.contradicts(base)) {
    outbox.push({ type: 'diverged', index: base.index });
    return false;
  }

  if (base.index > applied.index) dropConflictingId(context, follower, logId);
  return true;
}

/**
 * Returns the index of a committed entry that the leader contradicts. That happens if the other disks that
 * held the entry were lost. Raft would overwrite its last copy, although the state machine has applied it.
 */
export function findDivergence(
  log: InMemoryLog,
  everApplied: number,
  { previous, entries }: AppendEntries,
): number | undefined {
  const committed = Math.max(everApplied, log.base.index);
  if (previous.index <= committed && log.contradicts(previous)) return previous.index;
  if (!hasEntry(log, previous)) return undefined;

  let index = previous.index;
  for (const { term } of entries) {
    if (++index > committed) break;
    if (log.contradicts({ term, index })) return index;
  }
  return undefined;
}

/**
 * Two logs that began apart both have an entry of term 1 at index 1, which Raft would take for the same. So
 * an uncommitted id that is not the leader's is a conflict, even if the terms are equal.
 */
function dropConflictingId(
  { state }: AdditionsContext,
  follower: RaftFollower,
  leaderLogId: number | undefined,
): void {
  const index = state.identity.conflictWith(leaderLogId);
  if (index !== undefined) follower.truncate(index);
}
