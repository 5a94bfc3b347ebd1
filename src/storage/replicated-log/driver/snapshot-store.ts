import type { Clock } from '../../../foundation/host/index.ts';
import type { Journal, SnapshotOutcome, SnapshotSource } from '../../journal/index.ts';

/** Where a replica keeps its latest snapshot. */
export type SnapshotStore = Pick<
  Journal,
  'snapshot' | 'readSnapshot' | 'bytesSinceSnapshot' | 'isFragmented'
>;

/**
 * Keeps the latest snapshot of a replica that has no journal. A follower may need it at a time when the state
 * machine can make none.
 */
export class MemorySnapshotStore implements SnapshotStore {
  readonly isFragmented = false;
  /** The driver adds the size of each record that a journal would store. */
  bytesSinceSnapshot = 0;
  readonly #clock: Clock;
  #chunks: readonly Uint8Array[] | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  snapshot(source: SnapshotSource, done: (outcome: SnapshotOutcome) => void): boolean {
    const position = 0;
    const next = source(position);
    const chunks: Uint8Array[] = [];
    for (let chunk = next(); chunk !== undefined; chunk = next()) chunks.push(chunk);

    this.#chunks = chunks;
    this.bytesSinceSnapshot = 0;
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.byteLength, 0);
    this.#clock.setTimer(0, () => done({ ok: true, position, bytes }));
    return true;
  }

  readSnapshot(done: (chunks: readonly Uint8Array[] | undefined) => void): void {
    this.#clock.setTimer(0, () => done(this.#chunks));
  }
}
