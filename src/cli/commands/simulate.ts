import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { didYouMean } from '../../foundation/std/index.ts';
import type { ResolvedSystem } from '../../operations/topology/index.ts';
import { listOf, type SimulateSummary, simulateLimits, Tally } from '../../verification/simulate/index.ts';
import { exitCodes, type Invocation, type RunCommand, UsageError } from '../invocation.ts';
import type { Task } from '../simulate/wire.ts';
import { playSeeds, type SeedRange } from '../simulate/workers.ts';
import { Progress } from '../terminal/progress.ts';
import { plainTable } from '../terminal/table.ts';
import { interruptible } from '../up/driver/signals.ts';
import { type Project, requireProject } from './project.ts';

/** `holdfast simulate [scenario]`, which needs only the config. */
export const run: RunCommand = async (invocation) => {
  const project = await requireProject(invocation);
  const range = rangeOf(invocation);
  return interruptible(invocation.environment, async (interrupted) => {
    for (const task of tasksOf(invocation, project)) {
      if (!(await simulate(invocation, task, range, interrupted))) return exitCodes.failed;
      if (interrupted.aborted) return exitCodes.interrupted;
    }
    return exitCodes.fine;
  });
};

function rangeOf({ options }: Invocation): SeedRange {
  const read = (name: 'seed' | 'seeds' | 'workers', min: number, fallback: number): number => {
    const text = options[name];
    if (text === undefined) return fallback;
    if (/^\d{1,9}$/.test(text) && Number(text) >= min) return Number(text);
    throw new UsageError(`--${name} must be a whole number from ${min}, not "${text}".`);
  };
  const count = read('seeds', 1, options.seed === undefined ? simulateLimits.seeds : 1);
  return { first: read('seed', 0, 1), count, workers: read('workers', 1, availableParallelism()) };
}

function tasksOf({ args: [given], options, folder, environment }: Invocation, project: Project): Task[] {
  const { topology, configFile, dataFolder } = project;
  const postgres = options.postgres === true ? environment.DATABASE_URL : options.postgres;
  if (options.postgres === true && !postgres)
    throw new UsageError('--postgres needs a URL, or DATABASE_URL.');
  const taskOf = (named: string | undefined, own: Pick<Task, 'systems' | 'file' | 'system'>): Task => {
    // The URL may have a password in it.
    const flags = [
      options.config && `--config ${options.config}`,
      options.generated && '--generated',
      options.break && `--break ${options.break}`,
      postgres && (options.postgres === true ? '--postgres' : '--postgres <url>'),
    ];
    const command = ['npx holdfast simulate', named, ...flags].filter(Boolean).join(' ');
    return {
      ...own,
      configFile,
      isGenerated: options.generated === true || (own.file ?? own.system) === undefined,
      postgres,
      command,
      bug: options.break,
      reportFolder: join(dataFolder, 'simulations'),
    };
  };
  // The application's own services may call those of any system.
  const isApp = ({ services }: ResolvedSystem): boolean =>
    topology.processes.some(({ service, program }) => program && services.includes(service));
  const ofSystem = (system: ResolvedSystem): Task =>
    taskOf(topology.systems.length > 1 ? system.name : undefined, {
      systems: isApp(system) ? undefined : [system.name],
      system: system.scenario && system.name,
    });
  if (given === undefined) {
    // A system without a scenario may not be written for simulation, so it has to be named.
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

/** Resolves to whether no seed failed. */
async function simulate(
  invocation: Invocation,
  task: Task,
  range: SeedRange,
  stopped: AbortSignal,
): Promise<boolean> {
  const { options, out, err } = invocation;
  const [tally, progress, startMs] = [new Tally(), new Progress(err), performance.now()];
  const what = task.isGenerated
    ? 'calls generated from the contracts'
    : task.file
      ? invocation.args[0]
      : `the scenario of ${task.system}`;
  if (!options.json) out.line(`Simulating ${what} on ${task.postgres ? 'PostgreSQL' : 'SQLite'}.`);
  const failure = await playSeeds(task, range, stopped, (result) => {
    tally.add(result);
    if (range.count >= 10)
      progress.show(tally.seeds / range.count, `${tally.seeds} of ${range.count} seeds`);
  });
  progress.end();
  if (failure !== undefined) err.exact(failure);
  else if (options.json) out.exact(JSON.stringify(tally.summary()));
  else if (tally.seeds > 0) show(invocation, tally.summary(), performance.now() - startMs);
  return failure === undefined;
}

function show({ out }: Invocation, summary: SimulateSummary, elapsedMs: number): void {
  const { seeds, virtualMs, outcomes, faults, warnings, traceHash } = summary;
  const rows = Object.keys(outcomes)
    .sort()
    .map((operation) => [operation, listOf(outcomes[operation] ?? {})]);
  if (rows.length > 0) out.lines(plainTable(out, 'operation,outcomes', rows));
  out.line(`Faults: ${listOf(faults) || 'none'}.`);
  for (const warning of warnings) out.line(`Warning: ${warning}`);
  const count = (number: number): string => Math.round(number).toLocaleString('en');
  const passed = out.bold(`${count(seeds)} ${seeds === 1 ? 'seed' : 'seeds'} passed`);
  const time = `${count(virtualMs / 1_000)} s of virtual time in ${(elapsedMs / 1_000).toFixed(1)} s`;
  out.line(`${passed}: ${time}, trace ${traceHash}.`);
}
