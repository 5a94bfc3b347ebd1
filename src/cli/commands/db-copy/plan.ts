/** Decides which SQLite files move, and where to. It changes nothing in them or in PostgreSQL. */

import { resolve } from 'node:path';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { coordinationMigrationOwner } from '../../../servers/serve/index.ts';
import { isSqliteFileGone, realPathOf } from '../../../storage/data-folder/index.ts';
import { databasePlace } from '../../../storage/database/index.ts';
import { ServicePlaceRecord } from '../../../storage/database/place-record/index.ts';
import type { DevelopmentPostgres } from '../../development-postgres.ts';
import { commandError } from '../../invocation.ts';
import type { LoadedProject } from '../../project.ts';
import { servicesOnDevelopmentPostgres } from '../db-engines.ts';
import { databaseOwnerVariablesOf, placeVariablesOf, serviceSpecsOf } from '../db-settings.ts';

export interface PlannedMove {
  /** The service, or one of the platform's databases. */
  readonly name: string;
  /** Undefined for one of the platform's databases. */
  readonly spec: ProcessSpec | undefined;
  readonly file: string;
  readonly url: string;
  readonly record: ServicePlaceRecord | undefined;
}

export interface CopyPlan {
  readonly moves: readonly PlannedMove[];
  /** The services that have data in SQLite and no URL. */
  readonly staying: readonly string[];
}

/** Throws a message for the user if nothing can move, or if a file is not the current data of its service. */
export async function planCopy(
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
  development: DevelopmentPostgres,
): Promise<CopyPlan> {
  const specs = await serviceSpecsOf(project);
  const owners = await databaseOwnerVariablesOf(project, environment);
  const recordOf = (name: string) => ServicePlaceRecord.read(name, owners.get(name) ?? {});

  const files = new Map<string, string>();
  for (const name of owners.keys()) {
    const file = recordOf(name)?.fileToCopy();
    if (file !== undefined) files.set(name, file);
  }
  refuseSharedFiles(files);

  const withData = [...specs.values()].filter(({ service }) => files.has(service));
  for (const name of await servicesOnDevelopmentPostgres(withData, project, environment))
    owners.set(name, { ...owners.get(name), ...(await development.variablesOf(name)) });

  const moves = [...files].flatMap(([name, file]): PlannedMove[] => {
    const place = databasePlace(name, owners.get(name) ?? {});
    return 'url' in place
      ? [{ name, spec: specs.get(name), file, url: place.url, record: recordOf(name) }]
      : [];
  });
  const staying = [...files.keys()].filter((name) => !moves.some((move) => move.name === name));
  const moved = [...owners.keys()].filter((name) => recordOf(name)?.isOnPostgres);
  if (moves.length === 0) throw commandError(nothingToCopyText(staying, moved));

  // With a service on PostgreSQL, `serve` has its own tables there already.
  const ofServe = moved.length > 0 ? [] : coordinationMoveOf(project, environment, moves);
  return { moves: [...moves, ...ofServe], staying };
}

function nothingToCopyText(staying: readonly string[], moved: readonly string[]): string {
  if (staying.length > 0)
    return 'Set DATABASE_URL to the empty PostgreSQL database that shall get the data.';
  if (moved.length > 0) return `There is nothing to copy: ${moved.join(', ')} moved to PostgreSQL already.`;
  return 'There is no SQLite data to copy. Check DATA_DIR, DATABASE_FILE and --data.';
}

function refuseSharedFiles(files: ReadonlyMap<string, string>): void {
  for (const [file, users] of Map.groupBy(files, ([, each]) => realPathOf(each))) {
    if (users.length === 1) continue;
    const names = users.map(([name]) => name).join(', ');
    throw commandError(`${names} share ${file}. db copy needs a file for each service.`);
  }
}

/** `serve` keeps its revocations in a database of its own, which follows the first URL and has no record. */
function coordinationMoveOf(
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
  moves: readonly PlannedMove[],
): PlannedMove[] {
  const name = coordinationMigrationOwner;
  const url = environment.DATABASE_URL?.trim() || moves.find(({ record }) => !record?.isPrivate)?.url;
  const variables = placeVariablesOf({ service: name, env: {} }, project, environment);
  const place = databasePlace(name, { ...variables, DATABASE_URL: undefined });

  if (url === undefined || !('file' in place) || isSqliteFileGone(place.file)) return [];
  return [{ name, spec: undefined, file: resolve(place.file), url, record: undefined }];
}
