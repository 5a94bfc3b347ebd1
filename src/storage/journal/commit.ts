import type { Clock, DiskFailure, Timer } from '../../foundation/host/index.ts';
import { ignore, type Observe } from '../../foundation/std/index.ts';
import { JournalBatchBuffer, WriteBatch } from './batch.ts';
import type { JournalEvent } from './events.ts';
import { limits } from './limits.ts';
import type { JournalSegment } from './segment.ts';
import { type DiskCoroutine, runDiskCoroutine } from './steps.ts';

export interface GroupCommitOptions {
  readonly clock: Clock;
  readonly observe: Observe<JournalEvent>;
  /** Called after each write, before the callbacks of its records. */
  readonly committed: () => void;
  readonly failed: (failure: DiskFailure) => void;
  readonly isOnlyCopy: (() => boolean) | undefined;
}

/**
 * Group commit (Gawlick and Kinkade, "Varieties of Concurrency Control in IMS/VS Fast Path", 1985): one write
 * is in flight at a time. Records added meanwhile go into the next write, which starts at the end of an
 * event-loop turn. Every batch has its place in a segment from the start, and waits only if that segment is
 * not ready yet.
 *
 * Invariant: batches are written in order, each only after the one before it is durable. So after a crash no
 * batch follows a missing one.
 */
export class GroupCommit {
  readonly #options: GroupCommitOptions;
  #current: WriteBatch | undefined;
  #waiting: WriteBatch[] = [];
  /**
   * The buffer of an earlier batch, for reuse. Two buffers alternate: one is written while the other is
   * filled.
   */
  #spare: JournalBatchBuffer | undefined;
  #queuedBytes = 0;
  #startedMs = 0;
  /** The timer that starts the next write at the end of this event-loop turn. */
  #due: Timer | undefined;
  #retry: Timer | undefined;
  #stopped = false;
  /** The segment of the last write. */
  #segment: JournalSegment | undefined;

  constructor(options: GroupCommitOptions) {
    this.#options = options;
  }

  /** Bytes that are not durable yet. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  /**
   * Whether writes are blocked because a write into preallocated space failed on a full disk, as it can on a
   * copy-on-write file system, or because the only copy was deleted.
   */
  get held(): boolean {
    return this.#retry !== undefined;
  }

  add(segment: JournalSegment, record: Uint8Array, position: number, durable: () => void): void {
    const bytesBefore = segment.usedBytes;
    this.#batchFor(segment, record.byteLength, position).add(record, position, durable);
    this.#queuedBytes += segment.usedBytes - bytesBefore;
    this.#writeSoon();
  }

  /** Resumes writing after a segment has become ready. */
  resume(): void {
    this.#writeSoon();
  }

  /** Whether records before `position` wait for disk space, or for a segment that is not ready. */
  isKeptWaiting(position: number): boolean {
    const last = this.#lastBefore(position);
    return last !== undefined && (this.held || !last.segment.ready);
  }

  /** Calls `done` when all records before `position` are durable, or when writing has stopped. */
  whenDurable(position: number, done: () => void): void {
    const last = this.#lastBefore(position);
    if (last === undefined || this.#stopped) done();
    else last.settled.push(done);
  }

  /** Stops all writes and callbacks. */
  stop(): void {
    this.#stopped = true;
    this.#retry?.cancel();
    this.#retry = undefined;
    this.#due?.cancel();
    const left = this.#current === undefined ? this.#waiting : [this.#current, ...this.#waiting];
    for (const batch of left) for (const settled of batch.settled) settled();
  }

  /**
   * Closes the segments of the last write and of the remaining batches. Call it after `stop`, or when idle.
   */
  *close(): DiskCoroutine<void> {
    if (this.#segment !== undefined) yield* this.#segment.close();
    for (const { segment } of this.#waiting) yield* segment.close();
  }

  /**
   * Closes the segment of the last write unless further records will be written to it. A deleted file keeps
   * its disk space while it is open.
   */
  *closeWritten(open: JournalSegment | undefined): DiskCoroutine<void> {
    const segment = this.#segment;
    const isNeeded = segment === open || segment === (this.#current ?? this.#waiting[0])?.segment;
    if (segment === undefined || isNeeded) return;
    this.#segment = undefined;
    yield* segment.close();
  }

  #lastBefore(position: number): WriteBatch | undefined {
    const isBefore = (batch: WriteBatch | undefined): boolean =>
      batch !== undefined && batch.first < position;
    return this.#waiting.findLast(isBefore) ?? (isBefore(this.#current) ? this.#current : undefined);
  }

  #batchFor(segment: JournalSegment, bytes: number, position: number): WriteBatch {
    const last = this.#waiting.at(-1);
    if (last?.segment === segment && last.length + bytes <= limits.writeBytesMax) return last;
    const batch = new WriteBatch(segment, position, this.#spare ?? new JournalBatchBuffer());
    this.#spare = undefined;
    this.#waiting.push(batch);
    return batch;
  }

  /** Writes at the end of this event-loop turn, so that all appends made in the turn share one write. */
  #writeSoon(): void {
    if (this.#due !== undefined || this.#current !== undefined || this.#waiting.length === 0) return;
    this.#due = this.#options.clock.setTimer(0, () => {
      this.#due = undefined;
      this.#write();
    });
  }

  #write(): void {
    const [batch] = this.#waiting;
    if (batch === undefined || this.#current !== undefined || this.#stopped) return;
    if (!batch.segment.ready) return;
    this.#waiting.shift();
    if (this.#segment !== undefined && this.#segment !== batch.segment)
      runDiskCoroutine(this.#segment.close(), ignore);
    this.#segment = batch.segment;
    this.#current = batch;
    this.#startedMs = this.#options.clock.nowMs();
    this.#attempt(batch);
  }

  #attempt(batch: WriteBatch): void {
    batch.segment.file.write(batch.offset, batch.bytes, (outcome) => {
      if (this.#stopped) return;
      if (outcome.ok) this.#written(batch);
      else if (outcome.failure.kind === 'full') this.#hold(batch, 'full');
      else if (outcome.failure.kind === 'deleted' && this.#options.isOnlyCopy?.())
        this.#hold(batch, 'deleted');
      else this.#options.failed(outcome.failure);
    });
  }

  #hold(batch: WriteBatch, type: 'full' | 'deleted'): void {
    const wasHeld = this.held;
    this.#retry = this.#options.clock.setTimer(limits.fullRetryMs, () => this.#attempt(batch));
    if (!wasHeld) this.#options.observe({ type });
  }

  #written(batch: WriteBatch): void {
    const { clock, observe, committed } = this.#options;
    if (this.held) observe({ type: 'room' });
    this.#retry = undefined;
    this.#current = undefined;
    // A buffer that grew for a single large record is not reused.
    if (batch.length <= limits.writeBytesMax) this.#spare = batch.memory;
    this.#queuedBytes -= batch.length;
    const durationMs = clock.nowMs() - this.#startedMs;
    observe({ type: 'committed', records: batch.durables.length, bytes: batch.length, durationMs });
    committed();
    for (const durable of batch.durables) durable();
    for (const settled of batch.settled) settled();
    this.#writeSoon();
  }
}
