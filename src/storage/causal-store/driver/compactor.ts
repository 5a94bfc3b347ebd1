import type { Clock } from '../../../foundation/host/index.ts';
import type { Journal } from '../../journal/index.ts';
import type { Ledger } from '../core/durable/ledger.ts';
import { encodeJournalNote } from '../core/durable/notes.ts';
import { SnapshotScan } from '../core/snapshots/scan.ts';
import { limits } from '../limits.ts';

export interface CompactorOptions {
  readonly clock: Clock;
  readonly journal: Journal;
  readonly ledger: Ledger;
  /** Whether the journal has the only copy of a peer's snapshot chunks or of quarantined writes. */
  readonly mustWait: () => boolean;
  /** Size of the snapshot that the journal started from, or 0 if there was none. */
  readonly snapshotBytes: number;
  readonly failed: (message: string) => void;
  /** Called when the scan has finished, so that tombstone collection can resume. */
  readonly scanned: () => void;
}

/**
 * Replaces a grown journal with a snapshot, so that a start need not read all of it. It does so once the
 * records after the last snapshot exceed twice its size, or after many starts. A failure is retried only
 * after a delay, because each attempt reads the whole store.
 */
export class JournalCompactor {
  readonly #options: CompactorOptions;
  #snapshotBytes: number;
  #notBeforeMs = 0;

  constructor(options: CompactorOptions) {
    this.#options = options;
    this.#snapshotBytes = options.snapshotBytes;
  }

  whenDue(): void {
    const { clock, journal, ledger, mustWait, failed } = this.#options;
    const dueBytes = Math.max(ledger.buffers.journalBytesMin, 2 * this.#snapshotBytes);
    const isDue = journal.bytesSinceSnapshot >= dueBytes || journal.isFragmented;
    if (!isDue || clock.nowMs() < this.#notBeforeMs) return;
    if (mustWait()) return;

    const { delivery, state, buffers } = ledger;
    const scan = new SnapshotScan(state, { tail: () => delivery.waiting(), buffers });
    const isTaken = journal.snapshot(
      () => chunksOf(scan, encodeJournalNote({ note: 'identity', ...ledger.own })),
      (outcome) => {
        scan.close();
        this.#options.scanned();
        if (outcome.ok) {
          this.#snapshotBytes = outcome.bytes;
          return;
        }
        this.#notBeforeMs = clock.nowMs() + limits.shortenRetryMs;
        failed(outcome.failure.message);
      },
    );
    if (!isTaken) scan.close();
  }
}

/** Yields the replica's identity, and then its whole state. */
function chunksOf(scan: SnapshotScan, identity: Uint8Array): () => Uint8Array | undefined {
  let first: Uint8Array | undefined = identity;
  return () => {
    const chunk = first ?? scan.next();
    first = undefined;
    return chunk;
  };
}
