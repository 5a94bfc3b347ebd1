import { doublingMs } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';

/**
 * Returns the delay after `failures` consecutive failures (1 or more): a random time between half and all of
 * a capped, exponentially growing ceiling.
 */
export function backoffMs(failures: number, fraction: number): number {
  const ceilingMs = doublingMs(limits.backoffMinMs, failures - 1, limits.backoffMaxMs);
  return ceilingMs / 2 + (ceilingMs / 2) * fraction;
}
