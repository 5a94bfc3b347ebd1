import type { RaftSnapshotHeader } from '../records.ts';
import type { SnapshotStateChunks } from './applied-state.ts';
import type { Member } from './entry.ts';
import type { DiskIntegrityState } from './recovery.ts';
import type { RecoveryTarget } from './witnesses.ts';

/** An opaque token for a request. The replica returns it with the response. */
export type RequestCorrelationHandle = unknown;

export type RaftProposal = {
  readonly requester: RequestCorrelationHandle;
  readonly command: Uint8Array;
  /** The idempotency key, or the empty string for a command that is never retried. */
  readonly request: string;
};

/** A complete snapshot received from another replica. */
export interface ReceivedSnapshot {
  /** The leader's term. */
  readonly term: number;
  readonly head: RaftSnapshotHeader;
  readonly chunks: SnapshotStateChunks;
}

export type ReplicaEvent = { readonly nowMs: number } & (
  | {
      readonly type: 'start';
      readonly condition: DiskIntegrityState;
      readonly target?: RecoveryTarget | undefined;
    }
  /** The time given by `wakeAtMs` has come. */
  | { readonly type: 'wake' }
  /** The end of an event-loop turn in which a command was proposed. */
  | { readonly type: 'flush' }
  | { readonly type: 'link-up'; readonly address: string }
  | { readonly type: 'link-down'; readonly address: string }
  | {
      readonly type: 'message';
      readonly from: string;
      readonly kind: number;
      /** The log takes ownership of these bytes: the caller must not use them again. */
      readonly payload: Uint8Array;
    }
  /** This process was paused for `pausedMs`. */
  | { readonly type: 'paused'; readonly pausedMs: number }
  /** The next `records` appended records have become durable. */
  | { readonly type: 'durable'; readonly records: number }
  | { readonly type: 'disk'; readonly refusing: 'full' | 'busy' | undefined }
  | { readonly type: 'propose'; readonly proposal: RaftProposal }
  | { readonly type: 'read'; readonly requester: RequestCorrelationHandle }
  | { readonly type: 'change'; readonly requester: RequestCorrelationHandle; readonly change: Change }
  /** A snapshot to a follower has been sent, or broke off. */
  | { readonly type: 'snapshot-sent'; readonly to: string }
  | { readonly type: 'snapshot-received'; readonly from: string; readonly received: ReceivedSnapshot }
  /** The received snapshot is on the local disk. */
  | { readonly type: 'snapshot-saved' }
  /** The recovery marker, which records that this disk has lost votes or entries, is durable. */
  | { readonly type: 'doubt-noted' }
  /** The removal of the recovery marker is durable. */
  | { readonly type: 'doubt-cleared' }
  /** A snapshot in the local journal includes all entries up to `index`. */
  | { readonly type: 'shortened'; readonly index: number }
);

/** A membership change. Only one is in progress at a time. */
export type Change =
  | { readonly kind: 'add'; readonly id: number; readonly address: string }
  | { readonly kind: 'remove'; readonly id: number };

export type ProposalResult =
  | { readonly kind: 'applied'; readonly index: number; readonly result: Uint8Array }
  | { readonly kind: 'not-leader'; readonly leader: Member | undefined }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'refused'; readonly why: 'busy' | 'full' };

export type ReadResult = 'ready' | 'not-leader' | 'busy';

export type ChangeResult =
  | { readonly kind: 'changed' }
  | { readonly kind: 'not-leader'; readonly leader: Member | undefined }
  /** Leadership was lost during the change. Check the members to learn the outcome. */
  | { readonly kind: 'unknown' }
  /** The change was refused. `why` is a sentence for the operator. */
  | { readonly kind: 'refused'; readonly why: string };

export type ReplicaEffect =
  | { readonly type: 'append'; readonly record: Uint8Array }
  | { readonly type: 'send'; readonly to: string; readonly kind: number; readonly payload: Uint8Array }
  | { readonly type: 'send-snapshot'; readonly to: string; readonly term: number }
  /**
   * Asks the driver to write the current state to a journal snapshot. The driver confirms with
   * `snapshot-saved`.
   */
  | { readonly type: 'save-snapshot' }
  /**
   * Asks the driver to write the recovery marker, a file that records that this disk has lost votes or
   * entries, and what it must reach once that is known. The driver confirms with `doubt-noted`.
   */
  | { readonly type: 'note-doubt'; readonly target?: RecoveryTarget | undefined }
  /**
   * The leader contradicts the applied entry at `index`. The driver must stop the replica, and keep its
   * journal in a side folder.
   */
  | { readonly type: 'diverged'; readonly index: number }
  /** Recovery is complete, so the driver removes the recovery marker, and confirms with `doubt-cleared`. */
  | { readonly type: 'clear-doubt' }
  | {
      readonly type: 'answer';
      readonly requester: RequestCorrelationHandle;
      readonly answer: ProposalResult;
    }
  | {
      readonly type: 'read-answer';
      readonly requester: RequestCorrelationHandle;
      readonly answer: ReadResult;
    }
  | {
      readonly type: 'change-answer';
      readonly requester: RequestCorrelationHandle;
      readonly answer: ChangeResult;
    }
  /** The role, term, leader, membership or readiness has changed. */
  | { readonly type: 'status' }
  | { readonly type: 'report'; readonly report: Report };

/** The reason for starting an election. */
export type ElectionCause = 'timeout' | 'link-lost' | 'handover';

/** @internal */
export type Report =
  | { readonly type: 'election'; readonly term: number; readonly cause: ElectionCause }
  | { readonly type: 'leader'; readonly term: number; readonly id: number }
  | { readonly type: 'stepped-down'; readonly term: number; readonly why: string }
  /**
   * The disk may have lost votes or entries. The replica neither votes nor responds until all other voters
   * have reported their state.
   */
  | { readonly type: 'doubt'; readonly why: 'damaged' | 'old-copy' | 'blank' }
  /** The peers started a new log without this replica. It has a log of its own, so it does not join them. */
  | { readonly type: 'stranger' }
  | { readonly type: 'recollected'; readonly tookMs: number }
  | { readonly type: 'handover'; readonly to: number }
  /** A peer has sent invalid data. */
  | { readonly type: 'malformed'; readonly from: string; readonly what: string };
