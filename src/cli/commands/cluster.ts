import { describeError } from '../../foundation/std/index.ts';
import { clusterTls, secureConnectionsTo } from '../../foundation/tls/index.ts';
import { type ClusterPlace, type ProcessRow, registeredProcesses } from '../../operations/control/index.ts';
import type { Invocation } from '../invocation.ts';
import { findRunning } from '../up/driver/control-client.ts';
import { readClusterKey } from '../up/driver/data-folder.ts';
import { findWorkspace } from '../workspace.ts';
import { notRunningText } from './not-running.ts';

export interface Cluster {
  readonly processes: readonly ProcessRow[];
  /** The cluster key; empty if there is none. */
  readonly key: string;
}

/**
 * Finds the running processes: through the `holdfast up` of the data folder, or else through the registry
 * that `HOLDFAST_REGISTRY` names. Prints why and resolves to undefined if neither responds.
 */
export async function findCluster(invocation: Invocation): Promise<Cluster | undefined> {
  const { options, folder, environment, err } = invocation;
  const { dataFolder } = findWorkspace(options, folder);
  const found = await findRunning(dataFolder);
  if (found.kind === 'running') {
    return {
      processes: found.list.processes,
      key: environment.CLUSTER_KEY || readClusterKey(dataFolder) || '',
    };
  }
  try {
    const place = await deployedAt(environment);
    if (place !== undefined) return { processes: await registeredProcesses(place), key: place.key };
    err.line(notRunningText(found, dataFolder));
  } catch (error) {
    err.line(describeError(error));
  }
  return undefined;
}

/** The deployment that the environment names, if any. Rejects with `invalid_argument` for a bad variable. */
export async function deployedAt(environment: NodeJS.ProcessEnv): Promise<ClusterPlace | undefined> {
  if (!environment.HOLDFAST_REGISTRY?.trim()) return undefined;
  const { parseEnvironment } = await import('../../application/service/index.ts');
  const { registries, clusterKey: key = '' } = parseEnvironment(environment);
  const collector = environment.HOLDFAST_COLLECTOR || undefined;
  if (registries.length === 0) return undefined;
  if (clusterTls()) secureConnectionsTo(() => true);
  return { registries, collector, key };
}
