import type {
  Change,
  RaftEffect,
  RaftProposal,
  RaftReport,
  ReceivedSnapshot,
  RequestCorrelationHandle,
} from './raft/effects.ts';
import type { LogPosition, Seat } from './raft/entry.ts';

/** What a replica finds on its disk when it starts. */
export type DiskIntegrityState =
  /** Nothing appears to be missing. */
  | 'whole'
  /** The journal is damaged, or an earlier process has left a recovery marker to record a loss of data. */
  | 'doubted'
  /** The disk is empty. */
  | 'blank';

/** What a replica that has lost data must reach, and who belonged to the group then. */
export interface RecoveryTarget {
  readonly last: LogPosition;
  readonly seats: readonly Seat[];
}

export type ReplicaEvent = { readonly nowMs: number } & (
  | {
      readonly type: 'start';
      readonly condition: DiskIntegrityState;
      readonly target?: RecoveryTarget | undefined;
      /** A folder beside this replica's blank one that holds a log under another id. */
      readonly neighbour?: string | undefined;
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

export type ReplicaEffect =
  | RaftEffect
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
  /** The state machine cannot read the leader's snapshot. The driver must stop the replica. */
  | { readonly type: 'unreadable-snapshot'; readonly why: string }
  /** Recovery is complete, so the driver removes the recovery marker, and confirms with `doubt-cleared`. */
  | { readonly type: 'clear-doubt' }
  /** The role, term, leader, membership or readiness has changed. */
  | { readonly type: 'status' }
  | { readonly type: 'report'; readonly report: Report };

/** @internal */
export type Report =
  | RaftReport
  /**
   * The disk may have lost votes or entries. The replica neither votes nor responds until all other voters
   * have reported their state.
   */
  | { readonly type: 'doubt'; readonly why: 'damaged' | 'old-copy' | 'blank' }
  /** The peers started a new log without this replica. It has a log of its own, so it does not join them. */
  | { readonly type: 'stranger' }
  | { readonly type: 'recollected'; readonly tookMs: number }
  /** A peer has sent invalid data. */
  | { readonly type: 'malformed'; readonly from: string; readonly what: string };
