// A worker of `holdfast simulate`.

import { once } from 'node:events';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { loadScenario, scenarioAt, withSimulation } from '../../operations/scenario/index.ts';
import { loadTopology } from '../../operations/topology/index.ts';
import { ServerUnusable, SimulationFailure } from '../../verification/simulate/index.ts';
import type { Report, Task } from './wire.ts';

// A signal to the process group reaches the workers too. The command then gives them no further seed,
// and they remove their databases.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});

/** Resolves to null if the command is gone. */
function exchange<T>(report: Report): Promise<T | null> {
  return new Promise((resolve) => {
    const settle = (message: unknown = null): void => {
      process.off('message', settle).off('disconnect', settle);
      resolve(message as T | null);
    };
    process.on('message', settle).on('disconnect', settle);
    process.send?.(report, undefined, {}, (error) => error && settle());
  });
}

const [task] = (await once(process, 'message')) as [Task];
try {
  const { configFile: config, systems, file, postgres, reportFolder } = task;
  const loaded = await loadTopology(config, { systems });
  const own = loaded.ok
    ? loaded.topology.systems.find(({ name }) => name === task.system)?.scenario
    : undefined;
  const source = file === undefined ? own : scenarioAt(file);
  const scenario = {
    ...(source && (await loadScenario(source))),
    ...(task.isGenerated && { workload: undefined as never, invariant: undefined as never }),
  };
  const env = {
    ...scenario.env,
    ...(task.bug !== undefined && { HOLDFAST_BREAK: task.bug, HOLDFAST_FAULTS: 'on' }),
  };
  const replay = (seed: number): string => `Replay it with: ${task.command} --seed ${seed}`;
  await withSimulation(
    { ...scenario, env, config, systems, postgres, reportFolder },
    replay,
    async (play) => {
      for (let seed = await exchange<number>({ type: 'ready' }); seed !== null; ) {
        seed = await exchange<number>({ type: 'passed', result: await play(seed) });
      }
    },
  );
} catch (error) {
  const isExplained = error instanceof SimulationFailure || error instanceof HoldfastError;
  const text = isExplained ? error.message : ((error as Error).stack ?? describeError(error));
  await exchange({ type: 'failed', text, isServerFull: error instanceof ServerUnusable && error.isFull });
}
process.exit(0);
