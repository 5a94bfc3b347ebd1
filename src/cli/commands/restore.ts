import { statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { describeError } from '../../foundation/std/index.ts';
import {
  type BackupManifest,
  type BackupStoreReader,
  dumpStore,
  readBackupArchive,
} from '../backup/archive.ts';
import { openProjectDataLocation } from '../backup/open-site.ts';
import type { PostgresRestore } from '../backup/postgres-restore.ts';
import { describeElsewhere, elsewhereExcept, type ProjectDataLocation } from '../backup/site.ts';
import { verifyBackupArchive } from '../backup/verify.ts';
import {
  type CliCommandHandler,
  type CommandInvocation,
  commandError,
  exitCodes,
  UsageError,
} from '../invocation.ts';
import { runProcessAction } from './act.ts';
import { confirm } from './confirm.ts';
import { databaseOwnerVariablesOf } from './db-settings.ts';

/**
 * `holdfast restore <file>` restores a backup. Given instance or service names, which have no dot or slash,
 * it undoes `eject` instead.
 */
export const runRestoreCommand: CliCommandHandler = async (invocation) => {
  const { args, options, folder, out, err } = invocation;
  const hasBackupOption = options.compose || options.yes || options.name || options.withoutPostgresql;
  const isBackup = hasBackupOption || args.some((arg) => /[./\\]/.test(arg));
  if (!isBackup) return runProcessAction('restore', invocation);
  const [name = ''] = args;
  if (args.length > 1) throw new UsageError(`Restore one archive, not ${args.length}.`);
  let isReplacing = false;
  try {
    const file = resolve(folder, name);
    if (!statSync(file, { throwIfNoEntry: false })?.isFile())
      throw commandError(`There is no file ${name}.`);
    const site = await openProjectDataLocation(invocation);
    if (site === undefined) return exitCodes.failed;
    if (site.contains?.(file))
      throw commandError(`${name} is inside the data that it would replace: move it.`);

    await using resources = new AsyncDisposableStack();
    const archive = resources.use(await open(file));
    const manifest = await verifyBackupArchive(archive, name);
    checkFit(name, manifest, site, options.name);
    const stores = manifest.stores.filter((store) => store !== dumpStore);
    const plan = await site.planRestore({ ...manifest, stores });
    const postgres = await openPostgres(site, manifest, invocation, resources);

    const backup = `the backup of ${manifest.createdAt}`;
    if (plan.hasData) await confirm(`This replaces all data in ${site.name} with ${backup}.`, invocation);
    isReplacing = true;
    const read = (readFiles: BackupStoreReader): Promise<unknown> =>
      readBackupArchive(archive, async (store, entries) => {
        if (store !== dumpStore) await readFiles(store, entries);
        else if (postgres !== undefined) await postgres.load(entries, out);
        else for await (const { body = [] } of entries) for await (const _ of body);
      });
    const next = await plan.replace(read, postgres?.restored);
    await postgres?.end();
    site.recordBackup?.(manifest.createdAt);

    out.line(`Restored ${backup}. ${next}`);
    if (postgres !== undefined)
      out.line(`Its data is in ${postgres.names.join(' and ')}. Keep that DATABASE_URL.`);
    const elsewhere = databasesNotRestored(site, manifest, postgres !== undefined);
    if (elsewhere.size > 0)
      err.line(
        `The databases of ${describeElsewhere(elsewhere)} are kept elsewhere, and were not restored.`,
      );
    return exitCodes.fine;
  } catch (error) {
    err.line(describeError(error));
    err.line(isReplacing ? 'Fix that, and run the restore again.' : 'Nothing was changed.');
    return exitCodes.failed;
  }
};

/** Resolves to undefined if there is no dump to load. The driver is loaded only if there is one. */
async function openPostgres(
  { postgres }: ProjectDataLocation,
  manifest: BackupManifest,
  { options, environment }: CommandInvocation,
  resources: AsyncDisposableStack,
): Promise<PostgresRestore | undefined> {
  if (postgres === undefined || !manifest.databases?.length || options.withoutPostgresql) return undefined;

  const { PostgresRestore } = await import('../backup/postgres-restore.ts');
  // Relative paths in a URL begin where the services run.
  process.chdir(dirname(postgres.project.configFile));
  return PostgresRestore.open(
    manifest,
    await databaseOwnerVariablesOf(postgres.project, environment),
    resources,
  );
}

function databasesNotRestored(
  site: ProjectDataLocation,
  { databases = [] }: BackupManifest,
  areLoaded: boolean,
): ReadonlyMap<string, string> {
  const dumped = databases.flatMap((database) => database.services);
  if (!areLoaded)
    return new Map([...site.elsewhere, ...dumped.map((name) => [name, 'PostgreSQL'] as const)]);

  // What was on PostgreSQL before the restore has been replaced, and the records with it.
  return elsewhereExcept(site, [...dumped, ...(site.postgres?.records.keys() ?? [])]);
}

function checkFit(
  name: string,
  manifest: BackupManifest,
  site: ProjectDataLocation,
  accepted: string | undefined,
): void {
  const { kind, project, services } = manifest;
  if (kind !== site.kind) {
    const advice = kind === 'up' ? 'holdfast up: leave out --compose' : 'a Compose stack: add --compose';
    throw commandError(`${name} is a backup of ${advice}.`);
  }
  if (project !== null && project !== (accepted ?? site.project)) {
    throw commandError(
      `${name} is a backup of another project. If that is intended, add --name ${project}`,
    );
  }
  if (!services.some((service) => site.services.includes(service))) {
    throw commandError(`${name} is a backup of ${services.join(', ')}, and this project has none of them.`);
  }
}
