/** Decides which SQLite files move, and where to. It changes nothing in them or in PostgreSQL. */

import { dirname, join } from 'node:path';
import { must } from '../../../foundation/std/index.ts';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { coordinationMigrationOwner } from '../../../servers/serve/index.ts';
import {
  type DataHome,
  dataHomeOf,
  isSqliteFileGone,
  readLastLocation,
  realPathOf,
} from '../../../storage/data-folder/index.ts';
import { type CopyTask, ServiceDatabaseRecord } from '../../../storage/database/database-record/index.ts';
import { databasePlace } from '../../../storage/database/index.ts';
import type { DevelopmentPostgres } from '../../development-postgres.ts';
import { commandError } from '../../invocation.ts';
import type { LoadedProject } from '../../project.ts';
import { coordinationFileOf } from '../db-coordination.ts';
import { servicesOnDevelopmentPostgres } from '../db-engines.ts';
import { databaseOwnerVariablesOf, serviceSpecsOf } from '../db-settings.ts';

export interface PlannedMove {
  /** The service, or one of the platform's databases. */
  readonly name: string;
  /** Undefined for one of the platform's databases. */
  readonly spec: ProcessSpec | undefined;
  readonly file: string;
  /** Where the file is kept after the move. */
  readonly home: DataHome;
  /** The service's own TZ, if it has one. */
  readonly timeZone?: string | undefined;
  readonly url: string;
  readonly record: ServiceDatabaseRecord | undefined;
}

/** A file that an interrupted copy may have moved aside, with or without its log. */
export type BegunMove = Pick<PlannedMove, 'name' | 'file' | 'home' | 'record'>;

export interface CopyPlan {
  readonly moves: readonly PlannedMove[];
  readonly begun: readonly BegunMove[];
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
  const recordOf = (name: string) => ServiceDatabaseRecord.read(name, owners.get(name) ?? {});

  const files = filesByOwner(new Map(owners.keys().map((name) => [name, recordOf(name)])));

  const withData = [...specs.values()].filter(({ service }) => files.has(service));
  for (const name of await servicesOnDevelopmentPostgres(withData, project, environment))
    owners.set(name, { ...owners.get(name), ...(await development.variablesOf(name)) });

  const moves: PlannedMove[] = [];
  const begun: BegunMove[] = [];
  const staying: string[] = [];
  for (const [name, { file, isAside }] of files) {
    const variables = owners.get(name) ?? {};
    const place = databasePlace(name, variables);
    const home = must(dataHomeOf(variables), 'the folder of a file');
    const move = { name, file, home, record: recordOf(name) };

    if (!('url' in place)) staying.push(name);
    else if (isAside) begun.push(move);
    else moves.push({ ...move, spec: specs.get(name), timeZone: variables.TZ, url: place.url });
  }
  const moved = [...owners.keys()].filter((name) => recordOf(name)?.isOnPostgres);
  if (moves.length + begun.length === 0) throw commandError(nothingToCopyText(staying, moved));

  // `serve` keeps its revocations in a database of its own, which follows the first URL.
  const url = environment.DATABASE_URL?.trim() || moves.find(({ record }) => !record?.isPrivate)?.url;
  const coordination = coordinationFileOf(project, environment);
  // With a service on PostgreSQL, `serve` has its own tables there already.
  if (moved.length === 0 && url !== undefined && coordination !== undefined) {
    const ofServe = { name: coordinationMigrationOwner, ...coordination, record: undefined };
    if (isSqliteFileGone(ofServe.file)) begun.push(ofServe);
    else moves.push({ ...ofServe, spec: undefined, url });
  }

  refuseFilesOfDefaultFolder(moves, [...owners.keys()], project);
  return { moves, begun, staying };
}

function nothingToCopyText(staying: readonly string[], moved: readonly string[]): string {
  if (staying.length > 0)
    return 'Set DATABASE_URL to the empty PostgreSQL database that shall get the data.';
  if (moved.length > 0) return `There is nothing to copy: ${moved.join(', ')} moved to PostgreSQL already.`;
  return 'There is no SQLite data to copy. Check DATA_DIR, DATABASE_FILE and --data.';
}

/** Returns the SQLite file of each service that has one. Throws if two of them use the same. */
function filesByOwner(
  records: ReadonlyMap<string, ServiceDatabaseRecord | undefined>,
): Map<string, CopyTask> {
  const found = [...records].flatMap(([name, record]) => {
    const task = record?.copyTask();
    return task === undefined ? [] : { name, task, isRecorded: record?.isRecorded };
  });

  const files = new Map<string, CopyTask>();
  for (const [path, candidates] of Map.groupBy(found, ({ task }) => realPathOf(task.file))) {
    // DATABASE_FILE also reaches the services that have no database, and those have no record.
    const recorded = candidates.filter(({ isRecorded }) => isRecorded);
    const users = recorded.length > 0 ? recorded : candidates;
    if (users.length > 1) {
      const names = users.map(({ name }) => name).join(', ');
      throw commandError(`${names} share ${path}. db copy needs a file for each service.`);
    }
    for (const { name, task } of users) files.set(name, task);
  }
  return files;
}

/** `--data` does not change DATA_DIR or DATABASE_FILE, so a rehearsal could take the real files away. */
function refuseFilesOfDefaultFolder(
  moves: readonly PlannedMove[],
  owners: readonly string[],
  { configFile, dataFolder }: LoadedProject,
): void {
  const defaultFolder = join(dirname(configFile), '.holdfast');
  if (realPathOf(defaultFolder) === realPathOf(dataFolder)) return;

  const moving = new Set(moves.map(({ file }) => realPathOf(file)));
  for (const name of owners) {
    const place = readLastLocation(defaultFolder, name);
    if (place === undefined || !('file' in place) || !moving.has(realPathOf(place.file))) continue;
    throw commandError(
      `${name} uses ${place.file} without --data too, and the copy would move that file away. ` +
        'If you want that, leave out --data. To rehearse, set DATA_DIR or DATABASE_FILE to a copy of the ' +
        'data, and name an empty folder with --data.',
    );
  }
}
