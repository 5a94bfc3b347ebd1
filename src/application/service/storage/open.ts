import { join, resolve } from 'node:path';
import { type RecordedPlace, recordPlace } from '../../../storage/data-folder/index.ts';
import {
  type AnyTables,
  type Database,
  type DatabasePlace,
  databasePlace,
  type OpenOptions,
  openDatabase,
} from '../../../storage/database/index.ts';
import type { Variables } from '../settings/environment.ts';

/**
 * Opens the database that the variables give a service, and records it in the data folder of the `holdfast`
 * command, if there is one. `warn` is told of data that the service has elsewhere.
 */
export async function openServiceDatabase(
  service: string,
  variables: Variables,
  options: OpenOptions<AnyTables>,
  warn: (text: string) => void,
): Promise<Database<AnyTables>> {
  const place = databasePlace(service, variables);
  const database = await openDatabase(place, options);

  const dataFolder = variables.HOLDFAST_DATA_FOLDER;
  const isInMemory = 'file' in place && place.file === ':memory:';
  if (!dataFolder || isInMemory) return database;

  // Releases up to 0.4.0 kept no record, so the files that other settings would select are checked too.
  const otherFiles = [
    { ...variables, DATABASE_URL: undefined },
    { ...variables, DATABASE_URL: undefined, DATABASE_FILE: undefined },
    { HOLDFAST_SERVICE_DATA: join(dataFolder, 'data', service) },
  ]
    .map((settings) => databasePlace(service, settings))
    .flatMap((other) => ('file' in other ? other.file : []));

  const configuredName = variables.HOLDFAST_SERVICE || service;
  for (const text of recordPlace(dataFolder, configuredName, recordedPlaceOf(place), otherFiles))
    warn(text);
  return database;
}

function recordedPlaceOf(place: DatabasePlace): RecordedPlace {
  if ('file' in place) return { file: resolve(place.file) };

  // A list of hosts is not a valid URL.
  const { pathname, searchParams } = new URL(place.url.replace(/\/\/[^/?#]*/, '//host'));
  return { database: searchParams.get('dbname') ?? pathname.slice(1) };
}
