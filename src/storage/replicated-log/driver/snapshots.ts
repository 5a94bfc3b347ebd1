import { limits } from '../limits.ts';
import { createSnapshotSource, createStoredSnapshotSource } from '../snapshot.ts';
import type { UntimestampedReplicaEvent } from './peers.ts';
import type { ReplicatedLogDependencies } from './replicated-log.ts';
import { SnapshotGuard } from './snapshot-guard.ts';
import type { SnapshotStore } from './snapshot-store.ts';

const unreadableSnapshot = 'The stored snapshot cannot be read, so it is written again. Check the disk.';

/**
 * Takes snapshots of the local journal: when it has grown, so that a start need not replay the whole history
 * (Raft, 7), and at once when another replica's state has replaced the local one. A failure is retried after
 * a delay.
 */
export class SnapshotScheduler {
  readonly guard: SnapshotGuard;
  readonly #parts: ReplicatedLogDependencies;
  readonly #store: SnapshotStore;
  readonly #dispatch: (event: UntimestampedReplicaEvent) => void;
  /** Size of the journal's latest snapshot, or 0 if there is none. */
  #snapshotBytes: number;
  #notBeforeMs = 0;
  #isInProgress = false;
  /** Whether the current state exists only in memory. */
  #isUnsaved = false;
  /** Whether the stored snapshot could not be read, so that the next start would fail to read it too. */
  #isUnreadable = false;

  constructor(
    parts: ReplicatedLogDependencies,
    store: SnapshotStore,
    dispatch: (event: UntimestampedReplicaEvent) => void,
  ) {
    this.#parts = parts;
    this.guard = new SnapshotGuard(parts);
    this.#store = store;
    this.#dispatch = dispatch;
    this.#snapshotBytes = parts.snapshotBytes;
  }

  save(): void {
    this.#isUnsaved = true;
    this.#take();
  }

  /**
   * Provides the stored snapshot for a follower, as etcd does: serializing a large state again would keep the
   * leader from its heartbeats. Entries are dropped only up to that snapshot, so the log has all later ones.
   * If it cannot be read, the current state takes its place, and a new snapshot becomes due. `done` gets
   * undefined if that is not possible either.
   */
  readForFollower(done: (next: (() => Uint8Array | undefined) | undefined) => void): void {
    const { replica, buffers, observe } = this.#parts;
    const isStored = this.#snapshotBytes > 0;
    this.#store.readSnapshot((chunks) => {
      if (chunks !== undefined) {
        done(createStoredSnapshotSource(chunks));
        return;
      }

      if (isStored) {
        this.#isUnreadable = true;
        observe({ type: 'snapshot-failed', message: unreadableSnapshot });
      }
      done(this.guard.check() ? createSnapshotSource(replica, buffers, false) : undefined);
    });
  }

  whenDue(): void {
    const { host, replica, buffers } = this.#parts;
    // Until the replayed entries are applied again, a snapshot would only copy them.
    const { log, everApplied } = replica.state;
    const isReapplied = replica.applied.index >= Math.max(everApplied, log.base.index + 1);
    const isMissing = this.#isUnsaved || this.#isUnreadable;
    if (isReapplied || isMissing) this.guard.checkWhenDue();
    if (this.guard.problem !== undefined) return;

    const dueBytes = Math.max(buffers.journalBytesMin, 2 * this.#snapshotBytes);
    const hasGrown = this.#store.bytesSinceSnapshot >= dueBytes || this.#store.isFragmented;
    const isDue = isMissing || (hasGrown && isReapplied);
    if (isDue && host.clock.nowMs() >= this.#notBeforeMs) this.#take();
  }

  /**
   * Starts a snapshot unless one is in progress. In that case, the next snapshot becomes due when the current
   * snapshot ends.
   */
  #take(): void {
    if (this.#isInProgress || !this.guard.check()) return;

    const { host, replica, buffers, observe } = this.#parts;
    const { index } = replica.applied;
    const isSaving = this.#isUnsaved;
    this.#isInProgress = this.#store.snapshot(
      () => createSnapshotSource(replica, buffers, true),
      (outcome) => {
        this.#isInProgress = false;
        if (!outcome.ok) {
          this.#notBeforeMs = host.clock.nowMs() + limits.shortenRetryMs;
          observe({ type: 'snapshot-failed', message: outcome.failure.message });
          return;
        }
        this.#snapshotBytes = outcome.bytes;
        this.#isUnreadable = false;
        if (isSaving) {
          this.#isUnsaved = false;
          this.#dispatch({ type: 'snapshot-saved' });
        }
        this.#dispatch({ type: 'shortened', index });
        if (this.#isUnsaved) this.#take();
      },
    );
  }
}
