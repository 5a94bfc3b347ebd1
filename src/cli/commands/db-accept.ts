import { dirname } from 'node:path';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { coordinationMigrationOwner } from '../../servers/serve/index.ts';
import {
  claimData,
  dataDirOf,
  dataHomeAt,
  describeLocation,
  findCopiedFile,
  isSqliteFileGone,
  listStoredRecords,
  moveFileBack,
} from '../../storage/data-folder/index.ts';
import {
  type Acceptance,
  ServiceDatabaseRecord,
  WrongDatabaseError,
} from '../../storage/database/database-record/index.ts';
import { databasePlace, openDatabase } from '../../storage/database/index.ts';
import { DevelopmentPostgres } from '../development-postgres.ts';
import { type CommandInvocation, exitCodes, UsageError } from '../invocation.ts';
import { requireProject } from '../project.ts';
import { type CoordinationFile, coordinationFileOf } from './db-coordination.ts';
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

  const variablesOf = (name: string): NodeJS.ProcessEnv =>
    listed.get(name) ?? unlistedVariablesOf(name, invocation, dataDir);
  const recordOf = (name: string): ServiceDatabaseRecord | undefined =>
    ServiceDatabaseRecord.read(name, variablesOf(name));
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

  const releaseClaim = claimData(dataFolder, { command: 'db', dataDir });
  process.once('exit', releaseClaim);
  const names = named.length > 0 ? named : known;

  await using development = new DevelopmentPostgres(dataFolder, 'db');
  if (project !== undefined) {
    const specs = [...(await serviceSpecsOf(project)).values()];
    const withData = specs.filter(({ service }) => names.includes(service) && recordOf(service)?.isKnown);
    for (const name of await servicesOnDevelopmentPostgres(withData, project, environment))
      listed.set(name, { ...listed.get(name), ...(await development.variablesOf(name)) });
  }

  const whole: string[] = [];
  for (const name of names) {
    if (await keepsDataOnPostgres(name, variablesOf(name))) whole.push(name);
  }

  const goingBack = names.flatMap((name) => recordOf(name) ?? []).filter(({ hasWayBack }) => hasWayBack);
  if (goingBack.length > 0) {
    // A service that still ran would go on writing to PostgreSQL.
    releaseClaim();
    process.once('exit', claimData(dataFolder, { command: 'db accept', dataDir }));
    if (project !== undefined) moveCoordinationFileBack(coordinationFileOf(project, environment));
  }

  const lines = names.flatMap((name) => {
    const acceptance = whole.includes(name) ? undefined : recordOf(name)?.accept();
    return acceptance === undefined ? [] : acceptanceText(name, acceptance);
  });

  out.lines(lines.length > 0 ? lines : ['There is nothing to accept: no service would leave its data.']);
  if (goingBack.length > 0) out.line(wayBackText(goingBack));
  else if (whole.some((name) => recordOf(name)?.isFileAside))
    out.line('To go back to SQLite, first remove DATABASE_URL, also from .env.');
  return exitCodes.fine;
}

/** Whether the service would start on its recorded PostgreSQL database. Only that database can tell. */
async function keepsDataOnPostgres(service: string, variables: NodeJS.ProcessEnv): Promise<boolean> {
  const record = ServiceDatabaseRecord.read(service, variables);
  if (!record?.isOnThisDatabase) return false;

  try {
    const host = nodeHost({ faultsAllowed: false });
    const expectations = await record.check([], 'start');
    await using _ = await openDatabase(databasePlace(service, variables), { host, service, expectations });
    return true;
  } catch (error) {
    if (error instanceof WrongDatabaseError) return false;
    throw error;
  }
}

/** The file of `serve` has no record, so it returns first, while the records keep the services stopped. */
function moveCoordinationFileBack(own: CoordinationFile | undefined): void {
  const copied = own && findCopiedFile(own.home, coordinationMigrationOwner, own.file);
  if (copied !== undefined) moveFileBack(copied);
}

function wayBackText(records: readonly ServiceDatabaseRecord[]): string {
  const signIns = records.every(({ isMoving }) => isMoving) ? '' : ' Everyone signs in again.';
  return (
    'What was written to PostgreSQL stays there. No backup of SQLite replaces an archive that has that ' +
    `data, so move such a file away once.${signIns}`
  );
}

function acceptanceText(name: string, { kind, location }: Acceptance): string {
  const use = `${name} will use ${describeLocation(location)}`;
  if (kind === 'went back') return `${use} again, with the rows that it had before the copy.`;

  const isEmpty = 'file' in location && isSqliteFileGone(location.file);
  return `${use}${isEmpty ? ', and starts empty there' : ''}. No data was copied or deleted.`;
}
