import { crc32 } from 'node:zlib';
import type { ApplicationTimer } from '../run/application-timers.ts';
import { type ExecutedCall, isSuccessReply, type SimulatedCall } from '../run/call.ts';
import type { SimulationRun } from '../run/run.ts';
import type { RowsByTable } from '../stores/tables/store.ts';
import { IncidentalKeys } from './incidental-keys.ts';
import { limits } from './limits.ts';
import type { TrialObservation } from './observation.ts';
import { ExplorationSession, type InitialSystemState, type TrialScript } from './session.ts';
import { TimerDrivenWriteTracker } from './timing.ts';
import { isThrottledReply, WearDetector } from './wear.ts';

export interface SessionSource {
  readonly seed: number;
  /** Whether a start costs as much as dozens of trials, so that the search stays on warm instances. */
  readonly isSlowToStart: boolean;
  /** Starts the system without faults, and runs the scenario's setup. */
  start(seed: number): Promise<SimulationRun>;
}

export interface TrialExecutionOptions {
  /** Whether a trial ends only with its background work, even if the calls are hurried. */
  readonly awaitsWork?: boolean;
  /**
   * Replays the earlier calls from the initial state. Unless the system is slow to start, it is restarted
   * first, which also resets in-memory state and pending events.
   */
  readonly isFresh?: boolean | undefined;
  /** The trials for which even a system that is slow to start is restarted, and does not only replay. */
  readonly restarts?: 'all' | 'disturbed' | undefined;
  /** Set if a refusal is expected, and so is no sign of wear. */
  readonly expectsRefusal?: boolean | undefined;
  /** Makes trials record the source line of each fault point. */
  readonly hasSites?: boolean | undefined;
  /** Makes a repeated trial begin at once, because something in the state is about to expire. */
  readonly isPrompt?: boolean | undefined;
  /** Makes trials wait for deferred writes. */
  readonly isCareful?: boolean | undefined;
  /** Makes checks skip the waits for lease expiry, cache expiry and cleanup jobs. */
  readonly isHasty?: boolean | undefined;
}

/** The least that is done to reach a state. Each way is slower, and resets more, than the one before. */
type Reset = 'restore' | 'replay' | 'restart';

/** Thrown in place of a trial once the time is up, which ends the check that asked for it. */
export class OutOfTimeError extends Error {}

/**
 * Provides a system in the state after any sequence of calls, by restoring its tables or else by restarting
 * it.
 */
export class ExplorationSessionProvider {
  readonly isSlowToStart: boolean;
  trials = 0;
  starts = 0;
  /** The number of trials that have waited for something to expire, such as a lease or a cache entry. */
  longTrials = 0;
  /** The number of trials whose set-up fared as before, and whose fault struck as intended. */
  disturbedTrials = 0;
  /** Why the last trial with a planned fault does not count as such. */
  obstacle: string | undefined;
  readonly #wear = new WearDetector();
  readonly #isOutOfTime: () => boolean;
  readonly timing = new TimerDrivenWriteTracker();
  readonly incidentalKeys = new IncidentalKeys();
  /** For each job and each mock of an external API, whether any closed session has used it. */
  readonly #usage = new Map<string, boolean>();
  readonly #start: (seed: number) => Promise<SimulationRun>;
  readonly #seed: number;
  #initial: InitialSystemState | undefined;
  #current: ExplorationSession | undefined;
  #expiringState: ReadonlySet<string> = new Set();
  #workOfClosed = 0;

  constructor({ start, seed, isSlowToStart }: SessionSource, isOutOfTime: () => boolean) {
    this.isSlowToStart = isSlowToStart;
    this.#isOutOfTime = isOutOfTime;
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

    const { programs } = run.plan;
    const hasServiceOnPostgres = programs.some(({ standalone, env }) => !standalone && env.DATABASE_URL);
    const workPerEvent = hasServiceOnPostgres ? limits.workPerEventOnPostgres : 1;
    const startWork = limits.workPerStartedProcess * programs.length;
    return this.#workOfClosed + startWork + workPerEvent * run.world.scheduler.eventCount;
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
    let suspect: TrialObservation | undefined;
    let reset: Reset = mode.isFresh ? 'replay' : 'restore';
    if (mode.restarts !== undefined) reset = 'restart';

    for (;;) {
      const session = await this.#sessionAfter(history, reset);
      const { isPristine, isWarm, run } = session;
      this.trials += 1;
      run.world.needsSites = mode.hasSites === true;

      const observation = await run.inClient('A trial', () =>
        session.observe(script, {
          isCareful: mode.isCareful === true,
          awaitsWork: mode.awaitsWork === true,
        }),
      );
      if (run.hasOutgrownStores) continue;

      const isWorn = isPristine
        ? isWarm && this.#wear.needsRestart(observation)
        : this.#wear.isSuspect(observation);
      if (!isWorn || mode.expectsRefusal) {
        if (isPristine) this.#wear.noteFresh(observation, suspect);
        this.#count(observation, session);
        return observation;
      }
      suspect = observation;
      reset = isPristine ? 'restart' : 'replay';
    }
  }

  #count(
    { durationMs, intended, struck, replies }: TrialObservation,
    { divergence }: ExplorationSession,
  ): void {
    if (durationMs >= limits.sessionMsMax) this.longTrials += 1;
    if (intended === undefined) return;

    if (divergence !== undefined) this.obstacle = divergence;
    else if (struck !== undefined) this.disturbedTrials += 1;
    else if (replies.some(isThrottledReply)) this.obstacle = 'a rate limiter refused it with 429';
    else this.obstacle = 'it did not get there again';
  }

  async advance(
    history: readonly ExecutedCall[],
    call: SimulatedCall,
    { isFresh, isCareful }: Pick<TrialExecutionOptions, 'isFresh' | 'isCareful'>,
  ): Promise<ExecutedCall> {
    let reset: Reset = isFresh ? 'replay' : 'restore';

    for (;;) {
      const session: ExplorationSession = await this.#sessionAfter(history, reset);
      const step = await session.run.inClient('A call', () => session.advance(call, undefined, isCareful));
      const mayBeWorn = session.isPristine
        ? session.isWarm && isThrottledReply(step.reply)
        : !isSuccessReply(step.reply);
      if (!mayBeWorn && !session.run.hasOutgrownStores) return step;
      reset = session.isPristine ? 'restart' : 'replay';
    }
  }

  async stateAfter(history: readonly ExecutedCall[]): Promise<{
    given: unknown;
    tables: RowsByTable;
    timers: string[];
    applicationTimers: ApplicationTimer[];
    scheduleCount: number;
  }> {
    const { run, tables, deadlines } = await this.#sessionAfter(history, 'restore');
    return run.inClient('A query', async () => {
      const timers = [...new Set(await run.timers())];
      return {
        given: this.#initial?.given,
        tables,
        timers: [...timers, ...deadlines()],
        applicationTimers: run.applicationTimers.list(),
        scheduleCount: timers.length === 0 ? 0 : (await run.scheduleTimes()).length,
      };
    });
  }

  /** Compares from now on the expiring keys that the calls so far used as state. Says if there are any. */
  async includeExpiringState(): Promise<boolean> {
    this.#expiringState = this.#current?.expiring.tables ?? new Set();
    if (this.#expiringState.size === 0) return false;

    await this.close();
    return true;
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

  async #sessionAfter(history: readonly ExecutedCall[], reset: Reset): Promise<ExplorationSession> {
    if (this.#isOutOfTime()) throw new OutOfTimeError();

    const current = reset === 'restart' && this.#current?.isWarm ? undefined : this.#current;
    const isOnTheWay = current?.history.every((step, index) => step === history[index]);
    if (current && isOnTheWay && (current.isPristine || reset === 'restore')) {
      if (await current.run.inClient('A restore', () => catchUp(current, history))) return current;
    }

    if (current && this.isSlowToStart && reset !== 'restart') {
      const renewed = await current.run.inClient('A restore', () => current.renew());
      if (renewed) await this.#replay(renewed, history);
      if (renewed && renewed.divergence === undefined) return renewed;
    }

    await this.close();
    // Each session has its own seed, so that it never generates an id that the replayed calls already use.
    const run = await this.#start(crc32(`${this.#seed} ${this.starts++}`));
    run.expiringState = this.#expiringState;
    const session = new ExplorationSession(run, this.timing, this.incidentalKeys);
    await this.#replay(session, history);
    return session;
  }

  #replay(session: ExplorationSession, history: readonly ExecutedCall[]): Promise<void> {
    this.#current = session;
    session.run.world.needsSites = false;

    return session.run.inClient('The replay of earlier calls', async () => {
      // A large program spreads tasks over its first seconds, which would pass for the work of a call.
      if (this.isSlowToStart && !session.isWarm) await session.run.client.sleep(limits.idleMs);
      this.#initial = await session.begin(this.#initial);
      if (this.isSlowToStart && !session.isWarm) await session.markOrigin();
      for (const step of history) await session.advance(step.call, step);
    });
  }
}

/** Brings a running system to the end of a history that it has begun. Resolves to whether that worked. */
async function catchUp(session: ExplorationSession, history: readonly ExecutedCall[]): Promise<boolean> {
  if (session.run.hasOutgrownStores || !(await session.rewind())) return false;

  const missing = history.slice(session.history.length);
  for (const step of missing) await session.advance(step.call, step);
  return session.isPristine || missing.length === 0 || session.divergence === undefined;
}
