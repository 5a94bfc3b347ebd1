import type { Clock } from '../../../foundation/host/index.ts';
import type { Journal } from '../../journal/index.ts';
import type { Replica } from '../core/replica.ts';
import { type LogBuffers, limits } from '../limits.ts';
import { snapshotOf } from '../snapshot.ts';

export interface SnapshotsOptions {
  readonly clock: Clock;
  readonly journal: Journal;
  readonly replica: Replica;
  readonly buffers: LogBuffers;
  /** Size of the snapshot that the journal started from, or 0 if there was none. */
  readonly snapshotBytes: number;
  /** The journal has a snapshot of everything up to `index`. */
  readonly shortened: (index: number) => void;
  /** Called when a snapshot received from another replica is durable. */
  readonly saved: () => void;
  readonly failed: (message: string) => void;
}

/**
 * Takes snapshots of the local journal: when it has grown, so that a start need not replay the whole history
 * (Raft, 7), and at once when another replica's state has replaced the local one. A failure is retried after
 * a delay.
 */
export class Snapshots {
  readonly #options: SnapshotsOptions;
  #snapshotBytes: number;
  #notBeforeMs = 0;
  /** Whether the current state exists only in memory. */
  #isUnsaved = false;

  constructor(options: SnapshotsOptions) {
    this.#options = options;
    this.#snapshotBytes = options.snapshotBytes;
  }

  save(): void {
    this.#isUnsaved = true;
    this.#take();
  }

  whenDue(): void {
    const { clock, journal, buffers } = this.#options;
    const dueBytes = Math.max(buffers.journalBytesMin, 2 * this.#snapshotBytes);
    const isDue = this.#isUnsaved || journal.bytesSinceSnapshot >= dueBytes;
    if (isDue && clock.nowMs() >= this.#notBeforeMs) this.#take();
  }

  /** Does nothing while a snapshot is in progress; the next becomes due when that one ends. */
  #take(): void {
    const { clock, journal, replica, buffers, shortened, saved, failed } = this.#options;
    const { index } = replica.applied;
    const isSaving = this.#isUnsaved;
    journal.snapshot(
      () => snapshotOf(replica, buffers, true),
      (outcome) => {
        if (!outcome.ok) {
          this.#notBeforeMs = clock.nowMs() + limits.shortenRetryMs;
          failed(outcome.failure.message);
          return;
        }
        this.#snapshotBytes = outcome.bytes;
        if (isSaving) {
          this.#isUnsaved = false;
          saved();
        }
        shortened(index);
        if (this.#isUnsaved) this.#take();
      },
    );
  }
}
