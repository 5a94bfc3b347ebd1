import type { DiskFile } from '../../foundation/host/index.ts';
import { must } from '../../foundation/std/index.ts';
import { segmentFileName } from './names.ts';
import type { JournalLocation } from './place.ts';
import { awaitDiskOperation, type DiskCoroutine, DiskStepFailure, tryDiskOperation } from './steps.ts';
import { headerBlockBytes, zeroBytes } from './wire.ts';

/**
 * A zero-filled file that records overwrite. Its blocks are allocated, so a write needs no new space and
 * changes no metadata. Records may be assigned offsets in it before it exists.
 */
export class JournalSegment {
  readonly number: number;
  /**
   * The bytes assigned to records, from the start of the file. It is 0 before the first record, and at most
   * `plannedBytes`.
   */
  usedBytes = 0;
  #plannedBytes: number;
  /** The durable size of the file, including its zeros. */
  #sizeBytes = 0;
  /** The bytes of zeros that `make` has durably written so far. */
  #filledBytes = 0;
  #file: DiskFile | undefined;

  constructor(number: number, plannedBytes: number) {
    this.number = number;
    this.#plannedBytes = plannedBytes;
  }

  get plannedBytes(): number {
    return this.#plannedBytes;
  }

  /** Whether it may be written to. */
  get ready(): boolean {
    return this.#sizeBytes === this.#plannedBytes;
  }

  get file(): DiskFile {
    return must(this.#file, 'a segment is prepared before it is used');
  }

  /** Bytes still available for frames. */
  get leftBytes(): number {
    return this.#plannedBytes - Math.max(this.usedBytes, headerBlockBytes);
  }

  /** Plans the segment's size for at least `bytes` of frames. */
  planFor(bytes: number): void {
    this.#plannedBytes = Math.max(this.#plannedBytes, headerBlockBytes + bytes);
  }

  /** Reduces the planned size to the records already assigned. Returns false if that saves nothing. */
  shrink(): boolean {
    const neededBytes = Math.max(this.usedBytes, this.#sizeBytes);
    if (this.usedBytes === 0 || neededBytes === this.#plannedBytes) return false;
    this.#plannedBytes = neededBytes;
    return true;
  }

  /**
   * Creates the file, or its missing part, and may be called again after a failure. If the whole file does
   * not fit on the disk, its space is released, because a snapshot may need that space in order to compact
   * the journal.
   */
  *make({ disk, folder }: JournalLocation): DiskCoroutine<void> {
    const path = `${folder}/${segmentFileName(this.number)}`;
    this.#file ??= yield* awaitDiskOperation<DiskFile>((done) =>
      disk.open(path, { create: true, writeThrough: true }, done),
    );
    const toBytes = this.#plannedBytes;
    const sizeBytes = this.#sizeBytes;
    try {
      yield* this.#fill(this.#file, toBytes);
    } catch (error) {
      if (error instanceof DiskStepFailure && error.failure.kind === 'full')
        yield* this.#releaseSpace(this.#file);
      throw error;
    }
    if (sizeBytes === 0) yield* awaitDiskOperation<void>((done) => disk.syncDirectory(folder, done));
    this.#sizeBytes = toBytes;
  }

  /** Closes the file after any write in flight. A failure is ignored, because all writes are durable. */
  *close(): DiskCoroutine<void> {
    const file = this.#file;
    this.#file = undefined;
    if (file !== undefined) yield* tryDiskOperation<void>((done) => file.close(done));
  }

  *#fill(file: DiskFile, toBytes: number): DiskCoroutine<void> {
    while (this.#filledBytes < toBytes) {
      const position = this.#filledBytes;
      const part = zeroBytes.subarray(0, toBytes - position);
      yield* awaitDiskOperation<void>((done) => file.write(position, part, done));
      this.#filledBytes += part.byteLength;
    }
  }

  *#releaseSpace(file: DiskFile): DiskCoroutine<void> {
    this.#filledBytes = this.#sizeBytes;
    yield* tryDiskOperation<void>((done) => file.truncate(this.#filledBytes, done));
  }
}
