import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HoldfastError } from '../../foundation/std/index.ts';
import {
  faultKinds,
  generatedScenario,
  simulateLimits as limits,
  type Scenario,
  type SeedResult,
  type SimulateSummary,
  Simulation,
  Tally,
  virtualize,
} from '../../verification/simulate/index.ts';
import { planOf, type SystemOptions } from './plan.ts';

export interface SimulateOptions<Result> extends Partial<Scenario<Result>>, SystemOptions {
  /** How many seeds to run; 100 by default. */
  readonly seeds?: number | undefined;
  /** The first seed; 1 by default. Given without `seeds`, it is the only one. */
  readonly seed?: number | undefined;
  /** Where the page of a failure is written; `.holdfast/simulations` by default. */
  readonly reportFolder?: string | undefined;
}

/**
 * Runs services in this process on virtual time, once for each seed, with the faults that the seed chooses.
 * Rejects with a `SimulationFailure` at the first seed that fails, and with `failed_precondition` if the code
 * leaves the simulation.
 */
export async function simulate<Result>(options: SimulateOptions<Result>): Promise<SimulateSummary> {
  const { seed: first = 1, seeds = options.seed === undefined ? limits.seeds : 1 } = options;
  checkNumber('seed', first, 0, 2 ** 31);
  checkNumber('seeds', seeds, 1, 2 ** 31);
  const tally = new Tally();
  const replay = (seed: number): string =>
    `Replay it with simulate({ ...options, seeds: 1, seed: ${seed} }).`;
  await withSimulation(options, replay, async (play) => {
    for (let seed = first; seed < first + seeds; seed++) tally.add(await play(seed));
  });
  const summary = tally.summary();
  for (const warning of summary.warnings) process.emitWarning(warning, 'SimulationWarning');
  return summary;
}

/** Prepares the system, lets `use` play seeds, and removes the files and databases afterwards. */
export async function withSimulation<Result>(
  options: SimulateOptions<Result>,
  replay: (seed: number) => string,
  use: (play: (seed: number) => Promise<SeedResult>) => Promise<void>,
): Promise<void> {
  check(options);
  const { postgres, reportFolder = join('.holdfast', 'simulations') } = options;
  // Prefer a folder in memory, because the simulation's files need not be durable.
  const folder = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'holdfast-simulation-'));
  const virtualized = virtualize();
  let simulation: Simulation<Result> | undefined;
  try {
    const plan = await planOf(options, join(folder, 'run'));
    const generated = options.workload ? {} : generatedScenario(plan.apis, options);
    const scenario = { ...options, ...generated } as Scenario<Result>;
    const opened = new Simulation(plan, scenario, { postgres, reportFolder, replay });
    simulation = opened;
    await opened.open();
    await use((seed) => opened.seed(seed));
  } finally {
    virtualized[Symbol.dispose]();
    rmSync(folder, { recursive: true, force: true });
    await simulation?.close();
  }
}

function refuse(text: string): never {
  throw new HoldfastError('invalid_argument', text);
}

function checkNumber(name: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  refuse(`${name} must be a whole number from ${min} to ${max}, not ${value}.`);
}

function check<Result>(options: SimulateOptions<Result>): void {
  const { instances = limits.instances, faults = [], settleMs = 0, externals = {} } = options;
  checkNumber('instances', instances, 1, limits.instancesMax);
  checkNumber('settleMs', settleMs, 0, limits.waitMsMax / 2);
  if (options.services !== undefined && options.config !== undefined)
    refuse('Give either services or config, not both.');
  const isGenerated = options.config !== undefined && !options.workload && !options.invariant;
  if (!isGenerated && (typeof options.workload !== 'function' || typeof options.invariant !== 'function')) {
    refuse('workload and invariant must be functions.');
  }
  if (options.users?.length === 0) refuse('users must have at least one user.');
  const unknown = faults.find((kind) => !faultKinds.includes(kind));
  if (unknown !== undefined) refuse(`There is no fault ${unknown}: choose from ${faultKinds.join(', ')}.`);
  for (const [origin, handle] of Object.entries(externals)) {
    const url = URL.parse(origin);
    if (
      !url?.protocol.startsWith('http') ||
      url.href !== `${url.origin}/` ||
      typeof handle !== 'function'
    ) {
      refuse(`externals must map origins such as https://pay.example.com to functions, unlike ${origin}.`);
    }
  }
}
