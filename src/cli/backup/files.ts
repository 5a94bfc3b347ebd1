import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { limits } from '../limits.ts';
import type { ArchiveEntry } from './entries.ts';

/**
 * Lists these paths of a folder, recursively. Symbolic links are followed, and sockets and pipes are skipped.
 */
export async function* readFolderTree(
  folder: string,
  paths: readonly string[],
): AsyncIterable<ArchiveEntry> {
  for (const path of paths) {
    const file = join(folder, path);
    const stats = await stat(file);
    const mode = stats.mode & 0o777;
    if (stats.isFile()) yield { path, mode, size: stats.size, body: contentOf(file, stats.size) };
    if (!stats.isDirectory()) continue;
    yield { path, mode, size: 0, body: undefined };
    const below = (await readdir(file)).sort().map((name) => `${path}/${name}`);
    yield* readFolderTree(folder, below);
  }
}

async function* contentOf(file: string, size: number): AsyncIterable<Uint8Array> {
  // Each read allocates a whole chunk, however small the file is.
  yield* createReadStream(file, { highWaterMark: Math.min(size + 1, limits.archiveChunkBytes) });
}

/** Writes entries into a new folder. They are on the disk when it resolves. */
export async function writeFolderTree(folder: string, entries: AsyncIterable<ArchiveEntry>): Promise<void> {
  const folders = new Set([folder]);
  await mkdir(folder, { recursive: true });
  for await (const { path, mode, body } of entries) {
    const file = join(folder, path);
    folders.add(dirname(file));
    if (body === undefined) await mkdir(file, { mode: mode | 0o700 });
    else await writeFile(file, body, { mode, flag: 'wx', flush: true });
  }
  for (const each of folders) await syncFolder(each);
}

/** Syncs a folder, so that its entries are durable. Windows cannot open a folder to sync it. */
export async function syncFolder(folder: string): Promise<void> {
  if (process.platform === 'win32') return;
  const handle = await open(folder);
  await handle.sync().finally(() => handle.close());
}
