import type { DiskHealth } from '../../../journal/index.ts';
import type { LogBuffers } from '../../limits.ts';
import type { AppendEntries, RequestVote } from '../../messages.ts';
import type { RaftSnapshotHeader } from '../../records.ts';
import type { AppliedStateMachine } from './applied-state.ts';
import type { LogEntry, LogPosition, Member, Seat } from './entry.ts';
import type { RaftOutbox } from './outbox.ts';
import type { RaftPersistentState } from './persistent-state.ts';
import type { FollowerProgress } from './progress.ts';

/** What the roles of one server share. */
export interface RaftContext {
  readonly state: RaftPersistentState;
  readonly applied: AppliedStateMachine;
  readonly outbox: RaftOutbox;
  readonly buffers: LogBuffers;
  readonly disk: DiskHealth;
  readonly timer: ElectionTimer;
  readonly hooks: RaftHooks;
}

/**
 * The places where Holdfast's additions can overrule Raft. Each says what Raft alone would answer, so on a
 * first reading of this folder, assume that answer. `../additions/hooks.ts` has the real ones.
 */
export interface RaftHooks {
  /** Whether this server may become a candidate. Raft: if it is a voter. */
  mayStand(): boolean;
  /** Whether a candidate with a majority of the votes becomes the leader now. Raft: yes. */
  mayLead(majority: Majority): boolean;
  /** Whether a candidate whose log ends at `last`, and is up to date, may get the vote. Raft: yes. */
  mayVoteFor(last: LogPosition): boolean;

  /** Called for each message of the current leader. Raft: does nothing. */
  onLeaderContact(): void;
  /** Whether a follower handles these entries of the current leader. Raft: yes. */
  admitsEntries(leader: Member, request: AppendEntries): boolean;
  /** Whether a follower handles this snapshot of the current leader. Raft: yes. */
  admitsSnapshot(head: RaftSnapshotHeader): boolean;

  /** A new leader's first entry. Raft: a no-op (section 8). */
  firstEntry(): LogEntry;
  /** An entry that the leader appends now, although no client has asked for it. Raft: none. */
  dueEntry(): LogEntry | undefined;
  /** Whether the leader may append more entries after its first. Raft: yes. */
  mayAppend(): boolean;
  /** Whether the leader commits what a majority has stored. Raft: yes. */
  mayCommit(): boolean;
  /** Called once in each term as leader. The thesis leaves open when to transfer leadership, and to whom. */
  newTransferPolicy(): TransferPolicy;
}

/** The votes that have won an election. */
export interface Majority {
  readonly request: RequestVote;
  readonly votes: ReadonlySet<number>;
  /** The server whose vote has just been counted. */
  readonly latestVoter: number;
}

/** The election timeout. The paper draws it at random from a fixed interval (5.2). */
export interface ElectionTimer {
  /** The time at which the timeout elapses. */
  readonly atMs: number;
  reset(nowMs: number): void;
  /** Called when this server becomes the leader. */
  stop(): void;
  /** Called when this server begins an election, so that the timeout can grow if elections keep failing. */
  countElection(): void;
  /** Called when a candidate's own vote is durable after `flushMs`, so that slow disks get more time. */
  allowForFlushes(nowMs: number, flushMs: number, isHandover: boolean): void;
}

/** Chooses the target of a leadership transfer. */
export interface TransferPolicy {
  /** The time at which `chooseSuccessor` should be called. */
  readonly wakeAtMs: number;
  chooseSuccessor(progressOf: (id: number) => FollowerProgress | undefined): Seat | undefined;
  onFailure(successor: Seat): void;
}
