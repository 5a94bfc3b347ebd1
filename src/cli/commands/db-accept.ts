import { dirname } from 'node:path';
import { claimData, dataDirOf, dataHomeAt, listRecordedPlaces } from '../../storage/data-folder/index.ts';
import { ServicePlaceRecord } from '../../storage/database/place-record/index.ts';
import { DevelopmentPostgres } from '../development-postgres.ts';
import { type CommandInvocation, exitCodes, UsageError } from '../invocation.ts';
import { requireProject } from '../project.ts';
import { servicesOnDevelopmentPostgres } from './db-engines.ts';
import { databaseOwnerVariablesOf, serviceSpecsOf, unlistedVariablesOf } from './db-settings.ts';

/**
 * `holdfast db accept`: lets services go on in the databases that they would now open, even empty ones. A
 * service that no config lists, such as an embedded one, is known by its record.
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

  const recordOf = (name: string): ServicePlaceRecord | undefined =>
    ServicePlaceRecord.read(name, listed.get(name) ?? unlistedVariablesOf(name, invocation, dataDir));
  const known = hasConfig
    ? [...listed.keys()]
    : Object.keys(listRecordedPlaces(dataHomeAt(dataFolder, dataDir)));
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

  const lines = names.flatMap((name) => {
    const place = recordOf(name)?.accept();
    return place === undefined ? [] : `${name} will use ${place}. No data was copied or deleted.`;
  });

  out.lines(lines.length > 0 ? lines : ['There is nothing to accept: no service would leave its data.']);
  return exitCodes.fine;
}
