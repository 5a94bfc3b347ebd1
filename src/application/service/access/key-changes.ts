import { reportKeyChangesTo } from '../../../foundation/cluster-key/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';

/**
 * Logs each step of a cluster key rotation, so that an operator sees which processes have loaded the new
 * keys.
 */
export function logKeyChanges(log: Logger): void {
  reportKeyChangesTo((detail) => log.info('keys reloaded', { detail }));
}
