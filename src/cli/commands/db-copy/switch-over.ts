/** The end of a copy. If it is killed between any two steps, a repeat ends it, and `db accept` undoes it. */

import {
  findCopiedFile,
  isSqliteFileGone,
  moveFileAside,
  recordCopiedFile,
} from '../../../storage/data-folder/index.ts';
import type { CopyTarget } from '../../../storage/database/copy/index.ts';
import type { BegunMove } from './plan.ts';
import type { OpenMove } from './sources.ts';

export interface Copy extends OpenMove {
  readonly target: CopyTarget;
}

/** Closes SQLite to the services, opens PostgreSQL, and moves the files aside. */
export async function switchOver(copies: readonly Copy[], begun: readonly BegunMove[]): Promise<void> {
  // The records change first, so that the two databases of a service are never both open to it.
  for (const { record, file } of copies) record?.beginMove(file);
  for (const { target, source } of copies) await target.finish(source.fingerprint);

  for (const { name, file, home } of begun) {
    const copied = findCopiedFile(home, name, file);
    if (copied !== undefined && isSqliteFileGone(copied.file)) moveFileAside(copied);
  }
  moveSourcesAside(copies);

  for (const { record } of [...begun, ...copies]) record?.save();
}

/** The file of `serve` has no record, so it moves first, while the records keep the services stopped. */
function moveSourcesAside(copies: readonly Copy[]): void {
  const onePerFile = copies.filter((copy) => copy === copies.find(({ source }) => source === copy.source));
  const ordered = onePerFile.toSorted(
    (a, b) => Number(a.record !== undefined) - Number(b.record !== undefined),
  );

  const time = new Date();
  const recorded = ordered.map(({ home, name, file, source }) => ({
    copied: recordCopiedFile(home, name, file, time),
    source,
  }));
  for (const { copied, source } of recorded) moveFileAside(copied, () => source[Symbol.dispose]());
}
