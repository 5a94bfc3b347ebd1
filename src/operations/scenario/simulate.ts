import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missingUrlChannelName } from '../../application/service/index.ts';
import { checkOptions, HoldfastError, type KnownOptions } from '../../foundation/std/index.ts';
import { testOnPostgresAssignment, testsOnPostgres } from '../../storage/private-servers/index.ts';
import {
  AcceptEntrySchema,
  describeExplorationFailures,
  describeIncompleteRun,
  failingFindingsOf,
  faultKinds,
  simulateLimits as limits,
  type ReplayTarget,
  type Scenario,
  SeedResultTally,
  type SimulateSummary,
  Simulation,
  SimulationFailure,
  scenarioOptions,
  virtualizeNodeAndPlatform,
} from '../../verification/simulate/index.ts';
import { planSimulation, type SimulatedSystemOptions } from './plan.ts';
import { rolloutPlanOf } from './rollout-plan.ts';

export interface SimulateOptions<Result> extends Partial<Scenario<Result>>, SimulatedSystemOptions {
  /**
   * How many random seeds to run; 100 by default, or 5 for programs without an invariant. With 0, only the
   * exploration for common bugs runs (see `explore`).
   */
  readonly seeds?: number | undefined;
  /** The first seed; 1 by default. If it is given without `seeds`, only this seed runs. */
  readonly seed?: number | undefined;
  /**
   * Whether to explore the scenario for common bugs before the random seeds run. The default is true unless
   * there is an invariant.
   */
  readonly explore?: boolean | undefined;
  /**
   * The id of a bug that exploration found, to reproduce it. Exploration stops at that bug and reports no
   * other, and no random seed runs.
   */
  readonly replay?: string | undefined;
  /** The one operation that exploration disturbs, such as `POST /orders` or `orders.place`. */
  readonly only?: string | undefined;
  /** Whether an incomplete run, which has left something untested, rejects like a failed one. */
  readonly strict?: boolean | undefined;
  /** The real time after which no further exploration run or seed begins. */
  readonly budgetMs?: number | undefined;
  /** The folder to which the HTML report of a failure is written; `.holdfast/simulations` by default. */
  readonly reportFolder?: string | undefined;
}

const simulateOptions: KnownOptions<SimulateOptions<unknown>> = {
  ...scenarioOptions,
  services: true,
  config: true,
  systems: true,
  instances: true,
  programs: true,
  postgres: true,
  redis: true,
  seeds: true,
  seed: true,
  explore: true,
  replay: true,
  only: true,
  strict: true,
  budgetMs: true,
  reportFolder: true,
};

/**
 * Runs services in this process on virtual time. Unless there is an invariant, it first explores them for
 * common bugs. It then runs each seed with the faults that the seed chooses. Rejects with a
 * `SimulationFailure` if exploration finds bugs or a seed fails, and with `failed_precondition` if the code
 * does I/O that is not simulated.
 */
export async function simulate<Result>(options: SimulateOptions<Result>): Promise<SimulateSummary> {
  checkOptions('simulate', options, simulateOptions);
  const { seed: first = 1, explore, replay, only, budgetMs = Infinity } = options;
  const { seeds = options.seed === undefined ? undefined : 1 } = options;
  checkNumber('seed', first, 0, 2 ** 31);
  if (seeds !== undefined) checkNumber('seeds', seeds, (explore ?? !options.invariant) ? 0 : 1, 2 ** 31);
  if (!(budgetMs > 0)) refuse(`budgetMs must be a positive number, not ${budgetMs}.`);

  const tally = new SeedResultTally();
  const replayText = (target: ReplayTarget): string => describeReplay(target, options.postgres);
  const startMs = performance.now();
  const hasUsed = (share: number): boolean => performance.now() - startMs > share * budgetMs;
  await withSimulation(options, replayText, async (simulation) => {
    const isOutOfTime = (): boolean => hasUsed(limits.explorationShare);
    const exploration = await simulation.explore({ seed: first, explore, replay, only, isOutOfTime });
    const [failure] = failingFindingsOf(exploration);
    if (exploration && failure)
      throw new SimulationFailure(
        first,
        describeExplorationFailures(exploration),
        undefined,
        [],
        failure.page,
        exploration,
      );
    tally.exploration = exploration;

    const end = first + (seeds ?? simulation.usualSeeds);
    for (let seed = first; seed < end && replay === undefined; seed++) {
      tally.add(await simulation.seed(seed));
      if (hasUsed(1)) break;
    }
  });

  const summary = tally.summary();
  if (options.strict && summary.result === 'incomplete') {
    const text = describeIncompleteRun(summary).join('\n');
    throw new SimulationFailure(first, text, undefined, [], undefined, summary.exploration);
  }

  for (const warning of summary.warnings) process.emitWarning(warning, 'SimulationWarning');
  return summary;
}

function describeReplay(
  { seed, finding, exploresByDefault }: ReplayTarget,
  postgres: string | undefined,
): string {
  const onlySeed = `seeds: 1, seed: ${seed}${exploresByDefault ? ', explore: false' : ''}`;
  const fields = finding === undefined ? onlySeed : `seed: ${seed}, replay: '${finding}'`;
  const variable = usesTestPostgres(postgres) ? ` and ${testOnPostgresAssignment}` : '';
  return `Replay it with simulate({ ...options, ${fields} })${variable}.`;
}

/** Whether the variable puts a simulation on the private server. A server that is named wins. */
export const usesTestPostgres = (namedUrl: string | undefined): boolean =>
  testsOnPostgres() && namedUrl === undefined;

/**
 * Prepares the system, lets `use` simulate it, and removes the files and databases afterwards. With
 * `olderConfig`, each seed is a rollout from that release.
 */
export async function withSimulation<Result>(
  options: SimulateOptions<Result> & { readonly olderConfig?: string | undefined },
  replay: (replayed: ReplayTarget) => string,
  use: (simulation: Simulation) => Promise<void>,
  startSignal?: AbortSignal,
): Promise<void> {
  check(options);
  const isOnTestPostgres = usesTestPostgres(options.postgres);
  const { postgres, olderConfig, reportFolder = join('.holdfast', 'simulations') } = options;
  // Prefer a folder in memory, because the simulation's files need not be durable.
  const folder = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'holdfast-simulation-'));
  const virtualized = virtualizeNodeAndPlatform();
  let simulation: Simulation | undefined;
  try {
    const dataFolder = join(folder, 'run');
    const open = async (needsPostgres: boolean): Promise<Simulation> => {
      const plan = await (olderConfig === undefined
        ? planSimulation({ ...options, needsPostgres }, dataFolder)
        : rolloutPlanOf({ ...options, needsPostgres }, dataFolder, olderConfig));
      await simulation?.close();
      simulation = new Simulation(plan, options as Partial<Scenario>, { postgres, reportFolder, replay });
      await simulation.open(startSignal);
      return simulation;
    };
    await use(await (isOnTestPostgres ? open(true) : openWithPostgresIfNeeded(open)));
  } catch (error) {
    simulation?.annotate(error);
    throw error;
  } finally {
    virtualized[Symbol.dispose]();
    rmSync(folder, { recursive: true, force: true });
    await simulation?.close();
  }
}

/** Only a service's code knows its engine. So the first start is repeated if a service asks for a URL. */
async function openWithPostgresIfNeeded(
  open: (needsPostgres: boolean) => Promise<Simulation>,
): Promise<Simulation> {
  let isUrlMissing = false;
  const onMissingUrl = (): void => {
    isUrlMissing = true;
  };

  subscribe(missingUrlChannelName, onMissingUrl);
  try {
    return await open(false);
  } catch (error) {
    if (!isUrlMissing) throw error;
    return await open(true);
  } finally {
    unsubscribe(missingUrlChannelName, onMissingUrl);
  }
}

function refuse(text: string): never {
  throw new HoldfastError('invalid_argument', text);
}

function checkNumber(name: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  refuse(`${name} must be a whole number from ${min} to ${max}, not ${value}.`);
}

function checkScenario({ setup, workload, invariant, ignore = [], accept = {} }: Partial<Scenario>): void {
  for (const [name, value] of Object.entries({ setup, workload, invariant })) {
    if (value !== undefined && typeof value !== 'function') refuse(`${name} must be a function.`);
  }
  if (invariant && !workload) refuse('An invariant needs a workload.');
  if (!Array.isArray(ignore) || ignore.some((name) => typeof name !== 'string'))
    refuse("ignore must be a list of tables, columns or hosts, such as ['activity_log'].");

  for (const [id, entry] of Object.entries(accept)) {
    const problem = `accept must map the ids of findings to reasons, unlike its entry ${id}.`;
    if (!id.includes(':')) refuse(problem);

    const [issue] = AcceptEntrySchema.safeParse(entry).error?.issues ?? [];
    if (issue !== undefined) refuse(`${problem} ${issue.message}`);
  }
}

function check<Result>(options: SimulateOptions<Result>): void {
  const { instances = limits.instances, faults = [], settleMs = 0, externals = {} } = options;
  checkNumber('instances', instances, 1, limits.instancesMax);
  checkNumber('settleMs', settleMs, 0, limits.waitMsMax / 2);
  if (options.services !== undefined && options.config !== undefined)
    refuse('Give either services or config, not both.');
  checkScenario(options as Partial<Scenario>);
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
