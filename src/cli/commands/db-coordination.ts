import { resolve } from 'node:path';
import { coordinationMigrationOwner } from '../../servers/serve/index.ts';
import { databasePlace } from '../../storage/database/index.ts';
import type { LoadedProject } from '../project.ts';
import { placeVariablesOf } from './db-settings.ts';

/** Returns the SQLite file in which `serve` has its own tables if it has no URL. That file has no record. */
export function coordinationFileOf(
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
): string | undefined {
  const name = coordinationMigrationOwner;
  const variables = placeVariablesOf({ service: name, env: {} }, project, environment);
  const place = databasePlace(name, { ...variables, DATABASE_URL: undefined });
  return 'file' in place ? resolve(place.file) : undefined;
}
