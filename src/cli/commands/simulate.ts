import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { describeError, didYouMean, shellQuote } from '../../foundation/std/index.ts';
import type { ResolvedSystem } from '../../operations/topology/index.ts';
import { formatJunitXml, SeedResultTally, type SuiteResult } from '../../verification/simulate/index.ts';
import {
  type CliCommandHandler,
  type CommandInvocation,
  commandError,
  exitCodes,
  UsageError,
} from '../invocation.ts';
import { limits } from '../limits.ts';
import { ownCommand } from '../own-command.ts';
import { type LoadedProject, requireProject } from '../project.ts';
import { readAcceptList, unreviewedReason, updateAcceptList } from '../simulate/accept-list.ts';
import { hasSuiteFailed, printSimulationSuiteResult } from '../simulate/output.ts';
import { programSimulationTaskOf } from '../simulate/program.ts';
import { toRolloutSimulationTasks } from '../simulate/rollout.ts';
import type { SimulationWorkerTask } from '../simulate/wire.ts';
import { type SimulationSeedPlan, SimulationWorkerPool } from '../simulate/workers.ts';
import { ProgressBar } from '../terminal/progress.ts';
import { runInterruptibly } from '../up/driver/signals.ts';
import { commandOptionsOf } from '../workspace.ts';

const timerMsMax = 2 ** 31 - 1;

/** `holdfast simulate [scenario]`, which needs only the config, or `--program`. */
export const runSimulateCommand: CliCommandHandler = async (invocation) => {
  const schedule = scheduleOf(invocation);
  const accept = readAcceptList(invocation);
  const acceptAs = invocation.options.update ? unreviewedReason : undefined;
  const ofProgram = programSimulationTaskOf(invocation);
  const planned = ofProgram ? [ofProgram] : tasksOf(invocation, await requireProject(invocation));
  const tasks = toRolloutSimulationTasks(invocation, planned);

  return runInterruptibly(invocation.environment, async (interrupted) => {
    const results: SuiteResult[] = [];
    for (const task of tasks) {
      const share = { ...schedule, budgetMs: schedule.budgetMs / tasks.length };
      const result = await simulate(invocation, { ...task, accept, acceptAs }, share, interrupted);
      results.push(result);
      printSimulationSuiteResult(invocation, result);
      writeJunit(invocation, results);
      updateAcceptList(invocation, result);

      if (interrupted.aborted) return exitCodes.interrupted;
      if (hasSuiteFailed(result)) return exitCodes.failed;
    }
    return exitCodes.fine;
  });
};

function scheduleOf({ options }: CommandInvocation): SimulationSeedPlan {
  const read = (name: 'seed' | 'seeds' | 'workers' | 'budget', min: number): number | undefined => {
    const text = options[name];
    if (text === undefined) return undefined;
    if (/^\d{1,9}$/.test(text) && Number(text) >= min) return Number(text);
    throw new UsageError(`--${name} must be a whole number from ${min}, not "${text}".`);
  };

  const { explore, replay } = options;
  if (replay?.includes(':') === false)
    throw new UsageError(
      `--replay needs the id of a finding, such as crash:orders.place, not "${replay}".`,
    );
  const onlyExplores = replay !== undefined || (options.seeds === '0' && explore !== false);
  return {
    first: read('seed', 0) ?? 1,
    count: onlyExplores ? 0 : (read('seeds', 1) ?? (options.seed === undefined ? undefined : 1)),
    workers: read('workers', 1),
    budgetMs: 1_000 * (read('budget', 1) ?? 1e9),
    explore: onlyExplores || explore,
    replay,
    only: options.only,
  };
}

function tasksOf(
  { args: [given], options, folder, environment }: CommandInvocation,
  project: LoadedProject,
): SimulationWorkerTask[] {
  const { topology, configFile, dataFolder } = project;
  const postgres = options.postgres === true ? environment.DATABASE_URL : options.postgres;
  if (options.postgres === true && !postgres)
    throw new UsageError('--postgres needs a URL, or DATABASE_URL.');
  const taskOf = (
    named: string | undefined,
    own: Pick<SimulationWorkerTask, 'systems' | 'file' | 'system'>,
  ): SimulationWorkerTask => {
    // The flags of the replay command. The PostgreSQL URL is not repeated, because it may contain a password.
    const flags = [
      options.generated && '--generated',
      options.only && `--only ${shellQuote(options.only)}`,
      options.accept && `--accept ${shellQuote(options.accept)}`,
      options.break && `--break ${options.break}`,
      postgres && (options.postgres === true ? '--postgres' : '--postgres <url>'),
    ];
    const command = [`${ownCommand()}${commandOptionsOf(options, folder)} simulate`, named, ...flags]
      .filter(Boolean)
      .join(' ');
    return {
      ...own,
      folder: dirname(configFile),
      configFile,
      hasPrograms: topology.processes.some(({ program }) => program?.command !== undefined),
      isGenerated: options.generated === true || (own.file ?? own.system) === undefined,
      postgres,
      command,
      bug: options.break,
      reportFolder: join(dataFolder, 'simulations'),
    };
  };
  // A system that contains the project's own services may call the services of any other system, so it is
  // simulated together with all systems.
  const isApp = ({ services }: ResolvedSystem): boolean =>
    topology.processes.some(({ service, program }) => program && services.includes(service));
  const ofSystem = (system: ResolvedSystem): SimulationWorkerTask =>
    taskOf(topology.systems.length > 1 ? system.name : undefined, {
      systems: isApp(system) ? undefined : [system.name],
      system: system.scenario && system.name,
    });
  if (given === undefined) {
    // A system without a scenario may not support simulation, so it runs only if the user names it.
    const able = topology.systems.filter((system) =>
      system.scenario ? !options.generated || system.apis : system.apis && isApp(system),
    );
    return able.length > 0 ? able.map(ofSystem) : [taskOf(undefined, { systems: undefined })];
  }
  const system = topology.systems.find(({ name }) => name === given);
  if (system !== undefined) return [ofSystem(system)];
  const file = resolve(folder, given);
  if (existsSync(file)) return [taskOf(given, { systems: undefined, file })];
  const names = topology.systems.map(({ name }) => name);
  throw new UsageError(`There is no system and no file ${given}.${didYouMean(given, names)}`);
}

/** Names what a task simulates. `scenarioFile` is the path as the user gave it. */
function subjectOf(
  { program, isGenerated, file, system }: SimulationWorkerTask,
  scenarioFile: string | undefined,
): string {
  if (program?.main !== undefined) return String(program.main);
  if (program?.requests !== undefined) return `the requests in ${program.requests}`;
  if (program?.openapi !== undefined) return `calls generated from ${program.openapi}`;
  if (isGenerated) return 'calls generated from the contracts';
  return file ? String(scenarioFile) : `the scenario of ${system}`;
}

async function simulate(
  { args, options, out, err }: CommandInvocation,
  task: SimulationWorkerTask,
  schedule: SimulationSeedPlan,
  interrupted: AbortSignal,
): Promise<SuiteResult> {
  const name = subjectOf(task, args[0]);
  const rollout = options.from === undefined ? '' : `a rollout from ${options.from} with `;
  const announce = (database: string): void => {
    if (!options.json) out.line(`Simulating ${rollout}${name} on ${database}.`);
  };
  // Otherwise only the start tells whether a service needs PostgreSQL.
  const isOnPostgres = Boolean(task.postgres) || task.configFile === undefined;
  if (isOnPostgres) announce('PostgreSQL');

  const tally = new SeedResultTally();
  const progress = new ProgressBar(err);
  const startMs = performance.now();
  const onProgress = (count: number): void => {
    if (count >= 10) progress.show(tally.seeds / count, `${tally.seeds} of ${count} seeds`);
  };
  const newsOutput = options.json ? err : out;
  const overdue = AbortSignal.timeout(
    Math.min(Math.ceil(schedule.budgetMs) + limits.budgetGraceMs, timerMsMax),
  );
  const problem = await new SimulationWorkerPool({
    task,
    schedule,
    tally,
    stopped: AbortSignal.any([interrupted, overdue]),
    isTerminal: newsOutput.terminal,
    onReady({ needsPostgres }) {
      if (!isOnPostgres) announce(needsPostgres ? 'PostgreSQL' : 'SQLite');
    },
    onProgress,
    onNews: (line) => newsOutput.exact(line),
  }).run();
  progress.end();
  if (interrupted.aborted) tally.noteInterruption();
  else if (overdue.aborted && problem === undefined) tally.noteTimeout();

  const summary = { ...tally.summary(), ...(problem !== undefined && { result: 'failed' as const }) };
  return {
    name,
    summary,
    failure: problem,
    isStrict: options.strict === true,
    elapsedMs: performance.now() - startMs,
  };
}

function writeJunit({ options, folder }: CommandInvocation, results: readonly SuiteResult[]): void {
  if (options.junit === undefined) return;
  const file = resolve(folder, options.junit);
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, formatJunitXml(results));
  } catch (error) {
    throw commandError(`The JUnit report cannot be written to ${options.junit}: ${describeError(error)}`);
  }
}
