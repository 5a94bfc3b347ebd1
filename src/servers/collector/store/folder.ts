import { existsSync, mkdirSync, readdirSync, rmSync, statfsSync, statSync, truncateSync } from 'node:fs';
import path from 'node:path';

/** A telemetry file is named `<start in ms>.sqlite`. */
const slicePattern = /^\d{13}\.sqlite$/;

export function makeOwnerOnlyFolder(folder: string): void {
  // Logs may contain secrets, so only the owner can read the folder.
  mkdirSync(folder, { recursive: true, mode: 0o700 });
}

export function telemetryFilePathOf(folder: string, startMs: number): string {
  return path.join(folder, `${startMs}.sqlite`);
}

/** Returns the start times of the telemetry files, the oldest first. A deleted folder has none. */
export function listTelemetryFileStartTimes(folder: string): number[] {
  const names = fileNamesIn(folder).filter((name) => slicePattern.test(name));
  return names.map((name) => Number.parseInt(name, 10)).toSorted((a, b) => a - b);
}

function fileNamesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

export function hasTelemetryFile(folder: string, startMs: number): boolean {
  return existsSync(telemetryFilePathOf(folder, startMs));
}

/** Returns a telemetry file's size on disk, including its write-ahead log. */
export function telemetryFileSizeBytes(folder: string, startMs: number): number {
  const file = telemetryFilePathOf(folder, startMs);
  let bytes = 0;
  for (const each of [file, `${file}-wal`, `${file}-shm`]) {
    bytes += statSync(each, { throwIfNoEntry: false })?.size ?? 0;
  }
  return bytes;
}

/** Returns the free space of the disk that holds the folder. */
export function freeDiskBytes(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}

/**
 * Frees a telemetry file's disk space at once, even while it is being read. Windows cannot remove open files,
 * so any that remain are found at the next start.
 */
export function removeTelemetryFile(folder: string, startMs: number): void {
  const file = telemetryFilePathOf(folder, startMs);
  // The WAL index is not truncated, because readers have it memory-mapped.
  for (const each of [`${file}-wal`, file]) {
    if (existsSync(each)) truncateSync(each);
  }
  try {
    for (const each of [`${file}-wal`, `${file}-shm`, file]) rmSync(each, { force: true });
  } catch (error) {
    if (process.platform !== 'win32') throw error;
  }
}
