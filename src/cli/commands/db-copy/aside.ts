import { mkdirSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { shellQuote } from '../../../foundation/std/index.ts';
import { copiedFolderName, realPathOf } from '../../../storage/data-folder/index.ts';
import type { OpenMove } from './sources.ts';

/**
 * Moves each SQLite file into a folder that backups leave out, and returns the commands that move it back.
 * `root` is the folder of the data. A file outside it may be on another disk, and stays on that.
 */
export function moveSourcesAside(moves: readonly OpenMove[], root: string): string[] {
  const time = new Date().toISOString().replaceAll(':', '-');
  const onePerFile = moves.filter((move) => move === moves.find(({ source }) => source === move.source));

  return onePerFile.map(({ name, file, source }) => {
    const isInRoot = realPathOf(dirname(file))
      .concat(sep)
      .startsWith(join(realPathOf(root), sep));
    const folder = join(isInRoot ? root : dirname(file), copiedFolderName, time, name);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    source.moveInto(folder);
    return `mv ${shellQuote(folder)}/* ${shellQuote(dirname(file))}`;
  });
}
