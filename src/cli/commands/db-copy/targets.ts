/** Creates the tables in PostgreSQL, at the versions that SQLite has. */

import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Host } from '../../../foundation/host/index.ts';
import { describeError, must } from '../../../foundation/std/index.ts';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import {
  type CopyTarget,
  prepareCopyTarget,
  type SourceOutline,
} from '../../../storage/database/copy/index.ts';
import type { Migrations } from '../../../storage/database/index.ts';
import { commandError } from '../../invocation.ts';
import type { LoadedProject } from '../../project.ts';
import { collectDatabaseReports } from '../db-reports.ts';
import { isRestoreHistory, libraryMigrationsOf, platformDatabases } from './libraries.ts';
import type { OpenMove } from './sources.ts';

const outlineOf = async ({ name, source, tables }: OpenMove): Promise<SourceOutline> => ({
  history: await source.historyOf(name),
  tables: tables.map((table) => table.name),
});

/**
 * Marks every copy as begun, and applies the services' own migrations, which only their programs know.
 * Resolves to notes for the user.
 */
export async function prepareTargets(
  moves: readonly OpenMove[],
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
  host: Host,
): Promise<string[]> {
  // A history that is unknown stops the copy before anything is created.
  for (const move of moves) libraryHistoriesOf(move);

  using scratch = mkdtempDisposableSync(join(tmpdir(), 'holdfast-copy-'));
  const variables = new Map<ProcessSpec, NodeJS.ProcessEnv>();
  for (const move of moves) {
    if (move.spec === undefined) continue;
    const file = join(scratch.path, move.name);
    writeFileSync(file, JSON.stringify(await outlineOf(move)));
    variables.set(move.spec, { DATABASE_URL: move.url, HOLDFAST_COPY_SOURCE: file });
  }

  const problems: string[] = [];
  const notes: string[] = [];
  const specs = [...variables.keys()];
  for (const [{ service }, report] of await collectDatabaseReports(
    specs,
    'copy',
    project,
    environment,
    variables,
  )) {
    if (report.kind === 'failed') problems.push(`${service}: ${report.error}`);
    else if (report.kind !== 'prepared')
      problems.push(`${service} has a SQLite file, but declares no database. Move that file away.`);
    else if (report.unpassedFiles.length > 0) notes.push(unpassedText(service, report.unpassedFiles));
  }
  if (problems.length > 0) throw commandError(problems.join('\n'));

  for (const move of moves.filter(({ spec }) => spec === undefined)) {
    const migrations = must(platformDatabases.get(move.name), 'a database of the platform');
    const place = { url: move.url, service: move.name, host };
    await prepareCopyTarget(place, migrations, await outlineOf(move)).catch((error: unknown) => {
      throw commandError(`${move.name}: ${describeError(error)}`);
    });
  }
  return notes;
}

const unpassedText = (service: string, files: readonly string[]): string =>
  `${service}: SQLite has not applied ${files.join(', ')}. PostgreSQL applies these files before it ` +
  'gets the rows, so they change none of them.';

export async function migrateLibraries(move: OpenMove, target: CopyTarget): Promise<void> {
  const { source, versions } = move;
  for (const [owner, migrations] of libraryHistoriesOf(move))
    await target.database.migrate(owner, migrations);
  for (const owner of versions.keys().filter(isRestoreHistory))
    await target.adoptHistory(owner, await source.historyOf(owner));
}

/** Returns the migrations that Holdfast's libraries have applied to the file. Throws for any others. */
function libraryHistoriesOf({ name, source, versions }: OpenMove): [string, Migrations][] {
  const others = [...versions].filter(([owner]) => owner !== name && !isRestoreHistory(owner));
  return others.map(([owner, version]) => {
    const migrations = libraryMigrationsOf(owner, name);
    if (migrations !== undefined && version <= migrations.length)
      return [owner, migrations.slice(0, version)];

    throw commandError(
      `${source.file} has version ${version} of the migrations of "${owner}", which are not in the list of ` +
        `${name}. db copy can create only the tables of that list, and those of this release of Holdfast.`,
    );
  });
}
