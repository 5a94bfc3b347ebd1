/**
 * Each service has a record of the database that it last used. So a command that lacks the service's settings
 * still knows where its data is, and the service does not leave that data unnoticed.
 */

import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { type DataHome, isInDataFolder } from './home.ts';
import { writeRecordFile } from './write-record.ts';

/** The name of the records' folder in a `DATA_DIR`, where the other names belong to the services. */
export const placesFolderName = '.places';

interface RecordedFile {
  readonly file: string;
}

/** Poolers and failovers change a server's address, so `server` only serves messages. */
interface RecordedDatabase {
  readonly database: string;
  readonly server?: string | undefined;
  /** The URL's `schema`, or '' for none. It is missing where that was not recorded. */
  readonly schema?: string | undefined;
}

export type RecordedPlace = (RecordedFile | RecordedDatabase) & {
  /** The operator has chosen this database, and the service has not opened it yet. So it may be empty. */
  readonly isAccepted?: boolean | undefined;
  /** The service has left this place for the private server of `up`, which is not recorded. */
  readonly isLeft?: boolean | undefined;
  /** `db copy` has copied this file here, and has not yet moved it aside. */
  readonly copiedFrom?: string | undefined;
};

const rootOf = ({ dataFolder, dataDir }: DataHome): string => dataDir ?? dataFolder;

export const placesFolderOf = (home: DataHome): string =>
  join(rootOf(home), isInDataFolder(home) ? 'places' : placesFolderName);

const isInside = (folder: string, file: string): boolean => file.startsWith(join(folder, sep));

export function describePlace(place: RecordedPlace): string {
  if ('file' in place) return place.file;
  return `the PostgreSQL database "${place.database}"${place.server ? ` at ${place.server}` : ''}`;
}

/** A SQLite database always has a header, so an empty file is not the one that was recorded. */
export const isSqliteFileGone = (file: string): boolean => !statSync(file, { throwIfNoEntry: false })?.size;

export function readRecordedPlace(home: DataHome, service: string): RecordedPlace | undefined {
  const own = readRecord(home, service);
  if (own !== undefined || home.dataDir === undefined) return own;

  // In the first format, which has no `server`, the data folder also has the records of a DATA_DIR.
  const other = readRecord({ dataFolder: home.dataFolder }, service);
  if (other === undefined) return undefined;
  const mayBeOfDataDir = 'file' in other ? isInside(home.dataDir, other.file) : other.server === undefined;
  return mayBeOfDataDir ? other : undefined;
}

function readRecord(home: DataHome, service: string): RecordedPlace | undefined {
  try {
    const place = JSON.parse(readFileSync(join(placesFolderOf(home), service), 'utf8')) as RecordedPlace;
    if ('file' in place) return { ...place, file: resolve(rootOf(home), place.file) };
    return isOfEngines(home, service, place) ? undefined : place;
  } catch {
    return undefined;
  }
}

/** The first format also recorded the databases of `--engines`, which are named after their services. */
function isOfEngines(home: DataHome, service: string, { database, server }: RecordedDatabase): boolean {
  const hasEngines = existsSync(join(home.dataFolder, 'engines', 'postgres-1'));
  return hasEngines && server === undefined && database === service;
}

/** Returns each service that has a record in this home, with its place. */
export function readRecordedPlaces(home: DataHome): [service: string, place: RecordedPlace][] {
  const names = existsSync(placesFolderOf(home)) ? readdirSync(placesFolderOf(home)) : [];
  return names.flatMap((service) => {
    const place = service.includes('.') ? undefined : readRecord(home, service);
    return place === undefined ? [] : [[service, place]];
  });
}

/** Returns the records as they are stored, by service. */
export function listRecordedPlaces(home: DataHome): Record<string, RecordedPlace> {
  const stored = readRecordedPlaces(home).map(([service, place]) => [service, storedFormOf(home, place)]);
  return Object.fromEntries(stored);
}

export function replaceRecordedPlaces(
  home: DataHome,
  places: Readonly<Record<string, RecordedPlace>>,
): void {
  for (const service of Object.keys(listRecordedPlaces(home))) forgetPlace(home, service);
  for (const [service, place] of Object.entries(places)) recordPlace(home, service, place);
}

function forgetPlace(home: DataHome, service: string): void {
  rmSync(join(placesFolderOf(home), service), { force: true });
}

/** Throws if the folder cannot be written. */
export function recordPlace(home: DataHome, service: string, place: RecordedPlace): void {
  writeRecordFile(join(placesFolderOf(home), service), JSON.stringify(storedFormOf(home, place)));
}

/** A path inside the home is relative, so that the folder can be moved or copied. */
function storedFormOf(home: DataHome, place: RecordedPlace): RecordedPlace {
  const root = rootOf(home);
  return 'file' in place && isInside(root, place.file)
    ? { ...place, file: relative(root, place.file) }
    : place;
}
