/**
 * Says how to rescue SQLite files that were deleted while this process has them open. Linux keeps such a file
 * readable under /proc until the process ends.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { shellQuote } from '../../../foundation/std/index.ts';
import type { LogFields } from '../../../foundation/telemetry/index.ts';
import type { DataInventory } from '../../data-folder/index.ts';
import { limits } from '../limits.ts';

export interface OpenFile {
  readonly path: string;
  readonly dev: number;
  readonly ino: number;
}

export function isAt({ dev, ino }: OpenFile, path: string): boolean {
  try {
    const found = statSync(path);
    return found.ino === ino && found.dev === dev;
  } catch {
    return false;
  }
}

/** The latest inventory of each folder in which this process has a database. */
const inventories = new Map<string, DataInventory>();

/** @internal Lets a rescue bring back the identity and the records, which no process keeps open. */
export function keepForRescue(inventory: DataInventory): void {
  inventories.set(inventory.root, inventory);
}

/** The log line about files that are gone. A database comes before its write-ahead log. */
export function describeRescue(gone: readonly OpenFile[]): LogFields {
  const inventory = [...inventories.values()].find(({ root }) =>
    gone.some(({ path }) => isInside(root, path)),
  );
  const root = inventory?.root ?? sep;
  const shown = (paths: readonly string[]): string => paths.map((path) => pathFrom(root, path)).join(', ');

  const databases = new Set(gone.map(({ path }) => databaseOf(path)));
  const problem =
    `Data was deleted, moved or replaced${inventory ? ` in ${root}` : ''}, so nothing can be written to ` +
    `${shown([...databases])}. If it was moved, move it back.`;
  if (process.platform !== 'linux')
    return { error: `${problem} Otherwise stop the service, and restore a backup.` };

  const missing = (inventory?.entries ?? []).filter((path) => !existsSync(path));
  const lost = [...new Set(missing.map(databaseOf)).difference(databases)];
  const sentences = [
    problem,
    'Otherwise DO NOT STOP THIS PROCESS yet, because it has the only copy.',
    'Run the command in `rescue` on this machine, and any other rescue in the logs, before you restart.',
    'It overwrites nothing, so first move away any file that has taken the place of a database.',
  ];
  if (lost.length > 0) {
    const more = lost.length > limits.lostEntriesNamedMax ? ' and more' : '';
    sentences.push(
      `It cannot save ${shown(lost.toSorted().slice(0, limits.lostEntriesNamedMax))}${more}.`,
      'Unless another rescue does, only a backup has that. Restoring a whole backup undoes the rescue.',
    );
  }
  return { error: sentences.join(' '), rescue: rescueCommand(gone, root, inventory?.records ?? new Map()) };
}

/**
 * The command has no double quote and no backslash, which the log would escape. The records come first, so
 * that a start after a failed copy is refused instead of beginning empty.
 */
function rescueCommand(gone: readonly OpenFile[], root: string, records: DataInventory['records']): string {
  const quoted = (path: string): string => shellQuote(pathFrom(root, path));
  const descriptors = `/proc/${process.pid}/fd`;
  const sourceOf = (file: OpenFile): string | undefined =>
    readdirSync(descriptors)
      .map((name) => join(descriptors, name))
      .find((each) => isAt(file, each));

  const lostRecords = [...records].filter(([path]) => !existsSync(path));
  const files = [...lostRecords.map(([path]) => path), ...gone.map(({ path }) => path)];
  const folders = [...new Set(files.flatMap(missingFoldersAbove))].sort();

  // Instances that share a database each log a command for it.
  const copyStepOf = (file: OpenFile): string => {
    const source = sourceOf(file);
    const target = quoted(file.path);
    return `(cmp -s ${source} ${target} || cat ${source} > ${target})`;
  };

  const steps = [
    'umask 077',
    'set -C',
    `mkdir -p ${[root, ...folders.filter((each) => each !== root)].map(shellQuote).join(' ')}`,
    `cd ${shellQuote(root)}`,
    // Another process's command may have written a record already.
    ...lostRecords.map(
      ([path, bytes]) =>
        `(test -e ${quoted(path)} || echo ${bytes.toString('base64')} | base64 -d > ${quoted(path)})`,
    ),
    ...gone.map(copyStepOf),
    // Root may run it, while the service has a user of its own.
    `chown ${process.getuid?.()}:${process.getgid?.()} ${[...folders, ...files].map(quoted).join(' ')}`,
    'sync',
    'echo The data is saved. If the logs have another rescue, run that too. Then restart.',
  ];
  return `(${steps.join(' && ')})`;
}

const databaseOf = (path: string): string => path.replace(/-(wal|shm)$/, '');

const isInside = (folder: string, path: string): boolean => path.startsWith(join(folder, sep));

const pathFrom = (root: string, path: string): string =>
  root !== sep && isInside(root, path) ? relative(root, path) : path;

function missingFoldersAbove(path: string): string[] {
  const folder = dirname(path);
  return existsSync(folder) ? [] : [folder, ...missingFoldersAbove(folder)];
}
