import { crc32 } from 'node:zlib';
import type { ExecutedCall, SimulatedCall } from '../calls/call.ts';
import type { SimulationRun } from '../run.ts';
import type { RowsByTable } from '../tables/store.ts';
import { limits } from './limits.ts';
import type { TrialObservation } from './observation.ts';
import { ExplorationSession, type InitialSystemState, type TrialScript } from './session.ts';
import { TimerDrivenWriteTracker } from './timing.ts';

export interface TrialExecutionOptions {
  /**
   * Restarts the system and replays the earlier calls, which also resets in-memory state and pending events.
   */
  readonly isFresh?: boolean | undefined;
  /** Makes trials wait for deferred writes, and record the source line of each fault point. */
  readonly isCareful?: boolean | undefined;
  /** Makes checks skip the waits for lease expiry, cache expiry and cleanup jobs. */
  readonly isHasty?: boolean | undefined;
}

/**
 * Provides a system in the state after any sequence of calls, by restoring its tables or else by restarting
 * it.
 */
export class ExplorationSessionProvider {
  trials = 0;
  starts = 0;
  /** The number of trials that have waited for something to expire, such as a lease or a cache entry. */
  longTrials = 0;
  readonly timing = new TimerDrivenWriteTracker();
  /** For each job and each mock of an external API, whether any closed session has used it. */
  readonly #usage = new Map<string, boolean>();
  readonly #start: (seed: number) => Promise<SimulationRun>;
  readonly #seed: number;
  #initial: InitialSystemState | undefined;
  #current: ExplorationSession | undefined;
  #workOfClosed = 0;

  constructor(start: (seed: number) => Promise<SimulationRun>, seed: number) {
    this.#start = start;
    this.#seed = seed;
  }

  /** The system that runs at present. */
  get run(): SimulationRun | undefined {
    return this.#current?.run;
  }

  /** The number of simulated events so far, plus a fixed cost for each start of the system. */
  get work(): number {
    const { run } = this;
    if (run === undefined) return this.#workOfClosed;

    const startWork = limits.workPerStartedProcess * run.plan.programs.length;
    return this.#workOfClosed + startWork + run.world.scheduler.eventCount;
  }

  /** The jobs and the mocks of external APIs that no closed session has used. */
  get unused(): string[] {
    return [...this.#usage].filter(([, isUsed]) => !isUsed).map(([name]) => name);
  }

  async observe(
    history: readonly ExecutedCall[],
    script: TrialScript,
    mode: TrialExecutionOptions = {},
  ): Promise<TrialObservation> {
    const { isFresh = false, isCareful = false } = mode;
    const session = await this.#sessionAfter(history, isFresh);
    this.trials += 1;
    session.run.world.needsSites = isCareful;

    const observation = await session.run.inClient('A trial', () => session.observe(script, isCareful));
    if (observation.durationMs >= limits.sessionMsMax) this.longTrials += 1;
    return observation;
  }

  async advance(
    history: readonly ExecutedCall[],
    call: SimulatedCall,
    isFresh: boolean,
  ): Promise<ExecutedCall> {
    const session = await this.#sessionAfter(history, isFresh);
    return session.run.inClient('A call', () => session.advance(call));
  }

  async stateAfter(
    history: readonly ExecutedCall[],
  ): Promise<{ given: unknown; tables: RowsByTable; timers: string[]; scheduleCount: number }> {
    const { run, tables, deadlines } = await this.#sessionAfter(history, false);
    return run.inClient('A query', async () => {
      const timers = [...new Set(await run.timers())];
      return {
        given: this.#initial?.given,
        tables,
        timers: [...timers, ...run.applicationTimers.names, ...deadlines()],
        scheduleCount: timers.length === 0 ? 0 : (await run.scheduleTimes()).length,
      };
    });
  }

  async close(): Promise<void> {
    const session = this.#current;
    this.#workOfClosed = this.work;
    this.#current = undefined;
    if (session !== undefined) this.#noteUsage(session.run);
    await session?.run.close();
  }

  #noteUsage({ jobs, externals }: SimulationRun): void {
    const note = (name: string, isUsed: boolean): unknown =>
      this.#usage.set(name, isUsed || this.#usage.get(name) === true);

    for (const name of jobs.declared) note(name, jobs.started.has(name));
    for (const [origin, { received }] of externals) note(`the stand-in for ${origin}`, received.length > 0);
  }

  async #sessionAfter(history: readonly ExecutedCall[], isFresh: boolean): Promise<ExplorationSession> {
    const current = this.#current;
    const isThere =
      current?.history.length === history.length &&
      current.history.every((step, index) => step === history[index]);
    if (isThere && current.isPristine) return current;
    if (isThere && !isFresh && (await current.run.inClient('A restore', () => current.rewind())))
      return current;

    await this.close();
    // Each session has its own seed, so that it never generates an id that the replayed calls already use.
    const run = await this.#start(crc32(`${this.#seed} ${this.starts++}`));
    const session = new ExplorationSession(run, this.timing);
    this.#current = session;
    await run.inClient('The replay of earlier calls', async () => {
      this.#initial = await session.begin(this.#initial);
      for (const step of history) await session.advance(step.call, step);
    });
    return session;
  }
}
