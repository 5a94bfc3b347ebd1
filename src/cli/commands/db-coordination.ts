import { resolve } from 'node:path';
import { coordinationMigrationOwner } from '../../servers/serve/index.ts';
import { type DataHome, dataHomeOf } from '../../storage/data-folder/index.ts';
import { databasePlace } from '../../storage/database/index.ts';
import type { LoadedProject } from '../project.ts';
import { placeVariablesOf } from './db-settings.ts';

export interface CoordinationFile {
  readonly file: string;
  readonly home: DataHome;
}

/** Returns the SQLite file in which `serve` has its own tables if it has no URL. That file has no record. */
export function coordinationFileOf(
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
): CoordinationFile | undefined {
  const name = coordinationMigrationOwner;
  const variables = placeVariablesOf({ service: name, env: {} }, project, environment);
  const place = databasePlace(name, { ...variables, DATABASE_URL: undefined });
  const home = dataHomeOf(variables);
  return home && 'file' in place ? { file: resolve(place.file), home } : undefined;
}
