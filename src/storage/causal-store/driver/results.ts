import type { LinkEvent } from '../../../network/link/index.ts';
import type { Report } from '../core/reports.ts';
import type { StoreRefusal } from '../core/results.ts';

/** The events that the store reports to its observer. */
export type StoreEvent =
  | Report
  | { readonly type: 'link'; readonly event: LinkEvent }
  /** The total number of starts of all replicas. After `startsMax`, no replica can start. */
  | { readonly type: 'many-starts'; readonly starts: number; readonly startsMax: number }
  /** A flush has become overdue, as `problem` says, or has completed after that. */
  | { readonly type: 'disk-health'; readonly problem: string | undefined }
  | { readonly type: 'quarantine-failed'; readonly message: string }
  | { readonly type: 'journal-snapshot-failed'; readonly message: string };

/**
 * The result of a request. A value is JSON text. Pass the token to the client, which sends it with its next
 * request.
 */
export type StoreResult =
  | { readonly kind: 'found'; readonly value: string; readonly token: string }
  | { readonly kind: 'absent'; readonly token: string }
  | {
      readonly kind: 'created' | 'replaced' | 'deleted';
      readonly token: string;
      /** False if the write is durable here, but the requested copies were not confirmed. */
      readonly isReplicated: boolean;
    }
  | { readonly kind: 'uncovered' }
  /** The write did not become durable in time. It may still take effect. */
  | { readonly kind: 'unsettled' }
  | StoreRefusal;

/** The write that determines a key's value at a replica. */
export interface KeyVersion {
  /** The value as JSON text, or null for a delete. */
  readonly value: string | null;
  /** Milliseconds since the Unix epoch on the store's hybrid clock, which may run ahead. */
  readonly writtenMs: number;
  /** The incarnation of the replica that wrote it, and the write's sequence number there. */
  readonly life: string;
  readonly sequence: number;
}
