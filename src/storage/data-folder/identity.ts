/**
 * Data has an identity, which is copied and restored with it. Data that begins empty gets a new one. So a
 * backup can tell an earlier state of the same data from other data.
 */

import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readDatabaseRecords } from './database-records.ts';
import { type DataHome, dataFolderEntries, isInDataFolder } from './home.ts';
import { writeRecordFile } from './write-record.ts';

export const identityFileName = '.identity';

/** A restore and the way back from `db copy` write a new id into this file, beside the data. */
export const restoreIdFileName = '.restore-id';

export interface DataIdentity {
  readonly id: string;
  /** Whether the data is older than its identity, so that an archive without one may be a backup of it. */
  readonly isInherited: boolean;
}

export const identityFolderOf = ({ dataFolder, dataDir }: DataHome): string =>
  dataDir ?? join(dataFolder, 'data');

/** Gives the data a new identity if it has none, or if it is empty. Call it before anything is stored. */
export function ensureDataIdentity(home: DataHome): void {
  try {
    if (!holdsData(home)) writeIdentity(home, false);
    else if (!hasIdentity(home)) writeIdentity(home, true);
  } catch {
    // The folder is read-only, or its disk is full.
  }
}

/** Call it when a part of the data begins empty. */
export function renewDataIdentity(home: DataHome): void {
  writeIdentity(home, false);
}

/** Up to 0.11.0, a full disk could leave an empty file. */
function hasIdentity(home: DataHome): boolean {
  return Boolean(statSync(join(identityFolderOf(home), identityFileName), { throwIfNoEntry: false })?.size);
}

function writeIdentity(home: DataHome, isInherited: boolean): void {
  const identity: DataIdentity = { id: randomUUID(), isInherited };
  writeRecordFile(join(identityFolderOf(home), identityFileName), JSON.stringify(identity));
}

function holdsData(home: DataHome): boolean {
  const folder = identityFolderOf(home);
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const isShared = home.dataDir !== undefined && isInDataFolder(home);
  const notData = ['lost+found', ...(isShared ? dataFolderEntries : [])];
  const hasFiles = names.some((name) => !name.startsWith('.') && !notData.includes(name));
  return hasFiles || readDatabaseRecords(home).some(([, { location }]) => 'database' in location);
}

/** Call it before an earlier state of the data returns. The services then renew their signing keys. */
export function renewRestoreId(home: DataHome): void {
  writeRecordFile(join(identityFolderOf(home), restoreIdFileName), randomUUID());
}

/** Returns the id of the restore that brought the data, if any. Compose has it beside the secrets. */
export function readRestoreId(home: DataHome | undefined, secrets: string | undefined): string | undefined {
  const folders = [secrets, home && identityFolderOf(home)];
  const file = folders
    .flatMap((folder) => (folder ? join(folder, restoreIdFileName) : []))
    .find(existsSync);
  return file && readFileSync(file, 'utf8').trim();
}
