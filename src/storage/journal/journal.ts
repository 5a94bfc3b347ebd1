import type { Clock, Disk, DiskFailure, DiskLock } from '../../foundation/host/index.ts';
import { assert, type Observe } from '../../foundation/std/index.ts';
import { GroupCommit } from './commit.ts';
import type { JournalEvent } from './events.ts';
import { limits } from './limits.ts';
import type { RecoveredJournalState } from './recovery/recover.ts';
import { verifySnapshot } from './recovery/snapshot.ts';
import type { JournalSegment } from './segment.ts';
import { SegmentPreallocator } from './segment-preallocator.ts';
import { type SnapshotSource, writeSnapshot } from './snapshot-writer.ts';
import {
  awaitDiskOperation,
  type DiskCoroutine,
  DiskStepFailure,
  runDiskCoroutine,
  tryDiskOperation,
} from './steps.ts';
import { journalFrameHeaderBytes } from './wire.ts';

export type Refusal = 'full' | 'busy' | 'stopped';

export type SnapshotOutcome =
  | { readonly ok: true; readonly position: number; readonly bytes: number }
  /**
   * The snapshot was aborted. The journal continues with its previous snapshot, unless the failure was
   * `fatal`.
   */
  | { readonly ok: false; readonly failure: DiskFailure };

/**
 * An append-only log of records. An accepted record never fails alone: either it and all earlier ones become
 * durable, or the journal fails (`fatal`) and the process has to stop.
 */
export interface Journal {
  /**
   * Appends a record of 1 byte to 8 MiB, and copies its bytes. Returns false if it is refused: `refusing`
   * gives the reason, and an event that `makesRoom` follows. Otherwise `durable` is called later, in the
   * order of the appends, unless the process stops first. After a crash, a record that was not reported
   * durable may or may not be there.
   */
  append(record: Uint8Array, durable: () => void): boolean;
  /**
   * Why the last append was refused; undefined once a retry may succeed. `full`: no disk space; `busy`: the
   * queue is full; `stopped`: closed, or after `fatal`.
   */
  readonly refusing: Refusal | undefined;
  /** Whether the journal waits for disk space. It may not have refused an append yet. */
  readonly isFull: boolean;
  /** The bytes that are appended but not durable yet. */
  readonly queuedBytes: number;
  /** The position of the next record, which is the number of records ever appended. */
  readonly position: number;
  /** Bytes appended since the newest snapshot. */
  readonly bytesSinceSnapshot: number;
  /**
   * Whether a snapshot is due although few bytes were appended. Every start begins a segment, and only a
   * snapshot removes those files.
   */
  readonly isFragmented: boolean;
  /**
   * Writes a snapshot of all records so far while appends continue, and then removes the files that it
   * replaces. Returns false if one is already in progress, or the journal has stopped.
   */
  snapshot(source: SnapshotSource, done: (outcome: SnapshotOutcome) => void): boolean;
  /** Reads the chunks of the newest snapshot. `done` gets undefined if there is none, or it is unreadable. */
  readSnapshot(done: (chunks: readonly Uint8Array[] | undefined) => void): void;
  /**
   * Makes queued records durable, aborts a snapshot in progress, and unlocks the folder. On a full disk it
   * waits for space. Call it once.
   */
  close(done: () => void): void;
}

export interface JournalResources {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly folder: string;
  readonly segmentBytes: number;
  readonly olderSnapshots: number;
  readonly observe: Observe<JournalEvent>;
  readonly fatal: (failure: DiskFailure) => void;
  readonly isOnlyCopy?: (() => boolean) | undefined;
  readonly lock: DiskLock;
  readonly past: RecoveredJournalState;
}

/** A recovered journal. New records start in a new segment. */
export class OpenedJournal implements Journal {
  readonly #opened: JournalResources;
  readonly #commit: GroupCommit;
  readonly #preallocator: SegmentPreallocator;
  #position: number;
  #bytesSinceSnapshot: number;
  #isFragmented: boolean;
  #refusing: Refusal | undefined;
  /**
   * The segment that receives the next record, if it fits. Undefined until the disk has had space for the
   * first segment.
   */
  #segment: JournalSegment | undefined;
  #snapshotInProgress = false;
  #snapshotEnded: (() => void) | undefined;
  /** A callback that cancels a snapshot's wait for earlier records, if those cannot become durable. */
  #reviewWait: (() => void) | undefined;
  #started = false;
  #stopped = false;
  #failure: DiskFailure | undefined;

  constructor(opened: JournalResources) {
    const { clock, past } = opened;
    this.#opened = opened;
    const observe = (event: JournalEvent): void => {
      opened.observe(event);
      if (event.type === 'full') this.#reviewWait?.();
    };
    this.#position = past.position;
    this.#bytesSinceSnapshot = past.bytes;
    this.#isFragmented = past.segments >= limits.fragmentedSegmentsMin;
    const worthTrying = (): void => {
      if (this.#refusing !== 'stopped') this.#refusing = undefined;
    };
    const failed = (failure: DiskFailure): void => this.#fail(failure);
    this.#commit = new GroupCommit({
      clock,
      observe,
      committed: worthTrying,
      failed,
      isOnlyCopy: opened.isOnlyCopy,
    });
    const ready = (): void => {
      worthTrying();
      this.#commit.resume();
    };
    const { nextNumber } = past;
    this.#preallocator = new SegmentPreallocator({ ...opened, observe, nextNumber, ready, failed });
  }

  get refusing(): Refusal | undefined {
    return this.#refusing;
  }

  get isFull(): boolean {
    return this.#commit.held || this.#preallocator.full;
  }

  get queuedBytes(): number {
    return this.#commit.queuedBytes;
  }

  get position(): number {
    return this.#position;
  }

  get bytesSinceSnapshot(): number {
    return this.#bytesSinceSnapshot;
  }

  get isFragmented(): boolean {
    return this.#isFragmented;
  }

  /** Creates the first segment, unless the disk is full. After a failure the journal is unusable. */
  *start(): DiskCoroutine<void> {
    yield* this.#retire();
    this.#preallocator.prepare();
    yield* after((done) => this.#preallocator.whenSettled(done));
    if (this.#failure !== undefined) {
      yield* this.#preallocator.close();
      throw new DiskStepFailure(this.#failure);
    }
    this.#preallocator.yields = true;
    // Removes obsolete files again, because on a full disk the last segment may be removed too.
    if (this.#preallocator.full) yield* this.#retire();
    this.#started = true;
    this.#preallocator.yields = false;
  }

  append(record: Uint8Array, durable: () => void): boolean {
    const { byteLength } = record;
    assert(byteLength > 0 && byteLength <= limits.recordBytesMax, 'a record is 1 byte to 8 MiB long');
    const bytes = journalFrameHeaderBytes + byteLength;
    const segment = this.#placeFor(bytes);
    if (typeof segment === 'string') {
      this.#refusing = segment;
      return false;
    }
    this.#refusing = undefined;
    this.#commit.add(segment, record, this.#position, durable);
    this.#position++;
    this.#bytesSinceSnapshot += byteLength;
    if (segment.usedBytes * 2 > segment.plannedBytes) this.#preallocator.prepare();
    return true;
  }

  snapshot(source: SnapshotSource, done: (outcome: SnapshotOutcome) => void): boolean {
    if (this.#snapshotInProgress || this.#stopped) return false;
    this.#snapshotInProgress = true;
    const { observe, clock } = this.#opened;
    const position = this.#position;
    const bytesBefore = this.#bytesSinceSnapshot;
    const startedMs = clock.nowMs();
    const next = source(position);
    // Suspend the preallocator's retries during the snapshot, because the snapshot may free the disk space
    // that the preallocator needs.
    this.#preallocator.yields = true;
    runDiskCoroutine(this.#makeSnapshot(position, next), (outcome) => {
      this.#snapshotInProgress = false;
      this.#preallocator.yields = false;
      if (outcome.ok) {
        this.#bytesSinceSnapshot -= bytesBefore;
        this.#isFragmented = false;
        const bytes = outcome.value;
        observe({ type: 'snapshot', position, bytes, durationMs: clock.nowMs() - startedMs });
        done({ ok: true, position, bytes });
      } else {
        const { failure } = outcome;
        if (failure !== this.#failure) observe({ type: 'snapshot-failed', position, failure });
        done(outcome);
      }
      this.#snapshotEnded?.();
    });
    return true;
  }

  readSnapshot(done: (chunks: readonly Uint8Array[] | undefined) => void): void {
    const { clock, past } = this.#opened;
    const position = past.segmentIndex.newestSnapshot;
    if (position === undefined) {
      clock.setTimer(0, () => done(undefined));
      return;
    }

    const chunks: Uint8Array[] = [];
    const reading = verifySnapshot(this.#opened, position, (chunk) => chunks.push(chunk));
    runDiskCoroutine(reading, (read) => done(read.ok && read.value.kind === 'whole' ? chunks : undefined));
  }

  close(done: () => void): void {
    this.#stopped = true;
    this.#refusing = 'stopped';
    runDiskCoroutine(this.#closing(), done);
  }

  #placeFor(bytes: number): JournalSegment | Refusal {
    if (this.#stopped) return 'stopped';
    if (this.#commit.held) return 'full';
    if (this.#commit.queuedBytes + bytes > limits.queueBytesMax) return 'busy';
    const segment = this.#segment;
    // Refuse the append, because the records already assigned to this segment are waiting for disk space.
    if (segment?.ready === false && this.#preallocator.full) return 'full';
    if (segment !== undefined && segment.leftBytes >= bytes) return segment;
    const next = this.#preallocator.take(bytes);
    if (next === undefined) return this.#preallocator.full ? 'full' : 'busy';
    this.#segment = next;
    this.#opened.past.segmentIndex.addSegment({ number: next.number, first: this.#position });
    this.#opened.observe({ type: 'segment', number: next.number, bytes: next.plannedBytes });
    return next;
  }

  *#makeSnapshot(position: number, next: () => Uint8Array | undefined): DiskCoroutine<number> {
    const { disk, folder, past } = this.#opened;
    const givenUp = (): DiskFailure | undefined => this.#abortReason(position);
    const covered = (done: () => void): void => this.#whenCovered(position, done);
    // Waits for a preallocation in progress, which would take the space that the snapshot needs.
    if (this.#preallocator.full) yield* after((done) => this.#preallocator.whenSettled(done));
    const bytes = yield* writeSnapshot({ disk, folder, position, next, givenUp, covered });
    yield* this.#syncDirectory();
    past.segmentIndex.addSnapshot(position);
    yield* this.#retire();
    return bytes;
  }

  #abortReason(position: number): DiskFailure | undefined {
    if (this.#stopped) return { kind: 'closed', message: 'The journal is closed.' };
    // Abort the snapshot to avoid a deadlock: it waits for earlier records to become durable, while those
    // records wait for the disk space that the snapshot occupies.
    const inVain =
      (this.#preallocator.holdsRecords || this.#commit.held) && this.#commit.isKeptWaiting(position);
    return inVain
      ? { kind: 'full', message: 'Records before the snapshot wait for disk space.' }
      : undefined;
  }

  #whenCovered(position: number, done: () => void): void {
    let isOver = false;
    const end = (): void => {
      if (isOver) return;
      isOver = true;
      this.#reviewWait = undefined;
      done();
    };
    this.#reviewWait = () => {
      if (this.#abortReason(position) !== undefined) end();
    };
    this.#reviewWait();
    if (!isOver) this.#commit.whenDurable(position, end);
  }

  /**
   * Makes the name of an installed snapshot durable. A failure leaves the state on disk unknown, so it is
   * fatal.
   */
  *#syncDirectory(): DiskCoroutine<void> {
    const { disk, folder, clock } = this.#opened;
    for (;;) {
      const synced = yield* tryDiskOperation<void>((done) => disk.syncDirectory(folder, done));
      if (synced.ok) return;
      const { failure } = synced;
      if (failure.kind !== 'too-many-open') this.#fail(failure);
      if (this.#stopped) throw new DiskStepFailure(failure);
      yield* after((done) => clock.setTimer(limits.fullRetryMs, done));
    }
  }

  /**
   * On a full disk the last segment is also removed, if a snapshot covers it and it takes no more records.
   */
  *#retire(): DiskCoroutine<void> {
    const { past, olderSnapshots } = this.#opened;
    const isUsedUp = this.#segment === undefined || this.#refusing === 'full';
    if (this.#preallocator.full && isUsedUp && past.segmentIndex.covers(this.#position, olderSnapshots)) {
      this.#segment = undefined;
      past.segmentIndex.endSegments(this.#position);
    }
    yield* this.#commit.closeWritten(this.#segment);
    yield* past.segmentIndex.retire(this.#opened);
  }

  *#closing(): DiskCoroutine<void> {
    yield* after((done) => this.#commit.whenDurable(this.#position, done));
    this.#preallocator.stop();
    yield* after((done) => this.#preallocator.whenSettled(done));
    yield* after((done) => this.#whenSnapshotEnded(done));
    yield* this.#preallocator.close();
    yield* this.#commit.close();
    if (this.#segment !== undefined) yield* this.#segment.close();
    yield* after((done) => this.#opened.lock.release(done));
  }

  #whenSnapshotEnded(done: () => void): void {
    if (this.#snapshotInProgress) this.#snapshotEnded = done;
    else done();
  }

  #fail(failure: DiskFailure): void {
    if (this.#failure !== undefined) return;
    this.#failure = failure;
    this.#stopped = true;
    this.#refusing = 'stopped';
    this.#commit.stop();
    this.#preallocator.stop();
    if (!this.#started) return;
    this.#opened.observe({ type: 'fatal', failure });
    this.#opened.fatal(failure);
  }
}

function after(wait: (done: () => void) => void): DiskCoroutine<void> {
  return awaitDiskOperation<void>((done) => wait(() => done({ ok: true, value: undefined })));
}
