/** Which database a service's variables select, in the form in which it is recorded. */

import { resolve } from 'node:path';
import { type DatabaseLocation, isSqliteFileGone, realPathOf } from '../../data-folder/index.ts';
import { databasePlace, sqliteInMemoryPath } from '../place.ts';

export type Variables = Readonly<Record<string, string | undefined>>;

/** Returns undefined for a database in memory. */
export function selectedLocationOf(service: string, variables: Variables): DatabaseLocation | undefined {
  const place = databasePlace(service, variables);
  if ('url' in place) return recordedDatabaseOf(place.url);
  return place.file === sqliteInMemoryPath ? undefined : { file: resolve(place.file) };
}

const nameOf = (location: DatabaseLocation): string =>
  'file' in location ? realPathOf(location.file) : `postgres:${location.database}`;

export const isSameLocation = (one: DatabaseLocation, other: DatabaseLocation): boolean =>
  nameOf(one) === nameOf(other);

export const isExistingFile = (location: DatabaseLocation): boolean =>
  'file' in location && !isSqliteFileGone(location.file);

function recordedDatabaseOf(url: string): DatabaseLocation {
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
export function unrecordedFileOf(service: string, variables: Variables): DatabaseLocation | undefined {
  return [variables.DATABASE_FILE, undefined]
    .flatMap(
      (file) => selectedLocationOf(service, { ...variables, DATABASE_URL: '', DATABASE_FILE: file }) ?? [],
    )
    .find(isExistingFile);
}

/** Returns the file that the service has, or would create, without a URL. */
export function sqliteFileOf(service: string, variables: Variables): string | undefined {
  const location =
    unrecordedFileOf(service, variables) ?? selectedLocationOf(service, { ...variables, DATABASE_URL: '' });
  return location !== undefined && 'file' in location ? location.file : undefined;
}

/** Whether the service has applied a migration to this existing file. */
export async function hasHistoryIn(file: string, service: string): Promise<boolean> {
  const { DatabaseSync } = await import('node:sqlite');
  using database = new DatabaseSync(file, { readOnly: true, timeout: 5_000 });

  const table = database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'schema_versions'").get();
  const history = table && database.prepare('SELECT 1 FROM schema_versions WHERE service = ?');
  return history?.get(service) !== undefined;
}
