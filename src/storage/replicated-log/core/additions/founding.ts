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
  const version = dueVersionOf(context);
  return version === undefined
    ? identityRaftEntry(term, membership.seats, newLogId())
    : versionRaftEntry(term, membership.seats, version, newLogId());
}

/** Returns the entry that raises the version, if it is due. Call it once the members are committed. */
export function dueVersionEntry(context: AdditionsContext): LogEntry | undefined {
  const version = dueVersionOf(context);
  if (version === undefined) return undefined;

  const { term, membership } = context.state;
  return versionRaftEntry(term, membership.seats, version, undefined);
}

/** Returns the latest version that every member knows, a learner too, if the log has an earlier one. */
function dueVersionOf({ state, applied, peers }: AdditionsContext): number | undefined {
  if (applied.version >= latestLogVersion) return undefined;

  const others = state.membership.seats.filter(({ id }) => id !== state.id);
  const version = Math.min(
    latestLogVersion,
    ...others.map(({ address }) => peers.latestVersionOf(address)),
  );
  return version > applied.version ? version : undefined;
}
