import type { Disk, DiskFile } from '../../../foundation/host/index.ts';
import {
  type JournalFileListing,
  planQuarantineFileRotation,
  quarantineFileName,
  segmentFileName,
} from '../names.ts';
import { type JournalLocation, withFile } from '../place.ts';
import { awaitDiskOperation, type DiskCoroutine, DiskStepFailure, tryDiskOperation } from '../steps.ts';

/** Keeps damaged bytes for inspection, where later recoveries ignore them. */
export class JournalQuarantine {
  readonly #place: JournalLocation;
  readonly #turn: number;
  #tooOld: readonly string[];

  constructor(place: JournalLocation, asides: JournalFileListing['asides']) {
    this.#place = place;
    const { turn, tooOld } = planQuarantineFileRotation(asides);
    this.#turn = turn;
    this.#tooOld = tooOld;
  }

  *file(name: string): DiskCoroutine<void> {
    yield* this.#makeRoom();
    const { disk, folder } = this.#place;
    const to = `${folder}/${quarantineFileName(name, this.#turn)}`;
    yield* awaitDiskOperation<void>((done) => disk.rename(`${folder}/${name}`, to, done));
    yield* awaitDiskOperation<void>((done) => disk.syncDirectory(folder, done));
  }

  /**
   * Quarantines all records of these segments, from `offset` in the first. It works from last to first, so
   * that after a crash the same damage is found again. Returns the segments that were removed entirely.
   */
  *records<S extends { readonly number: number }>(
    segments: readonly S[],
    offset: number,
  ): DiskCoroutine<readonly S[]> {
    // The first segment keeps its records before the damage.
    const gone = segments.slice(offset === 0 ? 0 : 1);
    for (const segment of [...gone].reverse()) yield* this.file(segmentFileName(segment.number));
    const [first] = segments;
    if (first !== undefined && offset > 0) yield* this.#tail(segmentFileName(first.number), offset);
    return gone;
  }

  *#tail(name: string, offset: number): DiskCoroutine<void> {
    yield* this.#makeRoom();
    const { disk, folder } = this.#place;
    const to = `${folder}/${quarantineFileName(name, this.#turn)}`;
    yield* withFile(this.#place, name, function* (file) {
      const size = yield* awaitDiskOperation<number>((done) => file.size(done));
      const bytes = yield* awaitDiskOperation<Uint8Array>((done) => file.read(offset, size - offset, done));
      // On a full disk the copy is skipped, so that the durable records can still be read.
      yield* keep(disk, to, withoutZeros(bytes));
      yield* awaitDiskOperation<void>((done) => disk.syncDirectory(folder, done));
      yield* awaitDiskOperation<void>((done) => file.truncate(offset, done));
      yield* awaitDiskOperation<void>((done) => file.sync(done));
    });
  }

  *#makeRoom(): DiskCoroutine<void> {
    const { disk, folder } = this.#place;
    for (const name of this.#tooOld)
      yield* tryDiskOperation<void>((done) => disk.remove(`${folder}/${name}`, done));
    this.#tooOld = [];
  }
}

/** Writes the bytes to a separate file, if the disk has space. */
function* keep(disk: Disk, to: string, bytes: Uint8Array): DiskCoroutine<void> {
  const opened = yield* tryDiskOperation<DiskFile>((done) =>
    disk.open(to, { create: true, writeThrough: true }, done),
  );
  if (!opened.ok) {
    if (opened.failure.kind !== 'full') throw new DiskStepFailure(opened.failure);
    return;
  }
  const written = yield* tryDiskOperation<void>((done) => opened.value.write(0, bytes, done));
  yield* awaitDiskOperation<void>((done) => opened.value.close(done));
  if (written.ok) return;
  if (written.failure.kind !== 'full') throw new DiskStepFailure(written.failure);
  yield* tryDiskOperation<void>((done) => disk.remove(to, done));
}

/** Removes trailing zeros. */
function withoutZeros(bytes: Uint8Array): Uint8Array {
  let length = bytes.byteLength;
  while (length > 0 && bytes[length - 1] === 0) length--;
  return bytes.subarray(0, length);
}
