import { setTimeout } from 'node:timers/promises';
import { LeftSimulation, virtualizeNode } from '../virtual-node/index.ts';
import { limits } from './limits.ts';
import type { OutcomeCounts } from './outcomes.ts';
import { ServerUnusable } from './postgres/errors.ts';
import { Servers } from './programs/servers.ts';
import type { Plan } from './programs.ts';
import { reportFailure, type SimulationFailure } from './report.ts';
import { Run } from './run.ts';
import type { Scenario } from './scenario.ts';
import { patchPlatform } from './seams.ts';
import { type FaultKind, faultKinds, World } from './world.ts';

/** What one passing seed adds to the summary. */
export interface SeedResult {
  readonly seed: number;
  readonly virtualMs: number;
  readonly faults: readonly FaultKind[];
  readonly outcomes: OutcomeCounts;
  readonly traceHash: number;
}

export interface Played {
  readonly run: Run;
  readonly failure?: { readonly error: unknown } | undefined;
}

export interface SimulationSettings {
  /** The URL of a PostgreSQL server. Without it the services use SQLite. */
  readonly postgres?: string | undefined;
  /** Where the page of a failure is written. */
  readonly reportFolder: string;
  /** Returns the sentence that says how to replay a seed. */
  replay(seed: number): string;
}

/** Keeps Node virtualized, with the platform's seams, until it is disposed of. */
export const virtualize = (): Disposable => virtualizeNode(patchPlatform);

/** Plays the seeds of one scenario on one system. Node must be virtualized meanwhile. */
export class Simulation<Result> {
  readonly #plan: Plan;
  readonly #scenario: Scenario<Result>;
  readonly #settings: SimulationSettings;
  readonly #servers: Servers;
  #hasTestedSomething: boolean;

  constructor(plan: Plan, scenario: Scenario<Result>, settings: SimulationSettings) {
    this.#plan = plan;
    this.#servers = new Servers(plan);
    this.#scenario = scenario;
    this.#settings = settings;
    this.#hasTestedSomething = scenario.allowOnlyErrors === true;
  }

  /** Starts the services once. That loads their modules, and creates the tables on PostgreSQL. */
  async open(): Promise<void> {
    await this.#servers.open(this.#settings.postgres);
    const world = new World(0, []);
    // Whatever this start leaves in the tables has expired when a seed begins.
    world.universe.epochMs -= 60_000;
    // A test runner may load modules in its own way, which takes real time.
    const waitForModules = (): Promise<void> | undefined => {
      if (world.faultsUntilMs > 0) return undefined;
      world.scheduler.after(100, waitForModules);
      return setTimeout(25);
    };
    world.scheduler.after(500, waitForModules);
    const { externals } = this.#scenario;
    await new Run(world, this.#plan, this.#servers).play({ externals, workload() {}, invariant() {} });
    await this.#servers.snapshot();
  }

  async close(): Promise<void> {
    await this.#servers.close();
  }

  /** Rejects with a `SimulationFailure`, or with `failed_precondition` if the code leaves the simulation. */
  async seed(seed: number): Promise<SeedResult> {
    const played = await this.#play(seed);
    const { world, outcomes } = played.run;
    this.#hasTestedSomething ||= outcomes.expectedCount > 0;
    if (played.failure !== undefined) throw await this.#explain(seed, played);
    if (!this.#hasTestedSomething && outcomes.onlyError !== undefined)
      await this.#requireSuccess(seed, played);
    const faults = world.faults.map(({ kind }) => kind);
    return { seed, virtualMs: world.nowMs, faults, outcomes: outcomes.counts, traceHash: world.traceHash };
  }

  async #play(seed: number, only?: readonly string[]): Promise<Played> {
    const world = new World(seed, this.#scenario.faults ?? faultKinds, only && new Set(only));
    const run = new Run(world, this.#plan, this.#servers);
    try {
      await run.play(this.#scenario);
      return { run };
    } catch (error) {
      if (error instanceof LeftSimulation || error instanceof ServerUnusable) throw error;
      return { run, failure: { error } };
    }
  }

  /** Faults may well make every call of one seed fail, so the seed is judged without them. */
  async #requireSuccess(seed: number, played: Played): Promise<void> {
    const { run } = played.run.world.faults.length === 0 ? played : await this.#play(seed, []);
    const { onlyError } = run.outcomes;
    if (onlyError === undefined) return;
    const error = new Error(
      'The workload tested nothing, because every call ended in an unexpected error. ' +
        `The most common one is ${onlyError}\n` +
        'Set allowOnlyErrors if that is intended.',
    );
    throw reportFailure(
      seed,
      { run, failure: { error } },
      this.#settings.reportFolder,
      this.#settings.replay(seed),
    );
  }

  /** Takes faults out of the run, in ever smaller groups, for as long as it still fails (Zeller's ddmin). */
  async #explain(seed: number, full: Played): Promise<SimulationFailure> {
    const { reportFolder, replay } = this.#settings;
    if ((await this.#play(seed)).failure === undefined) {
      const why =
        'It did not repeat. Some state probably outlives a run, such as a variable of a shared module.';
      return reportFailure(seed, full, reportFolder, why);
    }
    const keysOf = ({ run }: Played): string[] => run.world.faults.map(({ key }) => key);
    let [smallest, runs] = [full, 0];
    for (let size = keysOf(full).length; size > 0; ) {
      const before = smallest;
      for (let start = 0; start < keysOf(smallest).length && runs++ < limits.reductionRunsMax; ) {
        const played = await this.#play(seed, keysOf(smallest).toSpliced(start, size));
        if (played.failure === undefined) start += size;
        else smallest = played;
      }
      size = size > 1 ? Math.ceil(size / 2) : Number(smallest !== before);
    }
    return reportFailure(seed, smallest, reportFolder, replay(seed));
  }
}
