/** The end of a copy. If it is killed between any two steps, a repeat ends it, and `db accept` undoes it. */

import { must } from '../../../foundation/std/index.ts';
import {
  type DataHome,
  findCopiedFile,
  isSqliteFileGone,
  moveFileAside,
  recordCopiedFiles,
} from '../../../storage/data-folder/index.ts';
import type { CopyTarget } from '../../../storage/database/copy/index.ts';
import type { BegunMove } from './plan.ts';
import type { OpenMove } from './sources.ts';

export interface Copy extends OpenMove {
  readonly target: CopyTarget;
}

/** Closes SQLite to the services, opens PostgreSQL, and moves the files aside. */
export async function switchOver(
  copies: readonly Copy[],
  begun: readonly BegunMove[],
  home: DataHome,
): Promise<void> {
  // The records change first, so that the two databases of a service are never both open to it.
  for (const { record, file } of copies) record?.beginMove(file);
  for (const { target, source } of copies) await target.finish(source.fingerprint);

  for (const { name, file } of begun) {
    const copied = findCopiedFile(home, name, file);
    if (copied !== undefined && isSqliteFileGone(copied.file)) moveFileAside(copied);
  }
  moveSourcesAside(copies, home);

  for (const { record } of [...begun, ...copies]) record?.save();
}

/** The file of `serve` has no record, so it moves first, while the records keep the services stopped. */
function moveSourcesAside(copies: readonly Copy[], home: DataHome): void {
  const onePerFile = copies.filter((copy) => copy === copies.find(({ source }) => source === copy.source));
  const ordered = onePerFile.toSorted(
    (a, b) => Number(a.record !== undefined) - Number(b.record !== undefined),
  );

  const files = new Map(ordered.map(({ name, file }) => [name, file]));
  const copied = recordCopiedFiles(home, files, new Date());
  for (const { name, source } of ordered)
    moveFileAside(must(copied.get(name), 'a recorded file'), () => source[Symbol.dispose]());
}
