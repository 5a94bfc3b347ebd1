// A leader stores the members and the id of a log that lacks them. Without stored members, a changed list
// could give a replica another majority. `identity.ts` says what the id is for. The leader
// also raises the log's version (`version.ts`). Each of these entries repeats the members.

import { latestLogVersion } from '../../version.ts';
import { identityRaftEntry, membershipRaftEntry, noOpRaftEntry, versionRaftEntry } from '../../wire.ts';
import type { LogEntry } from '../raft/entry.ts';
import type { AdditionsContext } from './context.ts';

/** Returns a leader's first entry if it proposes no id: Raft's no-op, unless the log lacks its members. */
export function noOpOrMembersEntry({ state }: AdditionsContext): LogEntry {
  const { term, membership } = state;
  return membership.isStored ? noOpRaftEntry(term) : membershipRaftEntry(term, membership.seats);
}

/** Returns the entry that proposes an id, if the log has none. It raises the version too, if it can. */
export function dueIdentityEntry(context: AdditionsContext): LogEntry | undefined {
  const { state, newLogId } = context;
  if (state.identity.logId !== undefined) return undefined;

  const { term, membership } = state;
  return mayRaiseVersion(context)
    ? versionRaftEntry(term, membership.seats, latestLogVersion, newLogId())
    : identityRaftEntry(term, membership.seats, newLogId());
}

/** Returns the entry that raises the version, if it is due. Call it once the members are committed. */
export function dueVersionEntry(context: AdditionsContext): LogEntry | undefined {
  if (!mayRaiseVersion(context)) return undefined;

  const { term, membership } = context.state;
  return versionRaftEntry(term, membership.seats, latestLogVersion, undefined);
}

/** Every member must be able to read the entry, a learner too. */
function mayRaiseVersion({ state, applied, peers }: AdditionsContext): boolean {
  if (applied.version >= latestLogVersion) return false;

  return state.membership.seats.every(
    ({ id, address }) => id === state.id || peers.knowsVersion(address, latestLogVersion),
  );
}
