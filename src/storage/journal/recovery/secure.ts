import type { DiskFile } from '../../../foundation/host/index.ts';
import { segmentFileName } from '../names.ts';
import type { JournalLocation } from '../place.ts';
import { awaitDiskOperation, type DiskCoroutine, DiskStepFailure, tryDiskOperation } from '../steps.ts';
import type { JournalWriteByteRange } from './walk.ts';

/**
 * Makes the last write durable before recovery builds on it. It may be readable without being on the medium:
 * its process was killed before it completed, or it failed and the kernel kept the unwritten pages in memory
 * (Rebello et al., "Can Applications Recover from fsync Failures?", 2020). A sync would not help in the
 * second case, so it is written again. All earlier writes were durable when it began.
 */
export function* makeLastWriteDurable(
  { disk, folder }: JournalLocation,
  { number, from, to }: JournalWriteByteRange,
): DiskCoroutine<void> {
  const path = `${folder}/${segmentFileName(number)}`;
  const file = yield* awaitDiskOperation<DiskFile>((done) =>
    disk.open(path, { create: false, writeThrough: true }, done),
  );
  try {
    const bytes = yield* awaitDiskOperation<Uint8Array>((done) => file.read(from, to - from, done));
    const written = yield* tryDiskOperation<void>((done) => file.write(from, bytes, done));
    if (written.ok) return;
    if (written.failure.kind !== 'full') throw new DiskStepFailure(written.failure);
    // There is no space to rewrite the data, as on a copy-on-write file system, so only sync it. That is
    // enough after a killed process, but not after a failed write.
    yield* awaitDiskOperation<void>((done) => file.sync(done));
  } finally {
    yield* tryDiskOperation<void>((done) => file.close(done));
  }
}
