import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, extname, join } from 'node:path';
import type { DatabaseReport } from '../../application/service/index.ts';
import { type ProcessSpec, programVariables } from '../../operations/topology/index.ts';
import type { LoadedProject } from '../project.ts';
import { loopback } from '../up/options.ts';
import { DatabaseCommandProcess } from './db-process.ts';
import { databaseVariablesOf } from './db-settings.ts';

const sharedMain = new URL(
  `../../servers/module/database/main${extname(import.meta.url)}`,
  import.meta.url,
);

/** Runs each service's code as far as `runService`, which carries out the command instead of serving. */
export async function collectDatabaseReports(
  specs: readonly ProcessSpec[],
  command: string,
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
  overrides?: ReadonlyMap<ProcessSpec, NodeJS.ProcessEnv>,
): Promise<ReadonlyMap<ProcessSpec, DatabaseReport>> {
  const reports = new Map(specs.map((spec): [ProcessSpec, DatabaseReport] => [spec, { kind: 'none' }]));
  const programs = specs.filter(({ program }) => program?.command === undefined);
  // A program that does not use `runService` would start serving, so it gets a scratch folder to keep it from
  // disturbing a running instance.
  const scratch = mkdtempSync(join(tmpdir(), 'holdfast-db-'));
  const environmentOf = (spec: ProcessSpec): NodeJS.ProcessEnv => ({
    ...environment,
    ...spec.env,
    ...programVariables(spec),
    ...{ PORT: '0', HOST: loopback, HOLDFAST_REGISTRY: 'none', HOLDFAST_DATA: scratch, DATA_DIR: scratch },
    HOLDFAST_INSTANCE: spec.instance,
    ...databaseVariablesOf(spec, project, environment),
    ...overrides?.get(spec),
    HOLDFAST_DATABASE_COMMAND: command,
  });

  const keyOf = (spec: ProcessSpec): string => sharingKeyOf(spec, programs, environmentOf(spec));

  let child: DatabaseCommandProcess | undefined;
  try {
    for (const group of Map.groupBy(programs, keyOf).values()) {
      for (const spec of group) {
        const env = environmentOf(spec);
        const isModule = spec.program !== undefined;
        const started = isModule ? { ...spec, main: sharedMain } : spec;
        if (!child?.isIdle) child = new DatabaseCommandProcess(started, dirname(project.configFile), env);
        if (isModule) child.proceedWith(env);
        reports.set(spec, await child.report());
      }
      await child?.close();
    }
    return reports;
  } finally {
    await child?.close();
    rmSync(scratch, { recursive: true, force: true });
  }
}

/**
 * A module is loaded only once in a process, and may read variables then. So services share a process only if
 * they have different modules, the same variables from the config, and the same database URL.
 */
function sharingKeyOf(
  spec: ProcessSpec,
  all: readonly ProcessSpec[],
  environment: NodeJS.ProcessEnv,
): string {
  const module = spec.program?.module;
  const ownsModule = module !== undefined && all.find(({ program }) => program?.module === module) === spec;
  return JSON.stringify(ownsModule ? [spec.env, environment.DATABASE_URL] : spec.instance);
}
