import type { SnapshotStreamHeader } from '../messages.ts';
import type { CausalRecordId } from './record.ts';
import type { IncrementalSnapshotScan } from './scan.ts';

/** A client's request. The caller chooses `id`, which the response echoes. */
export type CausalStoreRequest = {
  readonly id: unknown;
  readonly key: string;
  /**
   * The records that the client has seen. `unknown` marks a causal token that is invalid or from another
   * store or shard group, so its dependencies can never be satisfied.
   */
  readonly token: readonly CausalRecordId[] | 'unknown';
} & ({ readonly kind: 'get' | 'delete' } | { readonly kind: 'put'; readonly value: string }) & {
    readonly copies?: number | undefined;
  };

export type CausalStoreResult =
  | { readonly kind: 'found'; readonly value: string; readonly token: readonly CausalRecordId[] }
  | { readonly kind: 'absent'; readonly token: readonly CausalRecordId[] }
  | {
      readonly kind: 'created' | 'replaced' | 'deleted';
      readonly token: readonly CausalRecordId[];
      /**
       * False if the write is durable here, but was not confirmed in time by the requested number of disks.
       */
      readonly isReplicated: boolean;
    }
  /** Some of the token's dependencies did not arrive in time. */
  | { readonly kind: 'uncovered' }
  /** The write is queued for a stalled disk, and may still take effect. */
  | { readonly kind: 'unsettled' }
  | StoreRefusal;

/** The request had no effect. */
export interface StoreRefusal {
  readonly kind: 'refused';
  /** `full`: there is no room for the write. `busy`: the replica cannot take the request now. */
  readonly why: 'full' | 'busy';
  /** Set if it is the quota that is full, not the disk, or if the replica is busy with its first copy. */
  readonly cause?: 'quota' | 'first-copy';
  /** With the cause `quota`: the unreachable members, if deleted keys are kept for them. */
  readonly heldBy?: readonly string[];
}

/** An operator's membership request. */
export interface MembershipChangeRequest {
  readonly id: unknown;
  readonly address: string;
  readonly present: boolean;
}

export type ViewChangeResult =
  | { readonly kind: 'changed' }
  | { readonly kind: 'unchanged' }
  /** The write is queued for a stalled disk, and may still take effect. */
  | { readonly kind: 'unsettled' }
  /** An `outsider` is removed or still joining, and cannot remove a member. */
  | { readonly kind: 'refused'; readonly why: 'full' | 'busy' | 'too-many'; readonly cause?: 'outsider' };

interface Time {
  /** The monotonic clock. */
  readonly nowMs: number;
  /** The local wall clock, in milliseconds since the Unix epoch. */
  readonly wallMs: number;
}

/** A snapshot that is being received. */
export interface IncomingSnapshot extends SnapshotStreamHeader {
  readonly from: string;
}

export type ReplicaEvent = Time &
  (
    | { readonly type: 'start' }
    | { readonly type: 'request'; readonly request: CausalStoreRequest }
    | { readonly type: 'view-change'; readonly change: MembershipChangeRequest }
    /** This many of the oldest pending appends are durable. */
    | { readonly type: 'durable'; readonly appends: number }
    /** The writes quarantined when this incarnation began have been saved to their file. */
    | { readonly type: 'quarantine-kept'; readonly origin: string }
    | { readonly type: 'disk'; readonly refusing: 'full' | 'busy' | undefined }
    | { readonly type: 'peer-up'; readonly address: string; readonly startStamp: number }
    | { readonly type: 'peer-down'; readonly address: string }
    /** The peer was silent for this long, or this process was paused for this long. */
    | { readonly type: 'peer-silent'; readonly address: string; readonly silentMs: number }
    | { readonly type: 'peer-heard'; readonly address: string }
    | { readonly type: 'paused'; readonly pausedMs: number }
    /** The records that the peer lacks are no longer in the log. */
    | { readonly type: 'peer-behind'; readonly address: string }
    | {
        readonly type: 'message';
        readonly from: string;
        readonly kind: number;
        readonly payload: Uint8Array;
      }
    | { readonly type: 'snapshot-begins'; readonly incoming: IncomingSnapshot }
    | {
        readonly type: 'snapshot-chunk';
        readonly incoming: IncomingSnapshot;
        readonly chunk: Uint8Array;
      }
    /** The transfer broke off or was aborted. */
    | { readonly type: 'snapshot-lost'; readonly incoming: IncomingSnapshot }
    /** An outgoing snapshot transfer has completed or failed. */
    | { readonly type: 'snapshot-sent'; readonly to: string; readonly scan: IncrementalSnapshotScan }
    /** The scan of the state for a journal compaction has finished or was aborted. */
    | { readonly type: 'journal-scanned' }
    | { readonly type: 'wake' }
  );

export type ReplicaEffect =
  /** Appends to the journal, in order. Each append must be reported durable, or the process must end. */
  | { readonly type: 'append'; readonly bytes: Uint8Array }
  | { readonly type: 'answer'; readonly id: unknown; readonly answer: CausalStoreResult }
  | { readonly type: 'view-answer'; readonly id: unknown; readonly answer: ViewChangeResult }
  | { readonly type: 'send'; readonly to: string; readonly kind: number; readonly payload: Uint8Array }
  | {
      readonly type: 'send-snapshot';
      readonly to: string;
      readonly head: SnapshotStreamHeader;
      readonly scan: IncrementalSnapshotScan;
    }
  /** The peer has sent invalid data. */
  | { readonly type: 'cut-off'; readonly peer: string }
  | { readonly type: 'report'; readonly report: Report };

/**
 * A write that a join of 0.8.0 or earlier set aside, because its key might have been deleted.
 * @internal
 */
export interface Quarantined {
  readonly key: string;
  readonly value: string;
  readonly stamp: number;
  readonly dot: string;
}

/** The writes quarantined when a replica rejoined as this incarnation. */
export interface QuarantinedWrites {
  readonly origin: string;
  readonly writes: readonly Quarantined[];
}

/** @internal An event that the replica reports to its observer. */
export type Report =
  | { readonly type: 'started'; readonly origin: string; readonly node: string; readonly start: number }
  | { readonly type: 'peer-judged'; readonly peer: string; readonly judgement: string }
  /** A blank replica has begun or ceased to wait for its first copy. */
  | { readonly type: 'readiness'; readonly isReady: boolean }
  | { readonly type: 'cut'; readonly peer: string }
  | { readonly type: 'exchange'; readonly peer: string; readonly isFirstAfterCut: boolean }
  | { readonly type: 'rejoining'; readonly through: string; readonly because: string }
  /** The maximum number of members is reached. */
  | { readonly type: 'join-refused'; readonly peer: string; readonly membersMax: number }
  | { readonly type: 'fenced'; readonly by: string }
  /** This replica reaches peers, but none has admitted it. */
  | { readonly type: 'stalled'; readonly problem: string }
  | { readonly type: 'snapshot-taken'; readonly from: string; readonly keys: number }
  | { readonly type: 'quarantined'; readonly writes: number }
  | { readonly type: 'collected'; readonly tombstones: number }
  /** Tombstones cannot be garbage-collected while a member is unreachable. */
  | { readonly type: 'collection-held'; readonly by: string; readonly tombstones: number }
  /** A write was refused for the quota. Repeated at most once in `warnEveryMs`. */
  | { readonly type: 'quota-reached'; readonly quotaBytes: number }
  | { readonly type: 'stamp-refused'; readonly peer: string; readonly stamp: number }
  | { readonly type: 'peer-garbage'; readonly peer: string; readonly what: string };

/** The events that report a change in this replica's contact with its peers. */
export type PeerContactEvent = Extract<
  ReplicaEvent,
  { type: 'peer-up' | 'peer-down' | 'peer-silent' | 'peer-heard' | 'peer-behind' | 'paused' }
>;
