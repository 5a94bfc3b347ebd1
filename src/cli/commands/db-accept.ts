import { dirname } from 'node:path';
import type { ProcessSpec } from '../../operations/topology/index.ts';
import { claimData, dataDirOf } from '../../storage/data-folder/index.ts';
import { ServicePlaceRecord } from '../../storage/database/place-record/index.ts';
import { databaseOwnersOf } from '../backup/site.ts';
import { type CommandInvocation, exitCodes } from '../invocation.ts';
import type { LoadedProject } from '../project.ts';
import { placeVariablesOf } from './db-settings.ts';
import { checkServiceNames } from './services.ts';

/** `holdfast db accept`: lets services go on in the databases that they would now open, even empty ones. */
export function acceptDatabases(
  services: ReadonlyMap<string, ProcessSpec>,
  project: LoadedProject,
  { args: [, ...names], environment, out }: CommandInvocation,
): number {
  const owners = databaseOwnersOf(project.topology);
  checkServiceNames(names, [...owners.keys()]);

  const home = dirname(project.configFile);
  const dataDir = dataDirOf(environment, home);
  process.once('exit', claimData(project.dataFolder, { command: 'db', dataDir }));
  // Relative paths in the variables begin where the services run.
  process.chdir(home);

  const lines = [...owners].flatMap(([name, written]) => {
    if (names.length > 0 && !names.includes(name)) return [];

    const spec = services.get(name) ?? written;
    const variables = {
      ...environment,
      ...spec.env,
      ...placeVariablesOf(spec, project, environment, name),
    };
    const place = ServicePlaceRecord.read(name, variables)?.accept();
    return place === undefined ? [] : `${name} will use ${place}. No data was copied or deleted.`;
  });

  out.lines(lines.length > 0 ? lines : ['There is nothing to accept: no service would leave its data.']);
  return exitCodes.fine;
}
