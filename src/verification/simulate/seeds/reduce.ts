import { limits } from '../primitives/limits.ts';
import type { ScenarioRunResult } from './play.ts';

const keysOf = ({ run }: ScenarioRunResult): string[] => run.world.faults.map(({ key }) => key);

/** Takes faults out of a run, in ever smaller groups, for as long as it still fails (Zeller's ddmin). */
export async function minimizeFaultsOfFailingRun(
  full: ScenarioRunResult,
  replay: (keys: readonly string[]) => Promise<ScenarioRunResult>,
): Promise<ScenarioRunResult> {
  let smallest = full;
  let runs = 0;

  for (let size = keysOf(full).length; size > 0;) {
    const before = smallest;
    for (let start = 0; start < keysOf(smallest).length && runs++ < limits.reductionRunsMax;) {
      const played = await replay(keysOf(smallest).toSpliced(start, size));
      if (played.failure === undefined) start += size;
      else smallest = played;
    }
    size = size > 1 ? Math.ceil(size / 2) : Number(smallest !== before);
  }
  return smallest;
}
