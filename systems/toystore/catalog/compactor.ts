import type { Clock } from 'holdfast/host';
import type { Journal } from 'holdfast/journal';
import type { Ledger } from './core/ledger.ts';
import { limits } from './limits.ts';
import { snapshotOf } from './wire.ts';

/**
 * Replaces a large journal with a snapshot, which shortens recovery. It also compacts on a full disk, which
 * may free space.
 */
export class Compactor {
  readonly #clock: Clock;
  readonly #ledger: Ledger;
  readonly #journal: Journal;
  #snapshotBytes = 0;
  #notBeforeMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, ledger: Ledger, journal: Journal) {
    this.#clock = clock;
    this.#ledger = ledger;
    this.#journal = journal;
  }

  whenDue(): void {
    const { refusing, bytesSinceSnapshot } = this.#journal;
    const dueBytes = Math.max(limits.journalBytesMin, 2 * this.#snapshotBytes);
    const isFull = refusing === 'full' && bytesSinceSnapshot > 0;
    if (!isFull && bytesSinceSnapshot < dueBytes) return;
    if (this.#clock.nowMs() < this.#notBeforeMs) return;
    this.#journal.snapshot(
      () => snapshotOf(this.#ledger),
      (outcome) => {
        if (outcome.ok) this.#snapshotBytes = outcome.bytes;
        else this.#notBeforeMs = this.#clock.nowMs() + limits.snapshotRetryMs;
      },
    );
  }
}
