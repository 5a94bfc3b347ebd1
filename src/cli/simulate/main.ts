// A worker of `holdfast simulate`.

import { once } from 'node:events';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { loadScenario, scenarioAt, withSimulation } from '../../operations/scenario/index.ts';
import { loadTopology } from '../../operations/topology/index.ts';
import {
  type Replayed,
  ServerUnusable,
  type Simulation,
  SimulationFailure,
} from '../../verification/simulate/index.ts';
import { type Order, type Report, stopMessage, type Task } from './wire.ts';

// A signal to the process group reaches the workers too. The command then gives them no further seed,
// and they remove their databases.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});

/** Resolves to null if the command is gone. */
function exchange(report: Report): Promise<Order> {
  return new Promise((resolve) => {
    const settle = (message: unknown = null): void => {
      process.off('message', settle).off('disconnect', settle);
      resolve(message === stopMessage ? null : (message as Order));
    };
    process.on('message', settle).on('disconnect', settle);
    process.send?.(report, undefined, {}, (error) => error && settle());
  });
}

async function obey(simulation: Simulation): Promise<void> {
  let isStopped = false;
  process.on('message', (message) => {
    isStopped ||= message === stopMessage;
  });

  for (let order = await exchange({ type: 'ready' }); order !== null; ) {
    if (typeof order === 'number') {
      order = await exchange({ type: 'passed', result: await simulation.seed(order) });
      continue;
    }
    const { endMs } = order;
    const isOutOfTime = (): boolean => isStopped || !process.connected || Date.now() > endMs;
    order = await exchange({
      type: 'explored',
      exploration: await simulation.explore({ ...order, isOutOfTime }),
    });
  }
}

function replay({ seed, finding, exploresByDefault }: Replayed): string {
  const flag = finding === undefined ? exploresByDefault && '--no-explore' : `--replay ${finding}`;
  return `Replay it with: ${task.command} --seed ${seed} ${flag || ''}`.trimEnd();
}

const [task] = (await once(process, 'message')) as [Task];
try {
  const { configFile: config, systems, file, postgres, reportFolder } = task;
  const loaded = config === undefined ? undefined : await loadTopology(config, { systems });
  const own = loaded?.ok
    ? loaded.topology.systems.find(({ name }) => name === task.system)?.scenario
    : undefined;
  const source = file === undefined ? own : scenarioAt(file);
  const scenario = {
    ...(source && (await loadScenario(source))),
    ...(task.program && { programs: { app: task.program } }),
    ...(task.isGenerated && { workload: undefined as never, invariant: undefined as never }),
  };
  const env = {
    ...scenario.env,
    ...(task.bug !== undefined && { HOLDFAST_BREAK: task.bug, HOLDFAST_FAULTS: 'on' }),
  };
  await withSimulation({ ...scenario, env, config, systems, postgres, reportFolder }, replay, obey);
} catch (error) {
  const isExplained = error instanceof SimulationFailure || error instanceof HoldfastError;
  const text = isExplained ? error.message : ((error as Error).stack ?? describeError(error));
  await exchange({ type: 'failed', text, isServerFull: error instanceof ServerUnusable && error.isFull });
}
process.exit(0);
