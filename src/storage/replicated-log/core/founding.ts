import { identityRaftEntry, membershipRaftEntry, noOpRaftEntry } from '../wire.ts';
import type { LogEntry, Member } from './entry.ts';
import type { PeerIdentities } from './identity.ts';
import type { ReplicaEffectBuffer } from './outbox.ts';
import type { RaftPersistentState } from './persistent-state.ts';

/** What a leader needs to store the members and the id of a log that lacks them. */
export interface FoundingOptions {
  readonly state: RaftPersistentState;
  readonly outbox: ReplicaEffectBuffer;
  readonly peers: PeerIdentities;
  readonly newLogId: () => number;
}

/** Returns a leader's first entry. It is empty, unless the log lacks its id or its members. */
export function firstEntryOfTerm(options: FoundingOptions): LogEntry {
  const { id, term, membership } = options.state;
  // The id's entry repeats the members, and would hide that this leader's removal is uncommitted.
  const identityEntry = membership.isVoter(id) ? dueIdentityEntry(options) : undefined;
  if (identityEntry !== undefined) return identityEntry;

  return membership.isStored ? noOpRaftEntry(term) : membershipRaftEntry(term, membership.seats);
}

/**
 * Returns the entry that proposes an id, if the log has none and every member can read it. A new log does not
 * wait for a member that is down.
 */
export function dueIdentityEntry({
  state,
  outbox,
  peers,
  newLogId,
}: FoundingOptions): LogEntry | undefined {
  if (state.identity.logId !== undefined) return undefined;

  const isNewLog = state.log.lastIndex === 0;
  const canRead = ({ id, address }: Member): boolean => {
    if (id === state.id) return true;
    return outbox.linked.has(address) ? peers.supportsIds(address) : isNewLog;
  };

  const { seats } = state.membership;
  return seats.every(canRead) ? identityRaftEntry(state.term, seats, newLogId()) : undefined;
}
