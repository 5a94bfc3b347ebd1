import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { TelemetryBatch } from '../records.ts';
import type { TelemetryRejectionCounts } from '../refusals.ts';
import {
  freeDiskBytes,
  hasTelemetryFile,
  listTelemetryFileStartTimes,
  makeOwnerOnlyFolder,
  removeTelemetryFile,
  telemetryFileSizeBytes,
} from './folder.ts';
import { TelemetryFileWriter } from './slice.ts';
import { sqliteFailureKindOf } from './sqlite-failure.ts';

export interface TelemetryWriterOptions {
  readonly folder: string;
  /** The disk budget of all telemetry files together. */
  readonly bytesMax: number;
  readonly ageMaxMs: number;
  /** `limits.headroomBytes` by default. */
  readonly headroomBytes?: number | undefined;
}

export type TelemetryWriterEvent =
  /** A telemetry file was removed. All of its records arrived before `endMs`. */
  | {
      readonly type: 'dropped';
      readonly why: TelemetryDropReason;
      readonly startMs: number;
      readonly endMs: number;
    }
  /** A telemetry file cannot be written to any more, so another one was begun. */
  | { readonly type: 'damaged'; readonly startMs: number; readonly error: string };

export type TelemetryDropReason = 'age' | 'budget' | 'full-disk';

/**
 * Writes to the latest telemetry file (a SQLite file that covers one period), rotates the files, and deletes
 * the oldest.
 */
export class TelemetryWriter {
  readonly #options: TelemetryWriterOptions;
  readonly #observe: (event: TelemetryWriterEvent) => void;
  /** The sizes in bytes of the telemetry files that are no longer written to, oldest first. */
  readonly #closed = new Map<number, number>();
  /**
   * The current telemetry file. Undefined before the first write, and when the disk had no room for a new
   * file.
   */
  #slice: TelemetryFileWriter | undefined;
  /** The current telemetry file has reached its limit of instances or series. */
  #isAtCardinalityLimit = false;

  constructor(
    options: TelemetryWriterOptions,
    nowMs: number,
    observe: (event: TelemetryWriterEvent) => void,
  ) {
    this.#options = options;
    this.#observe = observe;
    const { folder } = options;
    makeOwnerOnlyFolder(folder);
    for (const startMs of listTelemetryFileStartTimes(folder))
      this.#closed.set(startMs, telemetryFileSizeBytes(folder, startMs));
    this.#resume(nowMs);
    this.#dropOld(nowMs);
  }

  /**
   * Stores all batches atomically. Returns, for each batch, the counts of records that exceeded the telemetry
   * file's cardinality limits. Throws `unavailable` if the disk write fails.
   */
  write(batches: readonly TelemetryBatch[], nowMs: number): TelemetryRejectionCounts[] {
    // Rotation is checked before the retry loop. Otherwise, on a full disk, every attempt would create
    // another telemetry file.
    try {
      this.#rotate(nowMs);
    } catch (error) {
      throw writeFailure(error);
    }

    for (let isSecond = false; ;) {
      try {
        const refused = this.#open(nowMs).write(batches, nowMs);
        this.#isAtCardinalityLimit ||= refused.some(({ isCrowded }) => isCrowded);
        this.#keepBudget(nowMs);
        return refused;
      } catch (error) {
        const failure = sqliteFailureKindOf(error);
        if (failure === 'full' && this.#dropOldest('full-disk', nowMs)) continue;
        if (failure !== 'damaged' || isSecond || this.#slice === undefined) throw writeFailure(error);
        isSecond = true;
        this.#observe({ type: 'damaged', startMs: this.#slice.startMs, error: describeError(error) });
        this.close();
      }
    }
  }

  /** Closes the current telemetry file. The next write opens a new file. */
  close(): void {
    const slice = this.#slice;
    if (slice === undefined) return;
    this.#slice = undefined;
    this.#isAtCardinalityLimit = false;
    slice.close();
    this.#closed.set(slice.startMs, telemetryFileSizeBytes(this.#options.folder, slice.startMs));
  }

  /** Closes the current telemetry file if it is full or old, or if someone has deleted it. */
  #rotate(nowMs: number): void {
    const { folder } = this.#options;
    const slice = this.#slice;
    if (slice === undefined) return;

    if (hasTelemetryFile(folder, slice.startMs)) {
      if (!this.#isWritable(slice.startMs, slice.bytes, nowMs)) this.close();
      return;
    }

    this.#observe({ type: 'damaged', startMs: slice.startMs, error: 'It was deleted.' });
    this.close();
    for (const startMs of this.#closed.keys()) {
      if (!hasTelemetryFile(folder, startMs)) this.#closed.delete(startMs);
    }
  }

  /** Returns the current telemetry file, and creates one if there is none. */
  #open(nowMs: number): TelemetryFileWriter {
    if (this.#slice !== undefined) return this.#slice;
    const { folder } = this.#options;
    let startMs = nowMs;
    while (this.#closed.has(startMs)) startMs += 1;
    try {
      makeOwnerOnlyFolder(folder);
      this.#slice = new TelemetryFileWriter(folder, startMs);
    } catch (error) {
      removeTelemetryFile(folder, startMs);
      throw error;
    }
    this.#dropOld(nowMs);
    return this.#slice;
  }

  /** Reopens the newest telemetry file after a restart, if it is still writable. */
  #resume(nowMs: number): void {
    const [startMs, bytes = 0] = [...this.#closed].at(-1) ?? [];
    if (startMs === undefined || !this.#isWritable(startMs, bytes, nowMs)) return;
    try {
      this.#slice = new TelemetryFileWriter(this.#options.folder, startMs);
      this.#closed.delete(startMs);
    } catch (error) {
      this.#observe({ type: 'damaged', startMs, error: describeError(error) });
    }
  }

  #isWritable(startMs: number, bytes: number, nowMs: number): boolean {
    const lengthMs = this.#isAtCardinalityLimit ? limits.crowdedSliceMs : limits.sliceMs;
    const isCurrent = nowMs >= startMs - limits.aheadMs && nowMs < startMs + lengthMs;
    return isCurrent && bytes < this.#capacityBytes * limits.sliceShare;
  }

  /**
   * The space available to all telemetry files. It accounts for a disk that is smaller than the budget, so
   * that a single file cannot fill the disk.
   */
  get #capacityBytes(): number {
    const { folder, bytesMax } = this.#options;
    return Math.min(bytesMax, this.#bytes + freeDiskBytes(folder));
  }

  /** The total size of all telemetry files. */
  get #bytes(): number {
    let bytes = this.#slice?.bytes ?? 0;
    for (const closed of this.#closed.values()) bytes += closed;
    return bytes;
  }

  #dropOld(nowMs: number): void {
    const oldestMs = nowMs - this.#options.ageMaxMs;
    while (this.#closed.size > 0 && this.#endOfOldest(nowMs) < oldestMs) this.#dropOldest('age', nowMs);
  }

  #keepBudget(nowMs: number): void {
    const { bytesMax, headroomBytes = limits.headroomBytes } = this.#options;
    let bytes = this.#bytes;
    while (bytes > bytesMax - headroomBytes) {
      const [oldest = 0] = this.#closed.values();
      if (!this.#dropOldest('budget', nowMs)) return;
      bytes -= oldest;
    }
  }

  /** Returns the end time of the oldest telemetry file, which is the start time of the next file. */
  #endOfOldest(nowMs: number): number {
    const [, second = this.#slice?.startMs ?? nowMs] = this.#closed.keys();
    return second;
  }

  /** Deletes the oldest telemetry file. Returns false if only the current file remains. */
  #dropOldest(why: TelemetryDropReason, nowMs: number): boolean {
    const [startMs] = this.#closed.keys();
    if (startMs === undefined) return false;
    const endMs = this.#endOfOldest(nowMs);
    removeTelemetryFile(this.#options.folder, startMs);
    this.#closed.delete(startMs);
    this.#observe({ type: 'dropped', why, startMs, endMs });
    return true;
  }
}

function writeFailure(error: unknown): unknown {
  // The folder may be deleted at any moment. The next write creates it again.
  const isDeleted = (error as NodeJS.ErrnoException).code === 'ENOENT';
  if (!isDeleted && sqliteFailureKindOf(error) === undefined) return error;

  const text = `The collector cannot write to its disk: ${describeError(error)}.`;
  return new HoldfastError('unavailable', text, { cause: error, retryAfterMs: limits.retryAfterMs });
}
