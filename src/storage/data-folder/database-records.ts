/**
 * Each service has a record of the database that it last used. So a command that lacks the service's settings
 * still knows where its data is, and the service does not leave that data unnoticed.
 */

import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  type DatabaseLocation,
  type DatabaseRecord,
  decodeDatabaseRecord,
  encodeDatabaseRecord,
  type StoredDatabaseRecord,
} from './core/record.ts';
import { type DataHome, isInDataFolder } from './home.ts';
import { isInside, storedPathOf } from './stored-path.ts';
import { writeRecordFile } from './write-record.ts';

/** The name of the records' folder in a `DATA_DIR`, where the other names belong to the services. */
export const recordsFolderName = '.places';

const rootOf = ({ dataFolder, dataDir }: DataHome): string => dataDir ?? dataFolder;

export const recordsFolderOf = (home: DataHome): string =>
  join(rootOf(home), isInDataFolder(home) ? 'places' : recordsFolderName);

/** A SQLite database always has a header, so an empty file is not the one that was recorded. */
export const isSqliteFileGone = (file: string): boolean => !statSync(file, { throwIfNoEntry: false })?.size;

export function readDatabaseRecord(home: DataHome, service: string): DatabaseRecord | undefined {
  const own = readRecord(home, service);
  if (own !== undefined || home.dataDir === undefined) return own;

  // In the first format, which has no `server`, the data folder also has the records of a DATA_DIR.
  const other = readRecord({ dataFolder: home.dataFolder }, service);
  if (other === undefined) return undefined;
  const { location } = other;
  const mayBeOfDataDir =
    'file' in location ? isInside(home.dataDir, location.file) : location.server === undefined;
  return mayBeOfDataDir ? other : undefined;
}

function readRecord(home: DataHome, service: string): DatabaseRecord | undefined {
  try {
    const stored = JSON.parse(readFileSync(join(recordsFolderOf(home), service), 'utf8'));
    const record = withPaths(decodeDatabaseRecord(stored), (path) => resolve(rootOf(home), path));
    return isOfEngines(home, service, record.location) ? undefined : record;
  } catch {
    return undefined;
  }
}

/** The first format also recorded the databases of `--engines`, which are named after their services. */
function isOfEngines(home: DataHome, service: string, location: DatabaseLocation): boolean {
  if ('file' in location) return false;

  const hasEngines = existsSync(join(home.dataFolder, 'engines', 'postgres-1'));
  return hasEngines && location.server === undefined && location.database === service;
}

/** Returns each service that has a record in this home, with that record. */
export function readDatabaseRecords(home: DataHome): [service: string, record: DatabaseRecord][] {
  const names = existsSync(recordsFolderOf(home)) ? readdirSync(recordsFolderOf(home)) : [];
  return names.flatMap((service) => {
    const record = service.includes('.') ? undefined : readRecord(home, service);
    return record === undefined ? [] : [[service, record]];
  });
}

/** Throws if the folder cannot be written. */
export function writeDatabaseRecord(home: DataHome, service: string, record: DatabaseRecord): void {
  writeRecordFile(join(recordsFolderOf(home), service), JSON.stringify(storedFormOf(home, record)));
}

export function listStoredRecords(home: DataHome): Record<string, StoredDatabaseRecord> {
  const stored = readDatabaseRecords(home).map(([service, record]) => [
    service,
    storedFormOf(home, record),
  ]);
  return Object.fromEntries(stored);
}

export function replaceStoredRecords(
  home: DataHome,
  records: Readonly<Record<string, StoredDatabaseRecord>>,
): void {
  for (const [service] of readDatabaseRecords(home))
    rmSync(join(recordsFolderOf(home), service), { force: true });
  for (const [service, stored] of Object.entries(records))
    writeDatabaseRecord(home, service, decodeDatabaseRecord(stored));
}

function storedFormOf(home: DataHome, record: DatabaseRecord): StoredDatabaseRecord {
  return encodeDatabaseRecord(withPaths(record, (path) => storedPathOf(rootOf(home), path)));
}

function withPaths(record: DatabaseRecord, convert: (path: string) => string): DatabaseRecord {
  if (record.state === 'moving') return { ...record, source: convert(record.source) };
  return 'file' in record.location
    ? { ...record, location: { file: convert(record.location.file) } }
    : record;
}
