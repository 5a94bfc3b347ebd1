import { setClusterKeyChangeReporter } from '../../../foundation/cluster-key/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';

/**
 * Logs each step of a cluster key rotation, so that an operator sees which processes have loaded the new
 * keys.
 */
export function logClusterKeyChanges(log: Logger): void {
  setClusterKeyChangeReporter((detail) => log.info('keys reloaded', { detail }));
}
