import { clusterTls, useMutualTlsFor } from '../../foundation/tls/index.ts';
import {
  type ClusterAddresses,
  type ProcessStatusRow,
  registeredProcesses,
} from '../../operations/control/index.ts';
import { type CommandInvocation, commandError } from '../invocation.ts';
import { findRunningSupervisor } from '../up/driver/control-client.ts';
import { readClusterKey } from '../up/driver/data-folder.ts';
import { attachToLocalServes } from './local-serve.ts';
import { supervisorNotRunningText } from './not-running.ts';

export interface RunningCluster {
  readonly processes: readonly ProcessStatusRow[];
  /** The cluster key; empty if there is none. */
  readonly key: string;
}

/**
 * Finds the running processes: through the `holdfast up` of the data folder, the registry that
 * `HOLDFAST_REGISTRY` names, or a local `holdfast serve`. `HOLDFAST_SERVE` overrides all of them. Throws if
 * none responds.
 */
export async function findRunningCluster(invocation: CommandInvocation): Promise<RunningCluster> {
  const { dataFolder, environment } = invocation;
  const served = environment.HOLDFAST_SERVE ? await clusterAddressesFromEnv(environment) : undefined;
  if (served !== undefined) return { processes: await registeredProcesses(served), key: served.key };

  const found = await findRunningSupervisor(dataFolder);
  if (found.kind === 'running') {
    const key = environment.CLUSTER_KEY || readClusterKey(dataFolder) || '';
    return { processes: found.list.processes, key };
  }
  const place = await clusterAddressesFromEnv(environment);
  if (place !== undefined) return { processes: await registeredProcesses(place), key: place.key };

  const local = await attachToLocalServes(invocation);
  if (local === undefined) throw commandError(supervisorNotRunningText(found, dataFolder));
  return local;
}

/** The deployment that the environment names, if any. Rejects with `invalid_argument` for a bad variable. */
export async function clusterAddressesFromEnv(
  environment: NodeJS.ProcessEnv,
): Promise<ClusterAddresses | undefined> {
  const served = environment.HOLDFAST_SERVE?.trim() || undefined;
  if (served === undefined && !environment.HOLDFAST_REGISTRY?.trim()) return undefined;

  const { parseEnvironment } = await import('../../application/service/index.ts');
  const { registries, clusterKey: key = '' } = parseEnvironment(environment);
  const collector = environment.HOLDFAST_COLLECTOR || undefined;
  if (served !== undefined) return { registries: [], served, collector, key };
  if (registries.length === 0) return undefined;
  if (clusterTls()) useMutualTlsFor(() => true);
  return { registries, collector, key };
}
