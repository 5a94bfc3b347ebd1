import type { DiskFailure, DiskFile } from '../../foundation/host/index.ts';
import { assert } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';
import { snapshotFileName, temporarySnapshotFileName } from './names.ts';
import type { JournalLocation } from './place.ts';
import { awaitDiskOperation, type DiskCoroutine, DiskStepFailure, tryDiskOperation } from './steps.ts';
import { headerBlockBytes, journalFrameHeaderBytes, writeHeaderBlock, writeJournalFrame } from './wire.ts';

/**
 * The source of a snapshot. It is called once inside `snapshot`, and returns a function that yields one chunk
 * per call until there are none. The chunks must cover all records before `position`, and may include effects
 * of later ones, which are replayed on top. A chunk has 1 byte to 8 MiB, and is copied.
 */
export type SnapshotSource = (position: number) => () => Uint8Array | undefined;

export interface WriteSnapshotOptions extends JournalLocation {
  readonly position: number;
  readonly next: () => Uint8Array | undefined;
  /** Returns the reason to abort, or undefined to continue. */
  readonly givenUp: () => DiskFailure | undefined;
  /** Calls back once all records before `position` are durable, or the snapshot is aborted. */
  readonly covered: (done: () => void) => void;
}

/**
 * Writes a snapshot to a temporary file and renames it into place; the caller must still sync the directory
 * to make the rename durable. Returns the snapshot's size in bytes. Each write is write-through, because one
 * large sync at the end would delay all concurrent commits.
 */
export function* writeSnapshot(plan: WriteSnapshotOptions): DiskCoroutine<number> {
  const { disk, folder, position } = plan;
  const temporary = `${folder}/${temporarySnapshotFileName(position)}`;
  const file = yield* awaitDiskOperation<DiskFile>((done) =>
    disk.open(temporary, { create: true, writeThrough: true }, done),
  );
  try {
    const bytes = yield* writeAll(plan, file);
    yield* awaitDiskOperation<void>((done) => file.close(done));
    // Waits until the records that the snapshot covers are durable. Otherwise a crash could leave a gap
    // between those records and the snapshot.
    yield* awaitDiskOperation<void>((done) => plan.covered(() => done({ ok: true, value: undefined })));
    stopIfGivenUp(plan);
    yield* awaitDiskOperation<void>((done) =>
      disk.rename(temporary, `${folder}/${snapshotFileName(position)}`, done),
    );
    return bytes;
  } catch (error) {
    yield* tryDiskOperation<void>((done) => file.close(done));
    yield* tryDiskOperation<void>((done) => disk.remove(temporary, done));
    throw error;
  }
}

function* writeAll(plan: WriteSnapshotOptions, file: DiskFile): DiskCoroutine<number> {
  // Discards the remains of an aborted snapshot at the same position.
  yield* awaitDiskOperation<void>((done) => file.truncate(0, done));
  const part = new SnapshotPart();
  part.header(plan.position);
  let chunks = 0;
  let written = 0;
  for (let ended = false; !ended;) {
    while (part.length < limits.snapshotTurnBytes) {
      const chunk = plan.next();
      if (chunk === undefined) {
        ended = true;
        part.footer(chunks, written + part.length + headerBlockBytes);
        break;
      }
      part.chunk(chunk, chunks++);
    }
    const bytes = part.take();
    const position = written;
    yield* awaitDiskOperation<void>((done) => file.write(position, bytes, done));
    written += bytes.byteLength;
    stopIfGivenUp(plan);
  }
  return written;
}

function stopIfGivenUp(plan: WriteSnapshotOptions): void {
  const reason = plan.givenUp();
  if (reason !== undefined) throw new DiskStepFailure(reason);
}

/** The bytes of a snapshot that are written in one event-loop turn. */
class SnapshotPart {
  #bytes = new Uint8Array(limits.snapshotTurnBytes + headerBlockBytes);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  header(position: number): void {
    this.#block('HFsnapsh', position, 0);
  }

  footer(chunks: number, fileBytes: number): void {
    this.#block('HFsnpend', chunks, fileBytes);
  }

  chunk(payload: Uint8Array, sequence: number): void {
    const { byteLength } = payload;
    assert(byteLength > 0 && byteLength <= limits.recordBytesMax, 'a chunk is 1 byte to 8 MiB long');
    this.#makeRoom(journalFrameHeaderBytes + byteLength);
    const into = { bytes: this.#bytes, view: this.#view };
    this.#length = writeJournalFrame(into, this.#length, { payload, sequence, opens: false });
  }

  /** Returns the buffered bytes, which must be written before the next chunk is added. */
  take(): Uint8Array {
    const taken = this.#bytes.subarray(0, this.#length);
    this.#length = 0;
    return taken;
  }

  #block(magic: 'HFsnapsh' | 'HFsnpend', one: number, other: number): void {
    this.#makeRoom(headerBlockBytes);
    writeHeaderBlock(new DataView(this.#bytes.buffer, this.#length), magic, one, other);
    this.#length += headerBlockBytes;
  }

  #makeRoom(bytes: number): void {
    if (this.#length + bytes <= this.#bytes.byteLength) return;
    const grown = new Uint8Array(this.#length + bytes);
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
    this.#view = new DataView(grown.buffer);
  }
}
