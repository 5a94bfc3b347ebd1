import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeError } from '../../../std/index.ts';
import type { DemoContext, Topology } from '../../../topology/index.ts';

export interface DemoSurroundings extends DemoContext {
  readonly dataFolder: string;
  /** Everything stops: what fails now is no news. */
  isStopping(): boolean;
}

/**
 * Gives each system something to look at. Where that fails, or this process ends on the way, the next start
 * goes on with it, until it was complete once: what people do with it afterwards is theirs.
 */
export async function runDemos(
  systems: Topology['systems'],
  surroundings: DemoSurroundings,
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

/** Beside the data that it tells of, to be removed with it. No service is called so: names have no dots. */
const markOf = (dataFolder: string, system: string): string =>
  join(dataFolder, 'data', `${system}.demo-complete`);
