import { existsSync, mkdirSync, readdirSync, rmSync, statfsSync, statSync, truncateSync } from 'node:fs';
import path from 'node:path';

/** The slices of a folder: `<start in ms>.sqlite`, with what SQLite lays beside them. */

const slicePattern = /^(\d{13})\.sqlite(-wal|-shm)?$/;

export function makeFolder(folder: string): void {
  // Logs may say anything: they are for their owner alone.
  mkdirSync(folder, { recursive: true, mode: 0o700 });
}

export function fileOf(folder: string, startMs: number): string {
  return path.join(folder, `${startMs}.sqlite`);
}

/** Starts of the slices, the oldest first. */
export function slicesIn(folder: string): number[] {
  const starts = readdirSync(folder).flatMap((name) => {
    const [, start, beside] = slicePattern.exec(name) ?? [];
    return start === undefined || beside !== undefined ? [] : [Number(start)];
  });
  return starts.toSorted((a, b) => a - b);
}

/** On the disk, its journal included. */
export function bytesOf(folder: string, startMs: number): number {
  const file = fileOf(folder, startMs);
  let bytes = 0;
  for (const each of [file, `${file}-wal`, `${file}-shm`]) {
    bytes += statSync(each, { throwIfNoEntry: false })?.size ?? 0;
  }
  return bytes;
}

/** On the disk that the folder is on. */
export function freeBytesBeside(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}

/**
 * Frees a slice's disk space at once, even while it is being read. Windows cannot remove open files, so any
 * that remain are found at the next start.
 */
export function removeSlice(folder: string, startMs: number): void {
  const file = fileOf(folder, startMs);
  // The index of the journal is left whole: readers have it in their memory.
  for (const each of [`${file}-wal`, file]) {
    if (existsSync(each)) truncateSync(each);
  }
  try {
    for (const each of [`${file}-wal`, `${file}-shm`, file]) rmSync(each, { force: true });
  } catch (error) {
    if (process.platform !== 'win32') throw error;
  }
}
