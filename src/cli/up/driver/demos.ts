import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeError } from '../../../foundation/std/index.ts';
import type { DemoContext, Topology } from '../../../operations/topology/index.ts';

export interface DemoDataLoadContext extends DemoContext {
  readonly dataFolder: string;
  /** Whether `up` is shutting down, in which case failures are not reported. */
  isStopping(): boolean;
}

/**
 * Loads each system's demo data. If that fails or is interrupted, the next start resumes it. Once it has
 * completed it never runs again, so that users' changes are kept.
 */
export async function loadDemoDataOfSystems(
  systems: Topology['systems'],
  surroundings: DemoDataLoadContext,
): Promise<void> {
  const { dataFolder, addressOf, clusterKey, print, isStopping } = surroundings;
  for (const { name, demo } of systems) {
    const mark = markOf(dataFolder, name);
    if (demo === undefined || existsSync(mark)) continue;
    try {
      await demo({ addressOf, clusterKey, print });
      mkdirSync(dirname(mark), { recursive: true });
      writeFileSync(mark, '');
    } catch (error) {
      if (isStopping()) return;
      const why = describeError(error);
      print(`The demo data of ${name} is incomplete, and the next start resumes loading it: ${why}`);
    }
  }
}

/**
 * Returns the path of the marker file for a completed demo. It is stored beside the demo data, so that both
 * are removed together. It cannot clash with a service's folder, whose name has no dots.
 */
const markOf = (dataFolder: string, system: string): string =>
  join(dataFolder, 'data', `${system}.demo-complete`);
