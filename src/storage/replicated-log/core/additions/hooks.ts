import type { LogEntry } from '../raft/entry.ts';
import type { RaftFollower } from '../raft/follower.ts';
import type { RaftHooks } from '../raft/hooks.ts';
import type { AdditionsContext } from './context.ts';
import { dueIdentityEntry, dueVersionEntry, noOpOrMembersEntry } from './founding.ts';
import { admitEntries, admitSnapshot } from './leader-conflicts.ts';
import type { NonVoterRules } from './non-voter.ts';
import { PreferredLeaderPolicy } from './preferred-leader.ts';
import type { RecoveryProcedure } from './recovery-procedure.ts';

export interface HookedAdditions {
  readonly nonVoter: NonVoterRules;
  readonly recovery: RecoveryProcedure;
  /** A function, because the server is created after its hooks. */
  readonly follower: () => RaftFollower;
}

/** Connects the additions to the places that `../raft/hooks.ts` describes. */
export function createRaftHooks(
  context: AdditionsContext,
  { nonVoter, recovery, follower }: HookedAdditions,
): RaftHooks {
  const { state, applied, timer, disk } = context;
  const identityEntry = (): LogEntry | undefined =>
    nonVoter.mayAppend() ? dueIdentityEntry(context) : undefined;

  return {
    mayStand: () => nonVoter.mayStand() && recovery.mayVoteFor(state.log.last) && !disk.isStuck,
    mayLead: (majority) => nonVoter.mayLead(majority),
    mayVoteFor: (last) => recovery.mayVoteFor(last),

    onLeaderContact() {
      nonVoter.onLeaderContact();
      timer.forgetElections();
    },
    admitsEntries: (leader, request) => admitEntries(context, follower(), leader, request),
    admitsSnapshot: (head) => admitSnapshot(context, follower(), head),

    firstEntry: () => identityEntry() ?? noOpOrMembersEntry(context),
    dueEntry() {
      // These entries repeat the members, so they wait until no change of them is in progress.
      const areMembersCommitted = applied.index >= state.membership.index;
      if (!areMembersCommitted || !nonVoter.mayAppend()) return undefined;
      return dueIdentityEntry(context) ?? dueVersionEntry(context);
    },
    mayAppend: () => nonVoter.mayAppend(),
    mayCommit: () => nonVoter.mayCommit(),
    newTransferPolicy: () => new PreferredLeaderPolicy(context),
  };
}
