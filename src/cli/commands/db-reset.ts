import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { ProcessSpec } from '../../operations/topology/index.ts';
import { claimData, dataDirOf, isSqliteFileInUse } from '../../storage/data-folder/index.ts';
import { ServiceDatabaseRecord } from '../../storage/database/database-record/index.ts';
import { databasePlace } from '../../storage/database/index.ts';
import { DevelopmentPostgres, hasDevelopmentDatabase } from '../development-postgres.ts';
import { type CommandInvocation, commandError, exitCodes } from '../invocation.ts';
import type { LoadedProject } from '../project.ts';
import { findRunningSupervisor } from '../up/driver/control-client.ts';
import { displayPath } from '../workspace.ts';
import { databaseVariablesOf, placeVariablesOf } from './db-settings.ts';

/**
 * `holdfast db reset`: moves the services' SQLite files aside, or drops their databases in the private server
 * of `up`, so that their migrations run again. Under a running `up`, it stops those services meanwhile.
 */
export async function resetDatabases(
  chosen: readonly ProcessSpec[],
  all: readonly ProcessSpec[],
  project: LoadedProject,
  { environment, folder, out, err }: CommandInvocation,
): Promise<number> {
  const { dataFolder, configFile } = project;
  const files = filesToReset(chosen, all, project, environment);
  const dropped = chosen
    .map(({ service }) => service)
    .filter((name) => hasDevelopmentDatabase(dataFolder, name));
  if (files.size === 0 && dropped.length === 0) {
    out.line('There is no database to reset.');
    return exitCodes.fine;
  }

  const found = await findRunningSupervisor(dataFolder);
  const up = found.kind === 'running' ? found : undefined;
  const dataDir = dataDirOf(environment, dirname(configFile));
  process.once('exit', claimData(dataFolder, { command: up ? 'db' : 'db reset', dataDir }));

  const running = up?.list.processes.filter(
    ({ service, state }) => (files.has(service) || dropped.includes(service)) && state !== 'stopped',
  );
  const names = running?.map(({ instance }) => instance) ?? [];
  const act = async (action: 'stop' | 'start'): Promise<string[]> => {
    const response = names.length === 0 ? undefined : await up?.client.act({ action, names });
    return response?.results.flatMap(({ ok, text }) => (ok ? [] : text)) ?? [];
  };

  const aside = join(dataFolder, 'reset', new Date().toISOString().replaceAll(':', '-'));
  const problems = await act('stop');
  try {
    moveAside(files, aside);
    for (const spec of chosen.filter(({ service }) => files.has(service))) {
      const variables = placeVariablesOf(spec, project, environment);
      ServiceDatabaseRecord.read(spec.service, {
        ...variables,
        DATABASE_FILE: files.get(spec.service),
      })?.accept('reset');
    }
    if (files.size > 0)
      out.line(
        `Reset ${[...files.keys()].join(', ')}. The old files are in ${displayPath(aside, folder)}.`,
      );

    await using development = new DevelopmentPostgres(dataFolder, 'db');
    for (const service of dropped) await development.drop(service);
    if (dropped.length > 0) out.line(`Reset ${dropped.join(', ')} in the private PostgreSQL server.`);
  } finally {
    problems.push(...(await act('start')));
    err.lines(problems);
  }
  return problems.length === 0 ? exitCodes.fine : exitCodes.failed;
}

/** Returns the existing file of each chosen service. Throws if one of them must not be reset. */
function filesToReset(
  chosen: readonly ProcessSpec[],
  all: readonly ProcessSpec[],
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
): Map<string, string> {
  if (project.topology.production)
    throw commandError('db reset is for development, and this config is for production.');

  const fileOf = (spec: ProcessSpec): string | undefined => {
    const variables = { ...environment, ...spec.env, ...databaseVariablesOf(spec, project, environment) };
    const place = databasePlace(spec.service, variables);
    return 'file' in place ? resolve(dirname(project.configFile), place.file) : undefined;
  };

  const files = new Map<string, string>();
  for (const spec of chosen) {
    const file = fileOf(spec);
    if (file === undefined)
      throw commandError(
        `${spec.service} uses PostgreSQL, and db reset is only for the local databases of holdfast up.`,
      );

    const other = all.find((each) => !chosen.includes(each) && fileOf(each) === file);
    if (other !== undefined) throw commandError(`${other.service} uses ${file} too: name both services.`);
    if (existsSync(file)) files.set(spec.service, file);
  }
  return files;
}

/** The files are copied before any is removed, because they may be on another disk. */
function moveAside(files: ReadonlyMap<string, string>, aside: string): void {
  const open = [...files.values()].find(isSqliteFileInUse);
  if (open !== undefined) throw commandError(`Another program is using ${open}. Stop it first.`);

  const partsOf = (file: string): string[] =>
    [`${file}-shm`, `${file}-wal`, file].filter((part) => existsSync(part));
  for (const [service, file] of files) {
    mkdirSync(join(aside, service), { recursive: true, mode: 0o700 });
    for (const part of partsOf(file)) cpSync(part, join(aside, service, basename(part)));
  }
  for (const part of [...files.values()].flatMap(partsOf)) rmSync(part, { force: true });
}
