import type { SystemRow } from '../../../../operations/control/index.ts';

/** Returns the system with the most drills, which is shown first. */
export const mostDrilled = (systems: readonly SystemRow[]): SystemRow | undefined =>
  systems.toSorted((a, b) => b.drills.length - a.drills.length)[0];
