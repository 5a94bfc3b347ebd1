/**
 * `db copy` moves the SQLite files aside, and `db accept` moves them back. A file and its write-ahead log
 * cannot move in one step. The file leaves first and returns last, so it is never in use without its log.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isSqliteFileGone } from './database-records.ts';
import { copiedFolderName, type DataHome } from './home.ts';
import { identityFolderOf } from './identity.ts';
import { makeFolder } from './make-folder.ts';
import { realPathOf } from './real-path.ts';
import { isInside, storedPathOf } from './stored-path.ts';
import { writeRecordFile } from './write-record.ts';

export interface CopiedFile {
  /** Where its service used it. */
  readonly file: string;
  /** Where it is kept after the copy. */
  readonly aside: string;
}

/** The list is in the folder that it describes, so that both are deleted together and in no backup. */
const listFileOf = (home: DataHome): string => join(identityFolderOf(home), copiedFolderName, 'files.json');

const logOf = (file: string): string => `${file}-wal`;

const hasLog = (file: string): boolean => Boolean(statSync(logOf(file), { throwIfNoEntry: false })?.size);

/** Whether the file or its log has yet to be moved aside. */
export const hasSqliteParts = (file: string): boolean => !isSqliteFileGone(file) || hasLog(file);

function readList(home: DataHome): Record<string, CopiedFile> {
  return existsSync(listFileOf(home)) ? JSON.parse(readFileSync(listFileOf(home), 'utf8')) : {};
}

/** Chooses and records where the owner's file goes. A file outside the data stays on its own disk. */
export function recordCopiedFile(home: DataHome, owner: string, file: string, time: Date): CopiedFile {
  const root = identityFolderOf(home);
  const name = time.toISOString().replaceAll(':', '-');
  const isInRoot = isInside(realPathOf(root), join(realPathOf(dirname(file)), basename(file)));
  const aside = join(isInRoot ? root : dirname(file), copiedFolderName, name, owner, basename(file));

  const stored = { file: storedPathOf(root, file), aside: storedPathOf(root, aside) };
  writeRecordFile(listFileOf(home), JSON.stringify({ ...readList(home), [owner]: stored }));
  return { file, aside };
}

/** Returns the owner's file if it is aside. `usualFile` is where the owner would have it on SQLite. */
export function findCopiedFile(home: DataHome, owner: string, usualFile: string): CopiedFile | undefined {
  const root = identityFolderOf(home);
  const listed = readList(home)[owner];
  if (listed === undefined) return findFileCopiedBy012(root, owner, usualFile);

  const copied = { file: resolve(root, listed.file), aside: resolve(root, listed.aside) };
  return existsSync(copied.aside) ? copied : undefined;
}

/** 0.12.0 kept no list. Its folders have the same layout, and the latest one has the file. */
function findFileCopiedBy012(root: string, owner: string, file: string): CopiedFile | undefined {
  const aside = [root, dirname(file)]
    .map((folder) => join(folder, copiedFolderName))
    .filter((folder) => statSync(folder, { throwIfNoEntry: false })?.isDirectory())
    .flatMap((folder) => readdirSync(folder).map((time) => join(folder, time, owner, basename(file))))
    .sort()
    .findLast((each) => existsSync(each));
  return aside === undefined ? undefined : { file, aside };
}

/**
 * Moves whatever is left of a file aside. `close` releases the file in between: SQLite does not merge the log
 * into a file that was moved while it was open, so the bytes stay as they are.
 */
export function moveFileAside({ file, aside }: CopiedFile, close?: () => void): void {
  mkdirSync(dirname(aside), { recursive: true, mode: 0o700 });
  // Windows cannot rename an open file.
  if (process.platform === 'win32') close?.();

  if (!isSqliteFileGone(file)) renameSync(file, aside);
  if (hasLog(file)) renameSync(logOf(file), logOf(aside));
  close?.();
  for (const rest of [logOf(file), `${file}-shm`]) rmSync(rest, { force: true });
}

/** Does nothing if another database is in the way. */
export function moveFileBack({ file, aside }: CopiedFile): void {
  if (!isSqliteFileGone(file)) return;

  makeFolder(dirname(file));
  if (hasLog(aside)) renameSync(logOf(aside), logOf(file));
  renameSync(aside, file);
}
