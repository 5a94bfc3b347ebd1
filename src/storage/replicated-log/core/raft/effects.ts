// What clients ask of a Raft server, and what the server asks of its driver.

import type { RaftSnapshotHeader } from '../../records.ts';
import type { SnapshotStateChunks } from './applied-state.ts';
import type { Member } from './entry.ts';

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

/** A membership change. Only one is in progress at a time. */
export type Change =
  | { readonly kind: 'add'; readonly id: number; readonly address: string }
  | { readonly kind: 'remove'; readonly id: number };

export type ProposalResult =
  | { readonly kind: 'applied'; readonly index: number; readonly result: Uint8Array }
  /** The key was applied at `index`, so the command was not run again. The first result has been dropped. */
  | { readonly kind: 'result-dropped'; readonly index: number }
  | { readonly kind: 'not-leader'; readonly leader: Member | undefined }
  | { readonly kind: 'unknown' }
  /** With a `problem`, it is the log that is full, because the state machine can make no snapshot. */
  | { readonly kind: 'refused'; readonly why: 'busy' | 'full'; readonly problem?: string };

export type ReadResult = 'ready' | 'not-leader' | 'busy';

export type ChangeResult =
  | { readonly kind: 'changed' }
  | { readonly kind: 'not-leader'; readonly leader: Member | undefined }
  /** Leadership was lost during the change. Check the members to learn the outcome. */
  | { readonly kind: 'unknown' }
  /** The change was refused. `why` is a sentence for the operator. */
  | { readonly kind: 'refused'; readonly why: string };

export type RaftEffect =
  | { readonly type: 'append'; readonly record: Uint8Array }
  | { readonly type: 'send'; readonly to: string; readonly kind: number; readonly payload: Uint8Array }
  | { readonly type: 'send-snapshot'; readonly to: string; readonly term: number }
  /**
   * Asks the driver to write the current state to a journal snapshot. The driver confirms with
   * `snapshot-saved`.
   */
  | { readonly type: 'save-snapshot' }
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
    };

/** The reason for starting an election. */
export type ElectionCause = 'timeout' | 'link-lost' | 'handover';

export type RaftReport =
  | { readonly type: 'election'; readonly term: number; readonly cause: ElectionCause }
  | { readonly type: 'leader'; readonly term: number; readonly id: number }
  | { readonly type: 'stepped-down'; readonly term: number; readonly why: string }
  | { readonly type: 'handover'; readonly to: number };
