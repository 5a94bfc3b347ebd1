// A worker of `holdfast simulate`.

import { once } from 'node:events';
import { normalize } from 'node:path';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import {
  loadScenario,
  type ProgramOptions,
  type SimulateOptions,
  scenarioFromFile,
  usesTestPostgres,
  withSimulation,
} from '../../operations/scenario/index.ts';
import { loadTopology, type ScenarioSource } from '../../operations/topology/index.ts';
import { testOnPostgresAssignment } from '../../storage/private-servers/index.ts';
import {
  BaselineReleaseFailedError,
  isConnectionMessage,
  PostgresServerUnusableError,
  type ReplayTarget,
  type Simulation,
  SimulationFailure,
} from '../../verification/simulate/index.ts';
import {
  type ExplorationNews,
  type SimulationWorkerInstruction,
  type SimulationWorkerReport,
  type SimulationWorkerTask,
  stopExplorationMessage,
} from './wire.ts';

// A signal to the process group reaches the workers too. The command then gives them no further seed,
// and they remove their databases.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});

const stopping = new AbortController();
process.on('disconnect', () => stopping.abort());
process.on('message', (message) => message === stopExplorationMessage && stopping.abort());

/** Resolves to null if the command is gone. */
function exchange(report: SimulationWorkerReport): Promise<SimulationWorkerInstruction> {
  return new Promise((resolve) => {
    const settle = (message: unknown = null): void => {
      if (isConnectionMessage(message)) return;
      process.off('message', settle).off('disconnect', settle);
      resolve(message === stopExplorationMessage ? null : (message as SimulationWorkerInstruction));
    };
    process.on('message', settle).on('disconnect', settle);
    process.send?.(report, undefined, {}, (error) => error && settle());
  });
}

function tell(news: ExplorationNews): void {
  process.send?.(news, undefined, {}, () => {});
}

const activityPeriodMs = 500;

/** Returns a function that passes on what the exploration is doing, but not for each of many short trials. */
function activityReporter(): (activity: string, trials: number) => void {
  let lastMs = Number.NEGATIVE_INFINITY;
  return (activity, trials) => {
    if (Date.now() - lastMs < activityPeriodMs) return;
    lastMs = Date.now();
    tell({ type: 'activity', activity, trials });
  };
}

async function obey(simulation: Simulation, warning: string | undefined): Promise<void> {
  for (const name of task.unsimulated ?? []) simulation.unsimulated.names.add(name);

  const { usualSeeds, shardsMax, needsPostgres } = simulation;
  const readiness = {
    warning,
    usualSeeds,
    shardsMax,
    needsPostgres,
    memoryBytes: process.memoryUsage.rss(),
  };
  for (let order = await exchange({ type: 'ready', ...readiness }); order !== null;) {
    if (typeof order === 'number') {
      order = await exchange({ type: 'passed', result: await simulation.seed(order, stopping.signal) });
      continue;
    }
    const { endMs } = order;
    const isOutOfTime = (): boolean => stopping.signal.aborted || Date.now() > endMs;
    order = await exchange({
      type: 'explored',
      exploration: await simulation.explore({
        ...order,
        acceptAs: task.acceptAs,
        isOutOfTime,
        onFailure: (line, rank) => tell({ type: 'finding', line, rank }),
        onActivity: activityReporter(),
      }),
    });
  }
}

function replay({ seed, finding, exploresByDefault }: ReplayTarget): string {
  const flag = finding === undefined ? exploresByDefault && '--no-explore' : `--replay ${finding}`;
  const variable = usesTestPostgres(task.postgres) ? `${testOnPostgresAssignment} ` : '';
  return `Replay it with: ${variable}${task.command} --seed ${seed} ${flag || ''}`.trimEnd();
}

/** The scenario that a config has for the task's system. */
async function scenarioIn(config: string | undefined): Promise<ScenarioSource | undefined> {
  const loaded = config === undefined ? undefined : await loadTopology(config, { systems: task.systems });
  return loaded?.ok
    ? loaded.topology.systems.find(({ name }) => name === task.system)?.scenario
    : undefined;
}

/** The flags describe the program `app`, or else the one with the same main file, or else the only one. */
function withProgramFlags(
  programs: Readonly<Record<string, ProgramOptions>> = {},
  flags: Partial<ProgramOptions>,
): Record<string, ProgramOptions> {
  const entries = Object.entries(programs);
  const meant = entries.find(([, { main }]) =>
    flags.main === undefined
      ? entries.length === 1
      : normalize(String(main)) === normalize(String(flags.main)),
  );
  const name = 'app' in programs ? 'app' : (meant?.[0] ?? 'app');
  const main = flags.main ?? programs[name]?.main;
  if (main === undefined) {
    const text =
      'The scenario has no single program that the flags could describe. Name its file with --program.';
    throw new HoldfastError('invalid_argument', text);
  }

  const replacesCalls = (flags.requests ?? flags.openapi) !== undefined;
  const calls = replacesCalls && { requests: flags.requests, openapi: flags.openapi };
  return { ...programs, [name]: { ...programs[name], ...flags, ...calls, main } };
}

async function simulate(source: ScenarioSource | undefined, warning?: string): Promise<void> {
  const { configFile: config, olderConfig, systems, postgres, reportFolder } = task;
  const given: SimulateOptions<unknown> = source ? await loadScenario(source) : {};
  if ((config ?? task.program ?? given.programs ?? given.services) === undefined) {
    const text =
      'There is no holdfast.config.ts here, and the scenario has no `programs`. Add them, or give --program.';
    throw new HoldfastError('invalid_argument', text);
  }

  const scenario = {
    ...given,
    accept: { ...task.accept, ...given.accept },
    ...(task.program && { programs: withProgramFlags(given.programs, task.program) }),
    ...(task.isGenerated && { workload: undefined as never, invariant: undefined as never }),
  };
  const env = {
    ...scenario.env,
    ...(task.bug !== undefined && { HOLDFAST_BREAK: task.bug, HOLDFAST_FAULTS: 'on' }),
  };

  const options = { ...scenario, env, config, olderConfig, systems, postgres, reportFolder };
  await withSimulation(options, replay, (simulation) => obey(simulation, warning), stopping.signal);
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
  if (stopping.signal.aborted && error === stopping.signal.reason) process.exit(0);

  const isExplained = error instanceof SimulationFailure || error instanceof HoldfastError;
  const text = isExplained ? error.message : ((error as Error).stack ?? describeError(error));
  await exchange({
    type: 'failed',
    text,
    isServerFull: error instanceof PostgresServerUnusableError && error.isFull,
  });
}
process.exit(0);
