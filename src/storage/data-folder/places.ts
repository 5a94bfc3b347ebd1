/**
 * The data folder records which database each service last used. So a command that lacks the service's
 * settings still knows where its data is, and a change of those settings is noticed.
 */

import { existsSync, readdirSync, readFileSync, realpathSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { makeFolder } from './make-folder.ts';

/** A PostgreSQL database is known by its name alone, because poolers and failovers change its address. */
export type RecordedPlace = { readonly file: string } | { readonly database: string };

const remedy = 'If that is a mistake, check DATABASE_URL, DATABASE_FILE and DATA_DIR.';

const recordOf = (dataFolder: string, service: string): string => join(dataFolder, 'places', service);

export function readRecordedPlace(dataFolder: string, service: string): RecordedPlace | undefined {
  try {
    const place = JSON.parse(readFileSync(recordOf(dataFolder, service), 'utf8')) as RecordedPlace;
    return 'file' in place ? { file: resolve(dataFolder, place.file) } : place;
  } catch {
    return undefined;
  }
}

/**
 * Records the database that a service has opened. Returns a warning for each other database that it has left
 * behind: the one of the previous record, and any of `otherFiles` that exists. It also warns of a
 * SQLite file that another service uses.
 */
export function recordPlace(
  dataFolder: string,
  service: string,
  place: RecordedPlace,
  otherFiles: readonly string[],
): string[] {
  const previous = readRecordedPlace(dataFolder, service);
  const name = nameOf(place);
  if (previous === undefined || nameOf(previous) !== name) write(dataFolder, service, place);

  const others = [previous ?? place, ...otherFiles.map((file) => ({ file }))];
  const leftBehind = new Set(others.flatMap((other) => nameOf(other) ?? []));
  const warnings = [...leftBehind]
    .filter((other) => other !== name)
    .map((other) => `${service} uses ${name}, and so not its data in ${other}. ${remedy}`);

  const neighbours =
    'file' in place ? servicesAt(dataFolder, name).filter((other) => other !== service) : [];
  if (neighbours.length > 0) {
    warnings.push(
      `${service} shares ${name} with ${neighbours.join(', ')}, and so every table of the same name.`,
    );
  }
  return warnings;
}

function servicesAt(dataFolder: string, name: string | undefined): string[] {
  const folder = join(dataFolder, 'places');
  const services = existsSync(folder) ? readdirSync(folder).filter((entry) => !entry.includes('.')) : [];
  return services.filter((service) => {
    const place = readRecordedPlace(dataFolder, service);
    return place !== undefined && nameOf(place) === name;
  });
}

/** Returns undefined for a file that does not exist. */
function nameOf(place: RecordedPlace): string | undefined {
  if ('database' in place) return `the PostgreSQL database "${place.database}"`;
  return existsSync(place.file) ? realpathSync(place.file) : undefined;
}

function write(dataFolder: string, service: string, place: RecordedPlace): void {
  // A path inside the data folder is relative, so that the folder can be moved or copied.
  const isInside = 'file' in place && place.file.startsWith(join(dataFolder, sep));
  const stored = isInside ? { file: relative(dataFolder, place.file) } : place;

  const record = recordOf(dataFolder, service);
  const draft = `${record}.${process.pid}`;
  try {
    makeFolder(dirname(record));
    writeFileSync(draft, JSON.stringify(stored));
    renameSync(draft, record);
  } catch {
    // A service on PostgreSQL must start on a read-only file system.
  }
}
