import { limits } from '../limits.ts';

/**
 * Returns the delay after `failures` consecutive failures (1 or more): a random time between half and all of
 * a capped, exponentially growing ceiling.
 */
export function backoffMs(failures: number, fraction: number): number {
  const ceilingMs = Math.min(limits.backoffMaxMs, limits.backoffMinMs * 2 ** (failures - 1));
  return ceilingMs / 2 + (ceilingMs / 2) * fraction;
}
