import { databaseEngineUrl, readDatabaseClusterLayout } from '../operations/engines/index.ts';
import { fillPlaceholders, type ProcessSpec } from '../operations/topology/index.ts';
import { findRunningSupervisor } from './up/driver/control-client.ts';
import { loopback } from './up/options.ts';

/** Returns one process of each service, with the environment that the running `up` gives it. */
export async function processSpecsByService(
  processes: readonly ProcessSpec[],
  dataFolder: string,
): Promise<Map<string, ProcessSpec>> {
  const up = await findRunningSupervisor(dataFolder);
  const hasEngines = up.kind === 'running' && up.list.processes.some(({ role }) => role === 'engine');
  const urlOf = hasEngines
    ? databaseEngineUrl.bind(undefined, readDatabaseClusterLayout(dataFolder))
    : undefined;
  const specs = fillPlaceholders(processes, { host: loopback, dataFolder }, urlOf);
  return new Map(specs.filter(({ role }) => role === 'service').map((spec) => [spec.service, spec]));
}
