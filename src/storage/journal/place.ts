import type { Disk, DiskFile } from '../../foundation/host/index.ts';
import { awaitDiskOperation, type DiskCoroutine, tryDiskOperation } from './steps.ts';

/** Where a journal's files are. */
export interface JournalLocation {
  readonly disk: Disk;
  readonly folder: string;
}

/** Opens a journal file, runs the given disk operations on it, and closes it. */
export function* withFile<T>(
  place: JournalLocation,
  name: string,
  use: (file: DiskFile) => DiskCoroutine<T>,
): DiskCoroutine<T> {
  const path = `${place.folder}/${name}`;
  const file = yield* awaitDiskOperation<DiskFile>((done) =>
    place.disk.open(path, { create: false }, done),
  );
  try {
    return yield* use(file);
  } finally {
    yield* tryDiskOperation<void>((done) => file.close(done));
  }
}
