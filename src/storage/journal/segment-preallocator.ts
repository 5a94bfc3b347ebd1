import type { Clock, DiskFailure, Timer } from '../../foundation/host/index.ts';
import type { Observe } from '../../foundation/std/index.ts';
import { doublingMs } from '../../foundation/std/index.ts';
import type { JournalEvent } from './events.ts';
import { limits } from './limits.ts';
import type { JournalLocation } from './place.ts';
import { JournalSegment } from './segment.ts';
import { type DiskCoroutine, runDiskCoroutine } from './steps.ts';

export interface PreallocatorOptions extends JournalLocation {
  readonly clock: Clock;
  readonly segmentBytes: number;
  /** Number of the first segment to create. */
  readonly nextNumber: number;
  readonly observe: Observe<JournalEvent>;
  /** A segment has become ready. */
  readonly ready: () => void;
  readonly failed: (failure: DiskFailure) => void;
}

/** Creates the next segment before it is needed. */
export class SegmentPreallocator {
  readonly #options: PreallocatorOptions;
  #nextNumber: number;
  /** The next segment, which is ready or being created. */
  #next: JournalSegment | undefined;
  /** The segment being created, whether or not `take` has already returned it. */
  #making: JournalSegment | undefined;
  /** A disk operation is in flight. It is false while waiting to retry on a full disk. */
  #isInProgress = false;
  #retry: Timer | undefined;
  #retryCount = 0;
  #full = false;
  /**
   * Whether the last segment was shrunk to fit its assigned records. The next segment can then be taken only
   * once it exists on disk.
   */
  #isShrunk = false;
  #yields = false;
  #stopped = false;
  #settled: (() => void)[] = [];

  constructor(options: PreallocatorOptions) {
    this.#options = options;
    this.#nextNumber = options.nextNumber;
  }

  /** Whether the disk lacks space for the next segment. Creation is retried until it succeeds. */
  get full(): boolean {
    return this.#full || this.#isShrunk;
  }

  /** Whether the disk lacks space even for the records already assigned to the segment being created. */
  get holdsRecords(): boolean {
    return this.#full && this.#making !== undefined && this.#making.usedBytes > 0;
  }

  /**
   * While true, retries on a full disk are suspended in favour of work that may free space. Setting it to
   * false retries at once.
   */
  set yields(yields: boolean) {
    this.#yields = yields;
    this.#retry?.cancel();
    this.#retry = undefined;
    if (yields || this.#isInProgress || this.#stopped || !this.full) return;
    if (this.#making === undefined) this.prepare();
    else this.#make(this.#making);
  }

  /**
   * Ensures that there is a next segment. If this call creates it, the segment holds at least `bytes` of
   * frames.
   */
  prepare(bytes = 0): void {
    if (this.#making !== undefined || this.#next !== undefined || this.#stopped) return;
    this.#next = new JournalSegment(this.#nextNumber++, this.#options.segmentBytes);
    this.#next.planFor(bytes);
    this.#make(this.#next);
  }

  /**
   * Returns a segment for at least `bytes` of frames, which may not be ready yet. Returns undefined if the
   * disk is full or the previous segment is not ready.
   */
  take(bytes: number): JournalSegment | undefined {
    if (this.full) return undefined;
    this.prepare(bytes);
    const next = this.#next;
    if (next === undefined) return undefined;
    if (next.leftBytes < bytes) {
      // A segment that is being created is finished first.
      if (this.#making !== undefined) return undefined;
      next.planFor(bytes);
      this.#make(next);
    }
    this.#next = undefined;
    return next;
  }

  /** Calls `done` once, when no segment is being created: either one exists or the disk is full. */
  whenSettled(done: () => void): void {
    if (this.#isInProgress) this.#settled.push(done);
    else done();
  }

  stop(): void {
    this.#stopped = true;
    this.#retry?.cancel();
    this.#retry = undefined;
  }

  /** Must be called after `stop`, once the preallocator has settled. */
  *close(): DiskCoroutine<void> {
    if (this.#next !== undefined) yield* this.#next.close();
  }

  #make(segment: JournalSegment): void {
    this.#making = segment;
    this.#isInProgress = true;
    runDiskCoroutine(segment.make(this.#options), (outcome) => {
      this.#isInProgress = false;
      if (outcome.ok) this.#made(segment);
      else if (outcome.failure.kind === 'full' && segment.shrink()) this.#shrink(segment);
      else if (isShortage(outcome.failure)) this.#makeLater(segment);
      else this.#options.failed(outcome.failure);
      if (this.#isInProgress) return;
      const settled = this.#settled;
      this.#settled = [];
      for (const each of settled) each();
    });
  }

  /**
   * Creates the segment at a reduced size. Otherwise a snapshot, which frees disk space, would have to wait
   * for the records assigned to this segment.
   */
  #shrink(segment: JournalSegment): void {
    this.#isShrunk = true;
    this.#make(segment);
  }

  #made(segment: JournalSegment): void {
    this.#making = undefined;
    if (this.#isShrunk && segment !== this.#next) {
      // The shrunk segment is already full, so appends have capacity again only once the next one exists.
      this.#options.ready();
      if (!this.#yields) this.prepare();
      return;
    }
    this.#isShrunk = false;
    this.#retryCount = 0;
    if (this.#full) this.#options.observe({ type: 'room' });
    this.#full = false;
    this.#options.ready();
    this.#options.observe({ type: 'segment-made' });
  }

  #makeLater(segment: JournalSegment): void {
    const wasFull = this.#full;
    this.#full = true;
    if (!wasFull) this.#options.observe({ type: 'full' });
    if (this.#stopped || this.#yields) return;
    const retryMs = doublingMs(limits.fullRetryMs, this.#retryCount, limits.fullRetryMsMax);
    this.#retry = this.#options.clock.setTimer(retryMs, () => {
      this.#retry = undefined;
      this.#make(segment);
    });
    this.#retryCount += 1;
  }
}

/**
 * Whether the failure is a lack of disk space or file descriptors. That is temporary and harmless, because no
 * record has been written to the segment being created.
 */
function isShortage({ kind }: DiskFailure): boolean {
  return kind === 'full' || kind === 'too-many-open';
}
