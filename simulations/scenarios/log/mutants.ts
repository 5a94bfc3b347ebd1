import type { openReplicatedLog } from 'holdfast/replicated-log';
import { loadMutant, type SourceMutant } from '../../load-mutant.ts';
import type { LogStory } from './plan.ts';

/** The scenario's checks, each identified by its failure message. */
export const raftCheckFailureTexts = {
  'election safety': 'Election safety',
  'state machine safety': 'State machine safety',
  'leader completeness': 'Leader completeness',
  'exactly once': 'was added twice',
  linearizability: 'Not linearizable',
  'finished procedures': 'the operator has not finished',
  /** Any check may find the bug, because a lost log entry has several symptoms. */
  any: '',
} as const;

/**
 * A bug planted in the source of the replicated log, and the check that has to find it.
 *
 * Runs of this size rarely trigger the following bugs, so tests beside the source cover them:
 * - sending a vote or an acknowledgement before it is durable, or after its term (`outbox.test.ts`), since
 *   recovery detects a disk that then lacks it;
 * - counting the leader's own entries too early, and serving unconfirmed reads (`leader.test.ts`);
 * - accepting entries after a snapshot that is not durable yet (`server.test.ts`);
 * - keeping a follower's match index after it reconnects (`progress.test.ts`).
 */
export interface ReplicatedLogMutant extends SourceMutant {
  readonly foundBy: keyof typeof raftCheckFailureTexts;
  /** The bug shows only under rapid leader changes; see `shortLivedLeaderParameters`. */
  readonly needsShortLivedLeaders?: boolean;
  /** The bug shows only in this story. */
  readonly story?: LogStory;
}

const replicatedLog = {
  folder: 'storage/replicated-log',
  entry: 'driver/open.ts',
} as const;

export function loadMutatedReplicatedLog(mutant: ReplicatedLogMutant): typeof openReplicatedLog {
  return (loadMutant(replicatedLog, mutant) as { openReplicatedLog: typeof openReplicatedLog })
    .openReplicatedLog;
}

export const replicatedLogMutants: readonly ReplicatedLogMutant[] = [
  {
    name: 'vote-after-wiped-disk',
    bug: 'a replica whose disk was wiped or put back votes as if it had never voted',
    foundBy: 'any',
    file: 'core/additions/recovery.ts',
    from: 'this.#abstain(responses);',
    to: "if (responses.length >= 0) return 'done';",
  },
  {
    name: 'count-replayed-short',
    bug: 'a replica that has recovered takes its intact disk for an old copy at every later start',
    foundBy: 'any',
    file: 'core/additions/recovery.ts',
    from: 'this.#isOver = true;',
    to: 'this.#isOver = true; this.#abstain(responses);',
  },
  {
    name: 'old-term-committed',
    bug: 'an entry of an earlier term is committed because a majority has it (Raft, figure 8)',
    foundBy: 'any',
    needsShortLivedLeaders: true,
    file: 'core/raft/replication.ts',
    from: 'return isOfCurrentTerm ? majorityIndex : 0;',
    to: 'return majorityIndex;',
  },
  {
    name: 'stale-log-elected',
    bug: 'votes are given whatever log the candidate has',
    foundBy: 'any',
    file: 'core/raft/election.ts',
    from: 'compareLogPositions(last, state.log.last) >= 0 &&',
    to: '',
  },
  {
    name: 'two-votes',
    bug: 'a replica votes for every candidate of a term',
    foundBy: 'any',
    file: 'core/raft/election.ts',
    from: 'votedFor === undefined || votedFor === candidate.id;',
    to: 'true;',
  },
  {
    name: 'unverified-committed',
    bug: 'a heartbeat commits what a follower has, whether it is the leader’s or not',
    foundBy: 'state machine safety',
    file: 'core/raft/follower.ts',
    from: 'Math.min(leaderCommit, this.#verifiedIndex)',
    to: 'Math.min(leaderCommit, state.log.lastIndex)',
  },
  {
    name: 'requests-forgotten',
    bug: 'a command that is proposed again takes effect again',
    foundBy: 'exactly once',
    file: 'core/raft/applied-state.ts',
    from: "if (request !== '') this.#requests.keep(request, index, result);",
    to: '',
  },
  {
    name: 'requests-not-in-snapshots',
    bug: 'a snapshot does not say which requests have taken effect',
    foundBy: 'exactly once',
    file: 'core/raft/applied-state.ts',
    from: 'this.#requests.restore(chunks.requests);',
    to: 'this.#requests.restore([]);',
  },
  {
    name: 'read-before-first-commit',
    bug: 'a new leader serves reads before it knows what is committed',
    foundBy: 'linearizability',
    file: 'core/raft/reads.ts',
    from: ' || !this.#replication.hasCommittedInTerm',
    to: '',
  },
  {
    name: 'new-log-without-all',
    bug: 'a majority of empty disks starts a new log, while a silent replica has one',
    foundBy: 'any',
    story: 'wiped-majority',
    file: 'core/additions/recovery.ts',
    from: "if (this.#condition === 'blank' || nowMs < this.#enoughAtMs) return false;",
    to: "if (nowMs < this.#enoughAtMs) return false; if (this.#condition === 'blank') return true;",
  },
  {
    name: 'begun-beside-data',
    bug: 'replicas with other ids begin a new log beside their own data',
    foundBy: 'any',
    story: 'renumbered',
    file: 'core/additions/recovery.ts',
    from: 'this.#neighbour = neighbour;',
    to: '',
  },
  {
    name: 'keys-dropped-with-results',
    bug: 'large results push out keys, so that a repeat takes effect again',
    foundBy: 'exactly once',
    story: 'large-results',
    file: 'core/raft/latest-requests.ts',
    from: 'if (!this.keepsKeys) ',
    to: '',
  },
  {
    name: 'floor-ignored',
    bug: 'a replica that has forgotten entries helps to elect one that never had them',
    foundBy: 'any',
    file: 'core/additions/recovery-procedure.ts',
    from: 'return floor === undefined || compareLogPositions(last, floor) >= 0;',
    to: 'return true;',
  },
  {
    name: 'old-members-believed',
    bug: 'a replica that has copied only the beginning of the log asks only the members of that time',
    foundBy: 'any',
    file: 'core/additions/witnesses.ts',
    from: 'const areCurrent = !hasLostData ||',
    to: 'const areCurrent = voters.length > 0 ||',
    besides: [
      {
        file: 'core/additions/witnesses.ts',
        from: 'if (target !== undefined) reports.push(target);',
        to: '',
      },
    ],
  },
  {
    name: 'any-address-counts',
    bug: 'a replica that has moved and its old machine both vote',
    foundBy: 'any',
    file: 'core/additions/peer-addresses.ts',
    from: 'return isAdmitted;',
    to: 'return true;',
  },
  {
    name: 'ready-without-copy',
    bug: 'a replica with an empty disk is ready, so a rollout replaces the next disk',
    foundBy: 'any',
    file: 'core/replica.ts',
    from: 'return hasCopy && this.isMember',
    to: 'return this.isMember',
  },
  {
    name: 'recovery-awaits-idle-disk',
    bug: 'a replacement is ready only once its disk is idle, which it never is under steady writes',
    foundBy: 'finished procedures',
    file: 'core/additions/recovery.ts',
    from: '!this.#state.isBallotDurable',
    to: '!this.#state.isAllDurable',
  },
];
