import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '../../foundation/std/index.ts';
import { virtualizeNode } from '../virtual-node/index.ts';
import { callSourceOf } from './calls/call-source.ts';
import { generatedUrlHost } from './calls/generated/scalars.ts';
import {
  backgroundWorkInvariant,
  generatedWorkload,
  ignoreErrorsAfterFaults,
  type KnownIssuePredicate,
} from './calls/generated/scenario.ts';
import { scriptedCallSource } from './calls/script.ts';
import { WorkloadRecorder } from './calls/workload.ts';
import { acceptEntryOf } from './findings/acceptance.ts';
import { type Exploration, findingId } from './findings/finding.ts';
import { shortIdOf } from './findings/identity.ts';
import { findingSeverityOf } from './findings/severity.ts';
import { limits } from './primitives/limits.ts';
import { redactOutcomeCounts } from './primitives/outcomes.ts';
import { mapJsonLeaves } from './primitives/values.ts';
import { describeFirstDivergenceOfRuns } from './programs/difference.ts';
import { environmentRedactorOf } from './programs/environment-secrets.ts';
import { failureAnnouncer } from './report/announcer.ts';
import { verdictDescriber } from './report/evidence.ts';
import { reportSeedFailure, SimulationFailure } from './report/failure.ts';
import { writeExplorationReports } from './report/publish.ts';
import type { ApplicationTimerCatalog } from './run/application-timers.ts';
import type { SimulatedCallSource } from './run/call.ts';
import { MigratedSqliteFileCache } from './run/migrated-files.ts';
import type { SimulationPlan } from './run/plan.ts';
import { isFatalSimulationError, SimulationRun } from './run/run.ts';
import type { Scenario } from './run/scenario.ts';
import { patchPlatformForSimulation } from './run/seams.ts';
import { SimulatedServers } from './run/servers.ts';
import { UnsimulatedOperations } from './run/unsimulated.ts';
import { StateExplorer, type StateExplorerOptions } from './search/explorer.ts';
import { writingOperationsOf } from './search/shards.ts';
import { runScenarioOnce, type ScenarioRunResult } from './seeds/play.ts';
import { minimizeFaultsOfFailingRun } from './seeds/reduce.ts';
import type { PassingSeedResult } from './seeds/result.ts';
import { RolloutRunner } from './seeds/rollout/rollouts.ts';
import { runScenarioAtEachFaultPoint } from './seeds/with-invariant.ts';
import type { ExplorationRunOptions, SimulationSettings } from './settings.ts';
import { faultKinds, SimulationRunContext } from './world/world.ts';

/** Virtualizes Node and patches the platform, until the result is disposed of. */
export const virtualizeNodeAndPlatform = (): Disposable => virtualizeNode(patchPlatformForSimulation);

/** Explores one scenario on one system, and runs it with random seeds. Node must be virtualized meanwhile. */
export class Simulation {
  readonly unsimulated = new UnsimulatedOperations();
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
  readonly #redactEnvironment: (text: string) => string;
  readonly #redact = (text: string): string =>
    this.#redactEnvironment((this.#source?.redact ?? String)(text));
  #hasTestedSomething: boolean;
  #hasCheckedRepetition = false;
  #isSlowToStart = false;

  constructor(plan: SimulationPlan, given: Partial<Scenario>, settings: SimulationSettings) {
    this.#plan = plan;
    this.#servers = new SimulatedServers(plan, settings.reportFolder);
    this.#redactEnvironment = environmentRedactorOf(plan.programs);
    this.#given = given;
    this.#settings = settings;
    this.#hasTestedSomething = given.allowOnlyErrors === true;

    // A seed cannot tell what led to a problem, so there an accepted id covers its whole subject.
    const acceptedIds = Object.keys(given.accept ?? {}).map(shortIdOf);
    const isKnown: KnownIssuePredicate = (check, subject) =>
      acceptedIds.includes(findingId(check, subject));
    let { workload } = given;
    if (workload === undefined) {
      this.#source = callSourceOf(plan, given);
      workload = generatedWorkload(this.#source, isKnown);
    } else if (given.invariant === undefined) workload = ignoreErrorsAfterFaults(workload);
    this.#scenario = { ...given, workload, invariant: given.invariant ?? backgroundWorkInvariant(isKnown) };
    this.#rollouts =
      plan.successors && new RolloutRunner(plan.successors, this.#scenario, this.#source !== undefined);
  }

  /** How many random seeds run unless the user says otherwise. */
  get usualSeeds(): number {
    const hasPrograms = this.#hasOnlyPrograms || this.#plan.calls !== undefined;
    const hasJudge = this.#given.invariant !== undefined || this.#rollouts !== undefined;
    return hasPrograms && !hasJudge ? limits.programSeeds : limits.seeds;
  }

  /** How many workers can share the exploration, once open. Only a large program repays their starts. */
  get shardsMax(): number {
    if (!this.#isSlowToStart || this.#source?.script === undefined) return 1;
    return Math.max(1, writingOperationsOf(this.#source).length);
  }

  /** Whether the services are on PostgreSQL because one of them has asked for it. */
  get needsPostgres(): boolean {
    return this.#plan.needsPostgres === true;
  }

  get #hasOnlyPrograms(): boolean {
    return this.#plan.programs.every(({ standalone }) => standalone !== undefined);
  }

  /** Starts the services once. That loads their modules, and creates their tables. `signal` ends it early. */
  async open(signal?: AbortSignal): Promise<void> {
    await this.#servers.open(this.#settings.postgres, signal);
    signal?.throwIfAborted();

    const world = new SimulationRunContext(0, []);
    const listener = world.scheduler.failOnAbort(signal);
    let isStarted = false;
    // A test runner may load modules in its own way, which takes real time.
    const waitForModules = (): Promise<void> | undefined => {
      if (isStarted) return undefined;
      world.scheduler.after(100, waitForModules);
      return setTimeout(25);
    };
    world.scheduler.after(500, waitForModules);

    // A program's further instances would only load the same modules, and find the tables ready.
    const all = this.#plan.programs;
    const firsts = all.filter((each) => each === all.find(({ service }) => service === each.service));
    const programs = this.#hasOnlyPrograms ? firsts : all;
    const run = new SimulationRun(world, { ...this.#plan, programs }, this.#servers, this.unsimulated);
    // The clock is set back, so that leases from this start have expired when a seed begins.
    world.universe.epochMs -= 60_000;
    try {
      await run.start({ externals: this.#given.externals });
      isStarted = true;
      const moduleCount = (world.universe.moduleCount * all.length) / programs.length;
      this.#isSlowToStart = this.#hasOnlyPrograms && moduleCount > limits.quickStartModulesMax;
      await run.inClient('The start of the services', () => run.client.sleep(limits.quietMs));
    } finally {
      listener?.[Symbol.dispose]();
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
  explore(order: ExplorationRunOptions): Promise<Exploration | undefined> {
    return this.unsimulated.leaveOutDuring(this.#source?.operations ?? [], () => this.#explore(order));
  }

  async #explore(order: ExplorationRunOptions): Promise<Exploration | undefined> {
    const { seed, explore, replay, only, shard, acceptAs, isOutOfTime, onActivity, onFailure } = order;
    const { invariant, faults = faultKinds, ignore = [], accept = {} } = this.#given;
    this.#checkAim({ explore, replay, only });
    if (this.#rollouts !== undefined) return undefined;
    if (replay === undefined && !(explore ?? invariant === undefined)) return undefined;

    const source = invariant ? undefined : (this.#source ?? (await this.#record(seed)));
    const judging = {
      accept: { ...accept },
      operations: source?.operations.map(({ name }) => name) ?? [],
      toleratesServerErrors: source?.toleratesServerErrors === true,
    };
    const options = { seed, faults, ignore, isOutOfTime, only, until: replay };
    const announce = failureAnnouncer((line, rank) => onFailure?.(this.#redact(line), rank));
    const listeners: Pick<StateExplorerOptions, 'onActivity' | 'onFinding'> = {
      onActivity: (activity, trials) => onActivity?.(this.#redact(activity), trials),
      onFinding: (evidence) => {
        if (findingSeverityOf(evidence, judging) !== 'failure') return;

        if (replay === undefined) announce(evidence);
        const harm = evidence.kind === 'judged' ? evidence.harmKind : undefined;
        if (acceptAs !== undefined) judging.accept[evidence.id] = acceptEntryOf(acceptAs, harm);
      },
    };
    const playOnce = (prepare: (world: SimulationRunContext) => void): Promise<ScenarioRunResult> => {
      const run = this.#newRun(new SimulationRunContext(seed, []));
      return runScenarioOnce(run, this.#scenario, { isPatient: false, prepare: () => prepare(run.world) });
    };
    const timers: ApplicationTimerCatalog = new Map();
    const explorer =
      source &&
      new StateExplorer({
        ...options,
        describer: verdictDescriber,
        source,
        shard,
        isSlowToStart: this.#isSlowToStart,
        start: (each) => this.#startForExploration(each, timers),
        ...judging,
        ...listeners,
      });
    const explored = await (explorer?.explore() ??
      runScenarioAtEachFaultPoint(playOnce, { ...options, ...listeners }));

    const leftOut = [...(this.#plan.unreadable ?? []), ...this.#servers.omissions];
    const { untested, warnings } = this.#notices();
    return writeExplorationReports(
      {
        ...explored,
        untested: [...explored.untested, ...untested, ...leftOut],
        notes: [...(source?.notes ?? []), ...explored.notes, ...warnings],
      },
      {
        ...judging,
        ...options,
        sqlSystem: this.#servers.hasPostgres ? 'postgresql' : 'sqlite',
        allowOnlyErrors: this.#given.allowOnlyErrors === true || source === undefined,
        folder: this.#settings.reportFolder,
        redact: this.#redact,
        replay: (finding) => this.#replay(seed, finding),
      },
    );
  }

  #checkAim({ explore, replay, only }: Pick<ExplorationRunOptions, 'explore' | 'replay' | 'only'>): void {
    if (only !== undefined && (this.#given.invariant || this.#rollouts || explore === false))
      throw new HoldfastError(
        'invalid_argument',
        'Only an exploration without an invariant can be aimed at one operation. ' +
          'Leave out --only, or add --generated.',
      );
    if (this.#rollouts !== undefined && replay !== undefined)
      throw new HoldfastError('invalid_argument', 'A rollout has no findings to replay. Replay its seed.');
  }

  /**
   * Runs one seed. Rejects with a `SimulationFailure`, or with `failed_precondition` if the code accesses
   * something outside the simulation. `signal` ends the seed with its reason, unless it has already failed.
   */
  async seed(seed: number, signal?: AbortSignal): Promise<PassingSeedResult> {
    const play = (): Promise<ScenarioRunResult> => this.#play(seed, undefined, signal);
    const played = await this.unsimulated.leaveOutDuring(this.#source?.operations ?? [], play);
    const { world, outcomes } = played.run;
    this.#hasTestedSomething ||= outcomes.expectedCount > 0;
    if (played.failure !== undefined) throw await this.#explain(seed, played);
    if (!this.#hasTestedSomething && outcomes.onlyError !== undefined)
      await this.#requireSuccess(seed, played);

    const faults = world.faults.map(({ kind }) => kind);
    const { nowMs: virtualMs, traceHash } = world;
    const difference = await this.#checkRepetition(world, signal);
    return {
      seed,
      virtualMs,
      faults,
      outcomes: redactOutcomeCounts(outcomes.counts, this.#redact),
      traceHash,
      difference,
      rollout: played.rollout,
      ...this.#notices(),
    };
  }

  /** Runs a program's first seed twice, to detect a dependency on something that is not simulated. */
  async #checkRepetition(world: SimulationRunContext, signal?: AbortSignal): Promise<string | undefined> {
    if (this.#hasCheckedRepetition || !this.#plan.programs.some(({ standalone }) => standalone))
      return undefined;
    this.#hasCheckedRepetition = true;
    const { run } = await this.#play(world.universe.seed, undefined, signal);
    return describeFirstDivergenceOfRuns(world, run.world, this.#redact);
  }

  /** Hides the secrets in an error that ends the simulation, and adds what may have caused it. */
  annotate(error: unknown): void {
    if (!(error instanceof HoldfastError) || error instanceof SimulationFailure) return;
    error.message = this.#redact(error.message + this.#servers.notices.describe());
    error.stack &&= this.#redact(error.stack);
  }

  #notices(): Pick<PassingSeedResult, 'untested' | 'warnings'> {
    const { untested, warnings } = this.#servers.notices;
    const parts = [...untested.values(), ...this.unsimulated.untested];
    return mapJsonLeaves({ untested: parts, warnings: [...warnings] }, (text) =>
      this.#redact(String(text)),
    );
  }

  #newRun(world: SimulationRunContext, migrates = false): SimulationRun {
    if (!migrates) this.#migrated.restore();
    if (this.#source !== undefined) this.#servers.refuseGeneratedUrls(world, generatedUrlHost);
    return new SimulationRun(world, this.#plan, this.#servers, this.unsimulated);
  }

  async #startForExploration(
    seed: number,
    timers: ApplicationTimerCatalog = new Map(),
  ): Promise<SimulationRun> {
    const run = this.#newRun(new SimulationRunContext(seed, []));
    run.controlBackgroundWork(timers);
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

  async #play(seed: number, only?: readonly string[], signal?: AbortSignal): Promise<ScenarioRunResult> {
    const isThorough = seed % limits.thoroughSeedPeriod === 1;
    const world = new SimulationRunContext(seed, this.#given.faults ?? faultKinds, only && new Set(only));
    world.needsSites = only !== undefined;
    const run = this.#newRun(world, isThorough);
    const prepare = (): unknown => this.#source && run.findAuthenticators();
    const options = { isPatient: isThorough, prepare };

    const listener = world.scheduler.failOnAbort(signal);
    const playing = this.#rollouts?.play(run, options) ?? runScenarioOnce(run, this.#scenario, options);
    const played = await playing.finally(() => listener?.[Symbol.dispose]());
    signal?.throwIfAborted();
    return played;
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
      const difference = describeFirstDivergenceOfRuns(full.run.world, again.run.world, this.#redact) ?? '';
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
      redact: this.#redact,
    });
  }

  #replay(seed: number, finding?: string): string {
    const exploresByDefault = this.#given.invariant === undefined && this.#rollouts === undefined;
    return this.#settings.replay({ seed, finding, exploresByDefault });
  }
}
