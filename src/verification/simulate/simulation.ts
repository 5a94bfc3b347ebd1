import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '../../foundation/std/index.ts';
import { virtualizeNode } from '../virtual-node/index.ts';
import type { SimulatedCallSource } from './calls/call.ts';
import { describeContractOperation } from './calls/contracts.ts';
import { scriptedCallSource } from './calls/script.ts';
import { WorkloadRecorder } from './calls/workload.ts';
import { unfinishedWorkName } from './explore/checks/check.ts';
import { StateExplorer } from './explore/explorer.ts';
import { runScenarioAtEachFaultPoint } from './explore/with-invariant.ts';
import {
  backgroundWorkInvariant,
  generatedWorkload,
  ignoreErrorsAfterFaults,
  type KnownIssuePredicate,
} from './generated/scenario.ts';
import { GeneratedCallSource } from './generated/source.ts';
import { limits } from './limits.ts';
import type { OutcomeCounts } from './outcomes.ts';
import { describeFirstDivergenceOfRuns } from './programs/difference.ts';
import { SimulatedServers } from './programs/servers.ts';
import type { SimulationPlan } from './programs.ts';
import { findingSeverityOf, writeExplorationReports } from './report/exploration.ts';
import { reportSeedFailure, type SimulationFailure } from './report/failure.ts';
import { type Exploration, findingId } from './report/finding.ts';
import { type RolloutRecord, RolloutRunner } from './rollout/rollouts.ts';
import { isFatalSimulationError, SimulationRun } from './run.ts';
import type { Scenario } from './scenario.ts';
import { patchPlatformForSimulation } from './seams.ts';
import { MigratedSqliteFileCache } from './seeds/migrated-files.ts';
import { runScenarioOnce, type ScenarioRunResult } from './seeds/play.ts';
import { minimizeFaultsOfFailingRun } from './seeds/reduce.ts';
import { type FaultKind, faultKinds, SimulationRunContext } from './world.ts';

/** What one passing seed adds to the summary. */
export interface PassingSeedResult {
  readonly seed: number;
  readonly virtualMs: number;
  readonly faults: readonly FaultKind[];
  readonly outcomes: OutcomeCounts;
  readonly traceHash: number;
  /** Set if the seed was run twice and the two runs differed. */
  readonly difference?: string | undefined;
  readonly rollout?: RolloutRecord | undefined;
}

/** What is to be replayed: a random seed, or a finding of the exploration with that seed. */
export interface ReplayTarget {
  readonly seed: number;
  readonly finding?: string | undefined;
  /** Whether exploration runs for this scenario by default. */
  readonly exploresByDefault: boolean;
}

export interface SimulationSettings {
  /** The URL of a PostgreSQL server. Without it the services use SQLite. */
  readonly postgres?: string | undefined;
  /** The folder to which the HTML report of a failure is written. */
  readonly reportFolder: string;
  /** Returns the sentence that says how to replay a failure. */
  replay(replayed: ReplayTarget): string;
}

export interface ExplorationRunOptions {
  readonly seed: number;
  /** The default is to explore unless the scenario has an invariant. */
  readonly explore?: boolean | undefined;
  /** The id of the one finding to look for. */
  readonly replay?: string | undefined;
  isOutOfTime(): boolean;
}

/** Virtualizes Node and patches the platform, until the result is disposed of. */
export const virtualizeNodeAndPlatform = (): Disposable => virtualizeNode(patchPlatformForSimulation);

/** Explores one scenario on one system, and runs it with random seeds. Node must be virtualized meanwhile. */
export class Simulation {
  readonly #plan: SimulationPlan;
  readonly #given: Partial<Scenario>;
  /** The given scenario, with a default workload and invariant filled in if it has none. */
  readonly #scenario: Scenario;
  readonly #settings: SimulationSettings;
  /** Undefined if the scenario has a workload. */
  readonly #source: SimulatedCallSource | undefined;
  readonly #migrated = new MigratedSqliteFileCache();
  readonly #servers: SimulatedServers;
  readonly #rollouts: RolloutRunner | undefined;
  #hasTestedSomething: boolean;
  #hasCheckedRepetition = false;

  constructor(plan: SimulationPlan, given: Partial<Scenario>, settings: SimulationSettings) {
    this.#plan = plan;
    this.#servers = new SimulatedServers(plan);
    this.#given = given;
    this.#settings = settings;
    this.#hasTestedSomething = given.allowOnlyErrors === true;

    const isKnown: KnownIssuePredicate = (check, subject) =>
      findingId(check, check === 'background' ? unfinishedWorkName(subject) : subject) in
      (given.accept ?? {});
    let { workload } = given;
    if (workload === undefined) {
      this.#source = sourceOf(plan, given);
      workload = generatedWorkload(this.#source, isKnown);
    } else if (given.invariant === undefined) workload = ignoreErrorsAfterFaults(workload);
    this.#scenario = { ...given, workload, invariant: given.invariant ?? backgroundWorkInvariant(isKnown) };
    this.#rollouts =
      plan.successors && new RolloutRunner(plan.successors, this.#scenario, this.#source !== undefined);
  }

  /** Starts the services once. That loads their modules, and creates their tables. */
  async open(): Promise<void> {
    await this.#servers.open(this.#settings.postgres);
    const world = new SimulationRunContext(0, []);
    // The clock is set back, so that leases from this start have expired when a seed begins.
    world.universe.epochMs -= 60_000;
    let isStarted = false;
    // A test runner may load modules in its own way, which takes real time.
    const waitForModules = (): Promise<void> | undefined => {
      if (isStarted) return undefined;
      world.scheduler.after(100, waitForModules);
      return setTimeout(25);
    };
    world.scheduler.after(500, waitForModules);

    const run = new SimulationRun(world, this.#plan, this.#servers);
    try {
      await run.start({ externals: this.#given.externals });
      isStarted = true;
      await run.inClient('The start of the services', () => run.client.sleep(limits.quietMs));
    } finally {
      // The migrated files are reused only if startup wrote no rows, because each later start would write
      // those rows again.
      const files = isStarted && !world.hasApplicationWrites ? run.databases.files : [];
      await run.close(() =>
        this.#migrated.save(files.filter((file) => file.startsWith(this.#plan.dataFolder))),
      );
    }
    await this.#servers.snapshot();
    await this.#rollouts?.calibrate(this.#newRun(new SimulationRunContext(0, [])), { isPatient: false });
  }

  async close(): Promise<void> {
    await this.#servers.close();
  }

  /** Resolves to undefined if the scenario is not to be explored. Findings do not make it reject. */
  async explore({
    seed,
    explore,
    replay,
    isOutOfTime,
  }: ExplorationRunOptions): Promise<Exploration | undefined> {
    const { invariant, faults = faultKinds, ignore = [], accept = {} } = this.#given;
    if (this.#rollouts !== undefined) return undefined;
    if (replay === undefined && !(explore ?? invariant === undefined)) return undefined;

    const source = invariant ? undefined : (this.#source ?? (await this.#record(seed)));
    const judging = { accept, toleratesServerErrors: source?.toleratesServerErrors === true };
    const options = { seed, faults, ignore, until: replay, isOutOfTime };
    const playOnce = (prepare: (world: SimulationRunContext) => void): Promise<ScenarioRunResult> => {
      const run = this.#newRun(new SimulationRunContext(seed, []));
      return runScenarioOnce(run, this.#scenario, { isPatient: false, prepare: () => prepare(run.world) });
    };
    const explorer =
      source &&
      new StateExplorer({
        ...options,
        source,
        start: (each) => this.#startForExploration(each),
        isFailure: (evidence) => findingSeverityOf(evidence, judging) === 'failure',
      });
    const explored = await (explorer?.explore() ?? runScenarioAtEachFaultPoint(playOnce, options));

    const noted = { ...explored, notes: [...explored.notes, ...this.#servers.refusals.values()] };
    return writeExplorationReports(noted, {
      ...judging,
      only: replay,
      allowOnlyErrors: this.#given.allowOnlyErrors === true || source === undefined,
      folder: this.#settings.reportFolder,
      redact: source?.redact,
      replay: (finding) => this.#replay(seed, finding),
    });
  }

  /**
   * Runs one seed. Rejects with a `SimulationFailure`, or with `failed_precondition` if the code accesses
   * something outside the simulation.
   */
  async seed(seed: number): Promise<PassingSeedResult> {
    const played = await this.#play(seed);
    const { world, outcomes } = played.run;
    this.#hasTestedSomething ||= outcomes.expectedCount > 0;
    if (played.failure !== undefined) throw await this.#explain(seed, played);
    if (!this.#hasTestedSomething && outcomes.onlyError !== undefined)
      await this.#requireSuccess(seed, played);

    const faults = world.faults.map(({ kind }) => kind);
    const { nowMs: virtualMs, traceHash } = world;
    const difference = await this.#checkRepetition(world);
    return {
      seed,
      virtualMs,
      faults,
      outcomes: outcomes.counts,
      traceHash,
      difference,
      rollout: played.rollout,
    };
  }

  /** Runs a program's first seed twice, to detect a dependency on something that is not simulated. */
  async #checkRepetition(world: SimulationRunContext): Promise<string | undefined> {
    if (this.#hasCheckedRepetition || !this.#plan.programs.some(({ standalone }) => standalone))
      return undefined;
    this.#hasCheckedRepetition = true;
    const { run } = await this.#play(world.universe.seed);
    return describeFirstDivergenceOfRuns(world, run.world, this.#source?.redact);
  }

  #newRun(world: SimulationRunContext, migrates = false): SimulationRun {
    if (!migrates) this.#migrated.restore();
    return new SimulationRun(world, this.#plan, this.#servers);
  }

  async #startForExploration(seed: number): Promise<SimulationRun> {
    const run = this.#newRun(new SimulationRunContext(seed, []));
    run.controlBackgroundWork();
    try {
      await run.start(this.#given);
      await run.inClient('The preparation', () => run.findAuthenticators().then(() => run.openStores()));
      return run;
    } catch (error) {
      await run.close();
      throw error;
    }
  }

  /** Runs the workload without faults, and returns its calls. */
  async #record(seed: number): Promise<SimulatedCallSource> {
    const run = await this.#startForExploration(seed);
    const record = async (): Promise<SimulatedCallSource> => {
      const calls = await new WorkloadRecorder(run).record(this.#scenario.workload);
      return scriptedCallSource(calls, { given: run.simulated.given, tables: await run.snapshot() });
    };
    try {
      return await run.inClient('The workload', record).finally(() => run.close());
    } catch (error) {
      throw isFatalSimulationError(error) ? error : this.#report(seed, { run, failure: { error } });
    }
  }

  #play(seed: number, only?: readonly string[]): Promise<ScenarioRunResult> {
    const isThorough = seed % limits.thoroughSeedPeriod === 1;
    const world = new SimulationRunContext(seed, this.#given.faults ?? faultKinds, only && new Set(only));
    world.needsSites = only !== undefined;
    const run = this.#newRun(world, isThorough);
    const prepare = (): unknown => this.#source && run.findAuthenticators();
    const options = { isPatient: isThorough, prepare };
    return this.#rollouts?.play(run, options) ?? runScenarioOnce(run, this.#scenario, options);
  }

  /**
   * Requires that some call succeeds. Faults can make all calls of a seed fail, so this is checked in a run
   * without faults.
   */
  async #requireSuccess(seed: number, played: ScenarioRunResult): Promise<void> {
    const { run } = played.run.world.faults.length === 0 ? played : await this.#play(seed, []);
    const { onlyError } = run.outcomes;
    if (onlyError === undefined) return;

    const error = new Error(
      'The workload tested nothing, because every call ended in an unexpected error. ' +
        `The most common one is ${onlyError}\n` +
        'Set allowOnlyErrors if that is intended.',
    );
    throw this.#report(seed, { run, failure: { error } });
  }

  async #explain(seed: number, full: ScenarioRunResult): Promise<SimulationFailure> {
    const again = await this.#play(seed);
    if (again.failure === undefined) {
      const difference =
        describeFirstDivergenceOfRuns(full.run.world, again.run.world, this.#source?.redact) ?? '';
      const why =
        'It did not repeat. Some state probably outlives a run, such as a variable of a shared module.';
      return this.#report(seed, full, `${why} ${difference}`.trim());
    }
    return this.#report(seed, await minimizeFaultsOfFailingRun(full, (keys) => this.#play(seed, keys)));
  }

  #report(seed: number, played: ScenarioRunResult, advice = this.#replay(seed)): SimulationFailure {
    return reportSeedFailure(seed, played, {
      folder: this.#settings.reportFolder,
      advice,
      redact: this.#source?.redact,
    });
  }

  #replay(seed: number, finding?: string): string {
    const exploresByDefault = this.#given.invariant === undefined && this.#rollouts === undefined;
    return this.#settings.replay({ seed, finding, exploresByDefault });
  }
}

function sourceOf({ apis, calls = [] }: SimulationPlan, { users }: Partial<Scenario>): SimulatedCallSource {
  if ('propose' in calls) return calls;

  const operations = [
    ...calls,
    ...apis.flatMap((api) => api.bindings.map((binding) => describeContractOperation(api, binding))),
  ];
  if (operations.length === 0) {
    const text =
      'There is no scenario, and no contract to generate calls from. ' +
      "Add one: orders: { module: './orders.ts', api: Orders }";
    throw new HoldfastError('invalid_argument', text);
  }
  // A program that does not use Holdfast may respond with 500 to ordinary invalid requests.
  return new GeneratedCallSource(operations, { users, toleratesServerErrors: calls.length > 0 });
}
