import { dirname } from 'node:path';
import { coordinationMigrationOwner } from '../../servers/serve/index.ts';
import {
  claimData,
  type DataHome,
  dataDirOf,
  dataHomeAt,
  describeLocation,
  findCopiedFile,
  isSqliteFileGone,
  listStoredRecords,
  moveFileBack,
} from '../../storage/data-folder/index.ts';
import { type Acceptance, ServiceDatabaseRecord } from '../../storage/database/database-record/index.ts';
import { DevelopmentPostgres } from '../development-postgres.ts';
import { type CommandInvocation, exitCodes, UsageError } from '../invocation.ts';
import { requireProject } from '../project.ts';
import { coordinationFileOf } from './db-coordination.ts';
import { servicesOnDevelopmentPostgres } from './db-engines.ts';
import { databaseOwnerVariablesOf, serviceSpecsOf, unlistedVariablesOf } from './db-settings.ts';

/**
 * `holdfast db accept`: lets services go on in the databases that they would now open, even empty ones, or
 * leads them back to the files that `db copy` has moved aside. A service that no config lists, such as an
 * embedded one, is known by its record.
 */
export async function acceptDatabases(invocation: CommandInvocation): Promise<number> {
  const { args, options, configFile, dataFolder, environment, out } = invocation;
  const [, ...named] = args;
  const hasConfig = configFile !== undefined || options.config !== undefined;
  const project = hasConfig ? await requireProject(invocation) : undefined;
  const listed = project
    ? await databaseOwnerVariablesOf(project, environment)
    : new Map<string, NodeJS.ProcessEnv>();

  const home = configFile === undefined ? invocation.folder : dirname(configFile);
  const dataDir = dataDirOf(environment, home);
  // Relative paths in the variables begin where the services run.
  process.chdir(home);

  const recordOf = (name: string): ServiceDatabaseRecord | undefined =>
    ServiceDatabaseRecord.read(name, listed.get(name) ?? unlistedVariablesOf(name, invocation, dataDir));
  const known = hasConfig
    ? [...listed.keys()]
    : Object.keys(listStoredRecords(dataHomeAt(dataFolder, dataDir)));
  const unknown = named.find((name) => !listed.has(name) && !recordOf(name)?.isKnown);
  if (unknown !== undefined) {
    const hint =
      known.length > 0
        ? `The services are: ${known.join(', ')}.`
        : `${dataDir ?? dataFolder} has no record of one: check DATA_DIR and --data.`;
    throw new UsageError(`There is no service ${unknown}. ${hint}`);
  }

  process.once('exit', claimData(dataFolder, { command: 'db', dataDir }));
  const names = named.length > 0 ? named : known;

  await using development = new DevelopmentPostgres(dataFolder, 'db');
  if (project !== undefined) {
    const specs = [...(await serviceSpecsOf(project)).values()];
    const withData = specs.filter(({ service }) => names.includes(service) && recordOf(service)?.isKnown);
    for (const name of await servicesOnDevelopmentPostgres(withData, project, environment))
      listed.set(name, { ...listed.get(name), ...(await development.variablesOf(name)) });
  }

  const isGoingBack = names.some((name) => recordOf(name)?.hasWayBack);
  if (isGoingBack && project !== undefined)
    moveCoordinationFileBack(dataHomeAt(dataFolder, dataDir), coordinationFileOf(project, environment));

  const lines = names.flatMap((name) => {
    const acceptance = recordOf(name)?.accept();
    return acceptance === undefined ? [] : acceptanceText(name, acceptance);
  });

  out.lines(lines.length > 0 ? lines : ['There is nothing to accept: no service would leave its data.']);
  if (isGoingBack) {
    out.line(
      'What was written to PostgreSQL stays there. No backup of SQLite replaces an archive that has that ' +
        'data, so move such a file away once.',
    );
  }
  return exitCodes.fine;
}

/** The revocations of `serve` return before the services, so that no revoked token is ever valid again. */
function moveCoordinationFileBack(home: DataHome, file: string | undefined): void {
  const copied = file === undefined ? undefined : findCopiedFile(home, coordinationMigrationOwner, file);
  if (copied !== undefined) moveFileBack(copied);
}

function acceptanceText(name: string, { kind, location }: Acceptance): string {
  const use = `${name} will use ${describeLocation(location)}`;
  if (kind === 'went back') return `${use} again, with the rows that it had before the copy.`;

  const isEmpty = 'file' in location && isSqliteFileGone(location.file);
  return `${use}${isEmpty ? ', and starts empty there' : ''}. No data was copied or deleted.`;
}
