import type { DiskFailure } from '../../foundation/host/index.ts';
import type { Damage } from './damage.ts';

/** What a journal reports to its observer. */
export type JournalEvent =
  /** A completed write, with the records that waited for it. */
  | {
      readonly type: 'committed';
      readonly records: number;
      readonly bytes: number;
      readonly durationMs: number;
    }
  /** The next segment is ready, so appends that were refused for lack of it can be retried. */
  | { readonly type: 'segment-made' }
  /** The journal has started a new segment. */
  | { readonly type: 'segment'; readonly number: number; readonly bytes: number }
  | {
      readonly type: 'snapshot';
      readonly position: number;
      readonly bytes: number;
      readonly durationMs: number;
    }
  /** The snapshot was aborted, and the journal continues as before. */
  | { readonly type: 'snapshot-failed'; readonly position: number; readonly failure: DiskFailure }
  | { readonly type: 'damage'; readonly damage: Damage }
  /**
   * The disk is full, or the process has run out of file descriptors. The journal retries, and reports a
   * `room` event on success.
   */
  | { readonly type: 'full' }
  | { readonly type: 'room' }
  /** The only copy of the journal was deleted. It refuses appends from now on, as on a full disk. */
  | { readonly type: 'deleted' }
  | { readonly type: 'fatal'; readonly failure: DiskFailure };

/** @internal Whether a refused append may succeed if it is retried after this event. */
export function makesRoom({ type }: JournalEvent): boolean {
  return type === 'committed' || type === 'segment-made' || type === 'room';
}
