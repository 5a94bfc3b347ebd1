import { setClusterKeyChangeReporter } from '../../../foundation/cluster-key/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import type { Variables } from '../settings/environment.ts';

/**
 * Logs each step of a cluster key rotation, so that an operator sees which processes have loaded the new
 * keys. A process has one reporter, and only a service that was given the key file becomes it. Otherwise the
 * quiet console of `holdfast serve` would silence the line, and a simulated service would keep its run in
 * memory.
 */
export function logClusterKeyChanges(log: Logger, variables: Variables): void {
  if (!variables.CLUSTER_KEY_FILE) return;

  setClusterKeyChangeReporter((detail) => log.info('keys reloaded', { detail }));
}
