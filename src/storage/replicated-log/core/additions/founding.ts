// A leader stores the members and the id of a log that lacks them. Without stored members, a changed list
// could give a replica another majority. `identity.ts` says what the id is for.

import { identityRaftEntry, membershipRaftEntry, noOpRaftEntry } from '../../wire.ts';
import type { LogEntry, Member } from '../raft/entry.ts';
import type { AdditionsContext } from './context.ts';

/** Returns a leader's first entry if it proposes no id: Raft's no-op, unless the log lacks its members. */
export function noOpOrMembersEntry({ state }: AdditionsContext): LogEntry {
  const { term, membership } = state;
  return membership.isStored ? noOpRaftEntry(term) : membershipRaftEntry(term, membership.seats);
}

/**
 * Returns the entry that proposes an id, if the log has none and every member can read it. A new log does not
 * wait for a member that is down. The entry repeats the members.
 */
export function dueIdentityEntry({
  state,
  outbox,
  peers,
  newLogId,
}: AdditionsContext): LogEntry | undefined {
  if (state.identity.logId !== undefined) return undefined;

  const isNewLog = state.log.lastIndex === 0;
  const canRead = ({ id, address }: Member): boolean => {
    if (id === state.id) return true;
    return outbox.linked.has(address) ? peers.supportsIds(address) : isNewLog;
  };

  const { seats } = state.membership;
  return seats.every(canRead) ? identityRaftEntry(state.term, seats, newLogId()) : undefined;
}
