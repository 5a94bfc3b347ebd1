/** Which database a service's variables select, in the form in which it is recorded. */

import { resolve } from 'node:path';
import { isSqliteFileGone, type RecordedPlace, realPathOf } from '../../data-folder/index.ts';
import { databasePlace, sqliteInMemoryPath } from '../place.ts';

export type Variables = Readonly<Record<string, string | undefined>>;

/** Returns undefined for a database in memory. */
export function selectedPlaceOf(service: string, variables: Variables): RecordedPlace | undefined {
  const place = databasePlace(service, variables);
  if ('url' in place) return recordedDatabaseOf(place.url);
  return place.file === sqliteInMemoryPath ? undefined : { file: resolve(place.file) };
}

const nameOf = (place: RecordedPlace): string =>
  'file' in place ? realPathOf(place.file) : `postgres:${place.database}`;

export const isSamePlace = (one: RecordedPlace, other: RecordedPlace): boolean =>
  nameOf(one) === nameOf(other);

export const isExistingFile = (place: RecordedPlace): boolean =>
  'file' in place && !isSqliteFileGone(place.file);

function recordedDatabaseOf(url: string): RecordedPlace {
  // A list of hosts is not a valid URL.
  const [hosts = ''] = /\/\/[^/?#]*/.exec(url) ?? [];
  const { pathname, searchParams } = new URL(url.replace(hosts, '//host'));
  return {
    database: searchParams.get('dbname') ?? pathname.slice(1),
    server: hosts.slice(Math.max(2, hosts.lastIndexOf('@') + 1)),
    schema: searchParams.get('schema') ?? '',
  };
}

/** Data without a record is in the SQLite file that the service would use with fewer variables. */
export function unrecordedFileOf(service: string, variables: Variables): RecordedPlace | undefined {
  return [variables.DATABASE_FILE, undefined]
    .flatMap(
      (file) => selectedPlaceOf(service, { ...variables, DATABASE_URL: '', DATABASE_FILE: file }) ?? [],
    )
    .find(isExistingFile);
}

/** Whether the service has applied a migration to this existing file. */
export async function hasHistoryIn(file: string, service: string): Promise<boolean> {
  const { DatabaseSync } = await import('node:sqlite');
  using database = new DatabaseSync(file, { readOnly: true, timeout: 5_000 });

  const table = database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'schema_versions'").get();
  const history = table && database.prepare('SELECT 1 FROM schema_versions WHERE service = ?');
  return history?.get(service) !== undefined;
}
