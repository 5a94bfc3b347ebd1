/** How the `db` commands reach the database of a service with `engine: 'postgresql'` and no URL. */

import type { DatabaseReport } from '../../application/service/index.ts';
import type { ProcessSpec } from '../../operations/topology/index.ts';
import { dataHomeOf } from '../../storage/data-folder/index.ts';
import { PrivatePostgres } from '../../storage/private-servers/index.ts';
import { DevelopmentPostgres } from '../development-postgres.ts';
import type { LoadedProject } from '../project.ts';
import { collectDatabaseReports } from './db-reports.ts';
import { placeVariablesOf } from './db-settings.ts';

/** Whether a command means the data of a development `up`, and not that of a deployment. */
function isDevelopmentData(
  spec: ProcessSpec,
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
): boolean {
  const variables = { ...environment, ...spec.env, ...placeVariablesOf(spec, project, environment) };
  const isDeployed = project.topology.production || variables.HOLDFAST_PRODUCTION === 'true';
  return !isDeployed && !variables.DATABASE_URL?.trim() && dataHomeOf(variables)?.dataDir === undefined;
}

/** Returns the services to which `up` would give a database of its own server. It loads their code. */
export async function servicesOnDevelopmentPostgres(
  specs: readonly ProcessSpec[],
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
): Promise<string[]> {
  const candidates = specs.filter((spec) => isDevelopmentData(spec, project, environment));
  const reports = await collectDatabaseReports(candidates, 'declared', project, environment);
  return candidates.filter((spec) => declaresPostgres(reports.get(spec))).map(({ service }) => service);
}

export const declaresPostgres = (report: DatabaseReport | undefined): boolean =>
  report?.kind === 'declared' && report.engine === 'postgresql';

/** Like `collectDatabaseReports`, and asks again with a private server if a service needs one. */
export async function collectReportsWithServer(
  specs: readonly ProcessSpec[],
  command: string,
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
): Promise<ReadonlyMap<ProcessSpec, DatabaseReport>> {
  const reports = new Map(await collectDatabaseReports(specs, command, project, environment));
  await using resources = new AsyncDisposableStack();
  const development = resources.use(new DevelopmentPostgres(project.dataFolder, 'db'));
  const overrides = new Map<ProcessSpec, NodeJS.ProcessEnv>();
  let temporary: PrivatePostgres | undefined;

  for (const [spec, report] of reports) {
    if (report.kind !== 'needs-postgres') continue;
    if (command === 'types') {
      temporary ??= resources.use(await PrivatePostgres.start());
      overrides.set(spec, { HOLDFAST_TYPES_POSTGRES: temporary.url });
    } else if (isDevelopmentData(spec, project, environment)) {
      overrides.set(spec, await development.variablesOf(spec.service));
    } else {
      reports.set(spec, { kind: 'failed', error: report.error });
    }
  }

  const again = await collectDatabaseReports(
    [...overrides.keys()],
    command,
    project,
    environment,
    overrides,
  );
  return new Map([...reports, ...again]);
}
