/**
 * Copies data that is in use as it was at one moment, which is what kill -9 would have left then. Open SQLite
 * databases are read through SQLite. Any other file is copied first, and again until it has stayed unchanged
 * from before its copy until after that moment.
 */
import { constants, existsSync, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { chmod, copyFile, mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import { compactSqliteCopy } from './compact.ts';
import { SqliteMoment } from './sqlite-moment.ts';

interface ListedFile {
  readonly source: string;
  readonly kind: 'folder' | 'open database' | 'file';
  readonly mode: number;
  /** Changes whenever a file must be copied again. */
  readonly version: string;
}

/** Files and folders by their path in the copy. A folder precedes its entries. */
export type FileListing = ReadonlyMap<string, ListedFile>;

/** Lists files and folders recursively. `roots` maps a path in the copy to its source. */
export function listFiles(roots: ReadonlyMap<string, string>): FileListing {
  const listing = new Map<string, ListedFile>();
  const visit = (path: string, source: string): void => {
    const file = describe(source);
    if (file === undefined) return;

    listing.set(path, file);
    if (file.kind !== 'folder') return;
    for (const name of readdirSync(source)) visit(join(path, name), join(source, name));
  };

  for (const [path, source] of roots) visit(path, source);
  return listing;
}

/** SQLite keeps these two files beside a database in WAL mode for as long as any program has it open. */
const hasWalFiles = (file: string): boolean =>
  existsSync(file) && ['-shm', '-wal'].every((ending) => existsSync(realpathSync(file) + ending));

function describe(source: string): ListedFile | undefined {
  const owner = source.replace(/-(shm|wal)$/, '');
  if (owner !== source && hasWalFiles(owner)) return undefined;

  // A file may vanish at any time, but a link that leads nowhere is an error.
  const own = lstatSync(source, { bigint: true, throwIfNoEntry: false });
  const stats = own?.isSymbolicLink() ? statSync(source, { bigint: true }) : own;
  if (stats === undefined) return undefined;

  const mode = Number(stats.mode) & 0o777;
  if (stats.isDirectory()) return { source, mode, kind: 'folder', version: 'folder' };
  if (!stats.isFile()) return undefined;
  if (hasWalFiles(source)) return { source, mode, kind: 'open database', version: String(stats.ino) };
  return { source, mode, kind: 'file', version: [stats.ino, stats.size, stats.ctimeNs].join() };
}

/** Returns the paths that were added, changed or removed. */
export function changedPaths(before: FileListing, after: FileListing): string[] {
  const paths = new Set([...after.keys(), ...before.keys()]);
  return [...paths].filter((path) => before.get(path)?.version !== after.get(path)?.version);
}

/** Rejects with `aborted` if a file keeps changing. The last call of `pinOthers` is at the copied moment. */
export async function copyOneMoment(
  list: () => FileListing,
  destination: string,
  pinOthers?: () => Promise<void>,
): Promise<void> {
  let copied: FileListing = new Map();
  let listing = list();

  for (let attempt = 0; attempt < limits.liveCopyAttemptsMax; attempt++) {
    // A write within one tick of the file system's clock would not change the listed time.
    await setTimeout(limits.fileTimeResolutionMs);
    for (const path of changedPaths(copied, listing))
      await mirror(listing.get(path), join(destination, path));
    copied = listing;

    const databases = [...copied].filter(([, { kind }]) => kind === 'open database');
    const moment = new SqliteMoment();
    try {
      await moment.pin(
        databases.map(([, { source }]) => source),
        pinOthers,
      );
      listing = list();
      if (changedPaths(copied, listing).length > 0) continue;

      for (const [path, { source, mode }] of databases) {
        await moment.copy(source, join(destination, path));
        compactSqliteCopy(join(destination, path));
        await chmod(join(destination, path), mode);
      }
      return;
    } finally {
      moment.close();
    }
  }

  const [path = ''] = changedPaths(copied, listing);
  const text = `${listing.get(path)?.source ?? path} keeps changing. Stop the service that writes it.`;
  throw new HoldfastError('aborted', text);
}

async function mirror(file: ListedFile | undefined, destination: string): Promise<void> {
  await rm(destination, { recursive: true, force: true });
  if (file?.kind === 'folder') await mkdir(destination, { mode: file.mode | 0o700 });
  if (file?.kind !== 'file') return;

  await copyFile(file.source, destination, constants.COPYFILE_FICLONE).catch((error: unknown) => {
    // The next listing shows that the file is gone.
    if (existsSync(file.source)) throw error;
  });
}
