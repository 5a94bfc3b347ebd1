import { setTimeout as pass } from 'node:timers/promises';
import { describeError, HoldfastError, must } from '../../foundation/std/index.ts';
import type {
  DrillClientStatsSample,
  DrillEvent,
  DrillPhase,
  DrillReport,
  DrillStep,
} from '../../operations/control/index.ts';
import type { Check, Clients } from '../../operations/topology/index.ts';
import { DrillClientStats } from './client-stats.ts';
import type { Drill } from './drill.ts';
import { limits } from './limits.ts';
import { DrillTarget, type DrillTargetOptions } from './target.ts';
import { drillCheckOutcomeOf, truncateDrillCheck } from './verdict.ts';

export interface DrillOptions extends Omit<DrillTargetOptions, 'ending' | 'say'> {
  readonly drill: Drill;
  /** Aborted when the user presses Ctrl-C. */
  readonly interrupted: AbortSignal;
  readonly onEvent: (event: DrillEvent) => void;
  /** Called before the verdict is published, because a subscriber may read the report at once. */
  readonly keep: (report: DrillReport) => Promise<void>;
  /** `limits.stepMaxMs` by default. */
  readonly stepMaxMs?: number | undefined;
}

/** How a drill ended: with a verdict, or without one. */
export type DrillOutcome =
  | { readonly kind: 'judged'; readonly report: DrillReport }
  /** The user who runs the drill interrupted it. `healed`: all instances are ready again. */
  | { readonly kind: 'interrupted'; readonly healed: boolean; readonly leftBehind: LeftBehind }
  /** Another user stopped the drill, or `up` has exited. */
  | { readonly kind: 'lost'; readonly leftBehind: LeftBehind };

/** Why the clients' test data was not fully removed, or undefined if it was. */
type LeftBehind = string | undefined;

/**
 * Runs clients against a system, injects faults, recovers, and checks the guarantees. Throws
 * `failed_precondition` if no drill can start now.
 */
export async function runDrill(options: DrillOptions): Promise<DrillOutcome> {
  const { client, drill, system, interrupted } = options;
  const lost = await client.drills.hold({ drill: drill.name, system: system.name });
  const running = new RunningDrill(options, AbortSignal.any([lost, interrupted]));
  const [outcome] = await Promise.allSettled([running.run()]);
  // Once this client has lost control of its drill, another client's drill may be running, which must not be
  // stopped.
  const isLost = lost.aborted;
  const stopped = isLost ? undefined : await client.drills.stop().catch(() => undefined);
  if (outcome.status === 'fulfilled') return { kind: 'judged', report: outcome.value };
  // Clients have nothing to clean up if `up` is shutting down.
  const { draining } = await client.list().catch(() => ({ draining: true }));
  const leftBehind = draining ? undefined : await running.leave();
  if (isLost) return { kind: 'lost', leftBehind };
  if (interrupted.aborted) return { kind: 'interrupted', healed: stopped?.healed === true, leftBehind };
  throw outcome.reason;
}

class RunningDrill {
  readonly #options: DrillOptions;
  readonly #stopped: AbortSignal;
  readonly #startedAtMs = Date.now();
  readonly #startMs = performance.now();
  readonly #stats = new DrillClientStats(this.#startMs);
  readonly #steps: DrillStep[] = [];
  readonly #samples: (DrillClientStatsSample & { readonly atS: number })[] = [];
  #clients: Promise<Clients> | undefined;
  /** Chains the event requests, so that they arrive in order. */
  #sent: Promise<unknown> = Promise.resolve();

  constructor(options: DrillOptions, stopped: AbortSignal) {
    this.#options = options;
    this.#stopped = stopped;
  }

  /** Runs the drill. Rejects if the drill is stopped, or if its report cannot be saved. */
  async run(): Promise<DrillReport> {
    const { drill, system, keep } = this.#options;
    this.#emit({ type: 'begun', drill: drill.name, system: system.name });
    const checks = await this.#checks();
    await this.#addStepsByHand();
    const report = this.#report(checks);
    await keep(report);
    this.#emit({ type: 'verdict', report });
    await this.#sent;
    return report;
  }

  /** Clients remove their test data even without a verdict. */
  async leave(): Promise<LeftBehind> {
    const leave = async (): Promise<LeftBehind> => {
      const clients = await this.#clients?.catch(() => undefined);
      await clients?.stop().catch(() => {});
      return clients?.cleanUp?.().then(() => undefined, describeError);
    };
    const late = `It took longer than ${limits.leaveMaxMs / 1_000} s.`;
    return Promise.race([leave(), pass(limits.leaveMaxMs, late, { ref: false })]);
  }

  async #checks(): Promise<readonly Check[]> {
    const watch = setInterval(() => this.#measure(), limits.samplePeriodMs);
    const { clients, problems } = await this.#useAndBreak().finally(() => clearInterval(watch));
    if (clients === undefined) return problems;
    this.#stats.end(performance.now());
    this.#phase('checking');
    // A heartbeat is needed because no samples are sent in this phase, and `up` ends a drill that is silent
    // for too long.
    const heartbeat = setInterval(() => this.#phase('checking'), limits.heartbeatPeriodMs);
    try {
      const judged = await this.#judge(clients);
      const left = await this.#cleanUp(clients);
      // Errors are checked last, because operations in flight may still fail until then.
      return [...problems, ...this.#errorCheck(), ...judged, ...left];
    } finally {
      clearInterval(heartbeat);
    }
  }

  /** Starts the clients and injects the faults. The result has no `clients` if they could not start. */
  async #useAndBreak(): Promise<{ readonly clients?: Clients; readonly problems: readonly Check[] }> {
    this.#phase('warming-up');
    let clients: Clients;
    try {
      this.#clients = this.#startClients();
      clients = await this.#within(limits.clientsStartMaxMs, this.#clients);
    } catch (error) {
      this.#stopped.throwIfAborted();
      const notJudged = `They could not begin: ${describeError(error)}`;
      return { problems: [{ name: 'clients', notJudged }] };
    }
    await pass(limits.calmMs, undefined, { signal: this.#stopped });
    const problems = await this.#break();
    this.#phase('calming-down');
    await pass(limits.calmMs, undefined, { signal: this.#stopped });
    return { clients, problems };
  }

  async #startClients(): Promise<Clients> {
    const { drill, system, context } = this.#options;
    const source = drill.isTransactional ? system.drill?.transactions : system.drill;
    const { startClients } = await must(source, 'a system with a drill').clients();
    const clients = await startClients({
      ...context,
      record: (operation) => this.#stats.record(operation, performance.now()),
    });
    // `stop` and `cleanUp` are each started only once, because stopping the drill may call them again while
    // they are in progress.
    return {
      stop: once(() => clients.stop()),
      check: () => clients.check(),
      cleanUp: once(async () => clients.cleanUp?.()),
    };
  }

  /** Injects the faults and resolves to any problems. A system that does not recover has failed. */
  async #break(): Promise<readonly Check[]> {
    const { drill, client, stepMaxMs = limits.stepMaxMs } = this.#options;
    const { ending, renew } = this.#timeLimit(stepMaxMs);
    const say = (text: string): void => {
      renew();
      this.#step('broken', text);
    };
    const target = new DrillTarget({ ...this.#options, ending, say });
    this.#phase('breaking');
    const problems: string[] = [];
    try {
      await Promise.race([whenAborted(ending), drill.run(target)]);
    } catch (error) {
      this.#stopped.throwIfAborted();
      problems.push(describeError(error));
    }
    this.#phase('healing');
    try {
      await Promise.race([whenAborted(this.#stopped), target.heal()]);
      const { processes } = await client.list();
      const ejected = processes.filter(({ state }) => state === 'ejected').map(({ instance }) => instance);
      const others = ejected.length === 0 ? '' : ` but ${ejected.join(', ')}, ejected by hand`;
      this.#step('healed', `healed: all are ready${others}`);
    } catch (error) {
      this.#stopped.throwIfAborted();
      problems.push(describeError(error));
    }
    return problems.length === 0 ? [] : [{ name: 'recovery', counterExample: problems }];
  }

  /** Fails the drill if clients saw errors although some instance could serve at all times. */
  #errorCheck(): readonly Check[] {
    if (!this.#options.drill.isSpared) return [];
    const { errors, firstErrors } = this.#stats;
    const more = errors - firstErrors.length;
    const counterExample = more === 0 ? firstErrors : [...firstErrors, `and ${more} more`];
    return [{ name: 'no-errors', counterExample }];
  }

  async #judge(clients: Clients): Promise<readonly Check[]> {
    try {
      const judged = clients.stop().then(() => clients.check());
      const checks = await this.#within(limits.checksMaxMs, judged);
      if (checks.length > 0) return checks;
      return [{ name: 'checks', notJudged: 'The clients have checked nothing.' }];
    } catch (error) {
      this.#stopped.throwIfAborted();
      return [{ name: 'checks', notJudged: describeError(error) }];
    }
  }

  /** Resolves to the clean-up's problems, so that they do not hide earlier findings. */
  async #cleanUp(clients: Clients): Promise<readonly Check[]> {
    try {
      await this.#within(limits.cleanUpMaxMs, Promise.resolve(clients.cleanUp?.()));
      return [];
    } catch (error) {
      this.#stopped.throwIfAborted();
      return [{ name: 'clean-up', counterExample: [describeError(error)] }];
    }
  }

  #within<T>(maxMs: number, work: Promise<T>): Promise<T> {
    return Promise.race([whenAborted(this.#timeLimit(maxMs).ending), work]);
  }

  /** `ending` is aborted with a descriptive error when the drill stops, or `maxMs` after the last `renew`. */
  #timeLimit(maxMs: number): { readonly ending: AbortSignal; readonly renew: () => void } {
    const late = new AbortController();
    const error = new HoldfastError('deadline_exceeded', `It took longer than ${maxMs / 1_000} s.`);
    const timer = setTimeout(() => late.abort(error), maxMs).unref();
    return { ending: AbortSignal.any([this.#stopped, late.signal]), renew: () => timer.refresh() };
  }

  #report(checks: readonly Check[]): DrillReport {
    const { drill, system } = this.#options;
    const { operations, errors, firstErrors, longestStallMs } = this.#stats;
    return {
      drill: drill.name,
      summary: drill.summary,
      system: system.name,
      startedAt: new Date(this.#startedAtMs).toISOString(),
      durationS: this.#atS,
      // A drill passes only if some operation succeeded, because otherwise the checks prove nothing, and only
      // if every guarantee was actually checked.
      ok: operations > errors && checks.every((check) => drillCheckOutcomeOf(check).outcome === 'kept'),
      operations,
      errors,
      firstErrors,
      longestStallMs: Math.round(longestStallMs),
      checks: checks.map(truncateDrillCheck),
      steps: this.#steps,
      figures: this.#samples,
    };
  }

  get #atS(): number {
    return Math.round(performance.now() - this.#startMs) / 1000;
  }

  #measure(): void {
    const atS = this.#atS;
    const sample = this.#stats.take(performance.now());
    this.#samples.push({ atS, ...sample });
    this.#emit({ type: 'figures', ...sample });
  }

  #phase(phase: DrillPhase): void {
    this.#emit({ type: 'phase', phase });
  }

  #step(type: 'broken' | 'healed', text: string): void {
    this.#steps.push({ atS: this.#atS, type, text });
    this.#emit({ type, text });
  }

  /** Records operator actions during the drill, since the system had to withstand them too. */
  async #addStepsByHand(): Promise<void> {
    // If the events cannot be fetched, the verdict is reported without them.
    const { events } = await this.#options.client.list().catch(() => ({ events: [] }));
    for (const { atMs, kind, text } of events) {
      const atS = (atMs - this.#startedAtMs) / 1000;
      if (kind === 'action' && atS >= 0)
        this.#steps.push({ atS, type: 'by-hand', text: `by hand: ${text}` });
    }
    this.#steps.sort((one, other) => one.atS - other.atS);
  }

  #emit(event: WithoutTime<DrillEvent>): void {
    const stamped = { atMs: Date.now(), ...event } as DrillEvent;
    this.#options.onEvent(stamped);
    // If `up` is gone, the drill has ended, which is reported elsewhere.
    this.#sent = this.#sent.then(() => this.#options.client.drills.tell(stamped)).catch(() => {});
  }
}

/**
 * Rejects when the signal aborts, to race against operations that cannot be cancelled. List it first in the
 * race, since its error is the clearest.
 */
function whenAborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => {
    if (signal.aborted) reject(signal.reason);
    else signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
}

function once(work: () => Promise<void>): () => Promise<void> {
  let done: Promise<void> | undefined;
  return () => {
    done ??= work();
    return done;
  };
}

type WithoutTime<Event> = Event extends unknown ? Omit<Event, 'atMs'> : never;
