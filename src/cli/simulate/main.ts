// A worker of `holdfast simulate`.

import { once } from 'node:events';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { loadScenario, scenarioFromFile, withSimulation } from '../../operations/scenario/index.ts';
import { loadTopology, type ScenarioSource } from '../../operations/topology/index.ts';
import {
  BaselineReleaseFailedError,
  PostgresServerUnusableError,
  type ReplayTarget,
  type Simulation,
  SimulationFailure,
} from '../../verification/simulate/index.ts';
import {
  type SimulationWorkerInstruction,
  type SimulationWorkerReport,
  type SimulationWorkerTask,
  stopExplorationMessage,
} from './wire.ts';

// A signal to the process group reaches the workers too. The command then gives them no further seed,
// and they remove their databases.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});

/** Resolves to null if the command is gone. */
function exchange(report: SimulationWorkerReport): Promise<SimulationWorkerInstruction> {
  return new Promise((resolve) => {
    const settle = (message: unknown = null): void => {
      process.off('message', settle).off('disconnect', settle);
      resolve(message === stopExplorationMessage ? null : (message as SimulationWorkerInstruction));
    };
    process.on('message', settle).on('disconnect', settle);
    process.send?.(report, undefined, {}, (error) => error && settle());
  });
}

async function obey(simulation: Simulation, warning: string | undefined): Promise<void> {
  let isStopped = false;
  process.on('message', (message) => {
    isStopped ||= message === stopExplorationMessage;
  });

  for (let order = await exchange({ type: 'ready', warning }); order !== null; ) {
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

function replay({ seed, finding, exploresByDefault }: ReplayTarget): string {
  const flag = finding === undefined ? exploresByDefault && '--no-explore' : `--replay ${finding}`;
  return `Replay it with: ${task.command} --seed ${seed} ${flag || ''}`.trimEnd();
}

/** The scenario that a config has for the task's system. */
async function scenarioIn(config: string | undefined): Promise<ScenarioSource | undefined> {
  const loaded = config === undefined ? undefined : await loadTopology(config, { systems: task.systems });
  return loaded?.ok
    ? loaded.topology.systems.find(({ name }) => name === task.system)?.scenario
    : undefined;
}

async function simulate(source: ScenarioSource | undefined, warning?: string): Promise<void> {
  const { configFile: config, olderConfig, systems, postgres, reportFolder } = task;
  const scenario = {
    ...(source && (await loadScenario(source))),
    ...(task.program && { programs: { app: task.program } }),
    ...(task.isGenerated && { workload: undefined as never, invariant: undefined as never }),
  };
  const env = {
    ...scenario.env,
    ...(task.bug !== undefined && { HOLDFAST_BREAK: task.bug, HOLDFAST_FAULTS: 'on' }),
  };

  const options = { ...scenario, env, config, olderConfig, systems, postgres, reportFolder };
  await withSimulation(options, replay, (simulation) => obey(simulation, warning));
}

/**
 * Falls back to the old release's scenario, because the new one often uses features that the old release
 * lacks.
 */
async function fallBackToOldScenario(error: unknown): Promise<void> {
  const source =
    error instanceof BaselineReleaseFailedError ? await scenarioIn(task.olderConfig) : undefined;
  if (source === undefined) throw error;
  await simulate(source, 'The old release does not pass the new scenario, so its own scenario was played.');
}

const [task] = (await once(process, 'message')) as [SimulationWorkerTask];
try {
  const source = task.file === undefined ? await scenarioIn(task.configFile) : scenarioFromFile(task.file);
  await simulate(source).catch(fallBackToOldScenario);
} catch (error) {
  const isExplained = error instanceof SimulationFailure || error instanceof HoldfastError;
  const text = isExplained ? error.message : ((error as Error).stack ?? describeError(error));
  await exchange({
    type: 'failed',
    text,
    isServerFull: error instanceof PostgresServerUnusableError && error.isFull,
  });
}
process.exit(0);
