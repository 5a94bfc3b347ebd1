import type { VirtualProcess, VirtualTimeout } from '../../virtual-node/index.ts';
import { limits } from '../primitives/limits.ts';
import { applicationLineOf, applicationSiteOf, timerCallFrames } from '../primitives/sites.ts';
import { packageNameOf } from '../programs/package-sites.ts';
import { WorkSleeps } from '../world/work-sleeps.ts';

/** A place in an application or in one of its packages that sets an interval, or a timeout without a call. */
export interface ApplicationTimer {
  /** For example `the timer of orders`, or `the timer 2 of pg-boss in orders`. */
  readonly name: string;
  readonly service: string;
  readonly packageName: string | undefined;
  /** The application's line that sets it, unless a package does. */
  readonly site: string | undefined;
  readonly periodMs: number;
  /** Whether it was ever pending between two calls, which a timeout that guards some work is not. */
  isStanding: boolean;
  /** Set for a package's timer that has touched no state when it ran, such as that of a connection pool. */
  isInert: boolean;
}

/** The timers that the runs of one exploration have set, by the code that sets them. */
export type ApplicationTimerCatalog = Map<string, ApplicationTimer>;

/** Whether a timer is too slow to expire in each trial. */
export const isSlowTimer = ({ periodMs }: Pick<ApplicationTimer, 'periodMs'>): boolean =>
  periodMs > limits.longTimerMs;

/** Names a timer by what its user can look up. Its `name` is for ids. */
export const describeTimer = ({ site, packageName }: ApplicationTimer): string =>
  packageName === undefined ? `the timer at ${site}` : `the background work of the package ${packageName}`;

const locationOf = (frame: string): string => frame.slice(frame.lastIndexOf('/') + 1).replace(')', '');

/**
 * Lets the explorer pause and fire the timers of one run. Slow ones are paused unless a trial waits for
 * them, because they would otherwise strike a trial now and then.
 */
export class ApplicationTimers {
  catalog: ApplicationTimerCatalog = new Map();
  hasBeenCalled = false;
  /** The timer that the explorer has last fired in the present trial. */
  fired: ApplicationTimer | undefined;
  readonly sleeps = new WorkSleeps();
  readonly #serviceOf: (process: VirtualProcess) => string;
  readonly #timeouts = new Map<ApplicationTimer, VirtualTimeout[]>();
  readonly #byCallback = new WeakMap<object, ApplicationTimer>();
  readonly #pauses = new Set<symbol>();
  readonly #turns = new Map<ApplicationTimer, { process: VirtualProcess; endMs: number }>();
  #waitCount = 0;

  constructor(serviceOf: (process: VirtualProcess) => string) {
    this.#serviceOf = serviceOf;
  }

  get arePaused(): boolean {
    return this.#pauses.size > 0 && this.#waitCount === 0;
  }

  /** Returns the timers that may do background work. Call it between two calls. */
  list(): ApplicationTimer[] {
    for (const [timer, timeouts] of this.#timeouts)
      timer.isStanding ||= timeouts.some((each) => each.isPending());
    return [...this.#timeouts.keys()].filter(({ isStanding, isInert }) => isStanding && !isInert);
  }

  /** Keeps all timers from expiring by themselves, until the returned function is called. */
  pause(): () => void {
    const pause = Symbol();
    this.#pauses.add(pause);
    return () => void this.#pauses.delete(pause);
  }

  /** Lets all timers expire by themselves during a wait. */
  async runDuring(wait: Promise<unknown>): Promise<void> {
    this.#waitCount += 1;
    await wait;
    this.#waitCount -= 1;
  }

  pending(timer: ApplicationTimer, process: VirtualProcess | undefined): VirtualTimeout[] {
    return this.#timeouts.get(timer)?.filter((each) => each.process === process && each.isPending()) ?? [];
  }

  /** Must be called while the timeout is created, because it reads the stack. */
  watch(timeout: VirtualTimeout): void {
    const { delayMs, callback } = timeout;
    if (delayMs < limits.timerMsMin) return;

    const known = timeout.isRepeating ? undefined : this.#byCallback.get(callback);
    const timer = known ?? this.#timerOnStack(timeout);

    // Work that also runs at the start has set its sleeps before the first call, so they passed for timers.
    const isInOtherRun =
      this.fired !== undefined && this.fired !== timer && !isSlowTimer({ periodMs: delayMs });
    const isSleep = (timer === undefined || isInOtherRun) && this.#watchSleep(timeout);
    if (timer === undefined) return;

    const pending = this.#timeouts.get(timer)?.filter((each) => each.isPending()) ?? [];
    this.#timeouts.set(timer, [...pending, timeout]);
    this.#byCallback.set(callback, timer);
    timeout.postponementMs = () => {
      if (isSleep || !timer.isStanding || timer.isInert) return 0;

      const isHeldBack = this.#waitCount === 0 && (this.arePaused || isSlowTimer({ periodMs: delayMs }));
      return isHeldBack ? delayMs : this.#takeTurn(timer, timeout);
    };
  }

  /** Returns whether the timeout is a sleep of the application's background work. */
  #watchSleep(timeout: VirtualTimeout): boolean {
    if (timeout.isRepeating || !this.sleeps.isBetweenSteps(timeout.process)) return false;

    const [frame = '', caller = ''] = timerCallFrames();
    const site = applicationSiteOf(frame) ?? applicationSiteOf(caller);
    if (site !== undefined) this.sleeps.add(timeout, site);
    return site !== undefined;
  }

  /**
   * Returns how long a due timeout must wait for another instance's turn to end. Instances start together,
   * so their timers would otherwise race even in a control run, and the result would pass for a right one.
   */
  #takeTurn(timer: ApplicationTimer, { process, delayMs }: VirtualTimeout): number {
    const { nowMs } = process.universe.scheduler;
    const turn = this.#turns.get(timer);
    if (turn !== undefined && turn.endMs > nowMs) return turn.process === process ? 0 : turn.endMs - nowMs;

    const isAsleepElsewhere =
      turn !== undefined && turn.process !== process && this.sleeps.willResume(turn.process);
    if (isAsleepElsewhere) return limits.timerTurnMsMax;

    const instanceCount = new Set(this.#timeouts.get(timer)?.map((each) => each.process)).size;
    const turnMs = Math.min(limits.timerTurnMsMax, delayMs / Math.max(2, instanceCount));
    this.#turns.set(timer, { process, endMs: nowMs + turnMs });
    return 0;
  }

  #timerOnStack({ process, delayMs: periodMs, isRepeating }: VirtualTimeout): ApplicationTimer | undefined {
    const [frame = '', caller = ''] = timerCallFrames();
    const packageName = packageNameOf(frame);
    const ownSite = applicationLineOf(frame);
    if (ownSite === undefined && (packageName === undefined || packageName === 'holdfast'))
      return undefined;

    // Findings are accepted by these names, so the application's slow timers keep a series of their own.
    const service = this.#serviceOf(process);
    const isSlow = isSlowTimer({ periodMs });
    const noun = isSlow || packageName !== undefined ? 'the timer' : 'the short timer';
    const owner = packageName === undefined ? service : `${packageName} in ${service}`;
    const series = `${noun} of ${owner}:`;

    const site = (isSlow && ownSite) || `${locationOf(frame)} ${locationOf(caller)}`;
    const key = `${series} ${site}`;
    if (this.catalog.has(key) || (this.hasBeenCalled && !isRepeating)) return this.catalog.get(key);

    const count = [...this.catalog.keys()].filter((each) => each.startsWith(series)).length;
    const name = count === 0 ? `${noun} of ${owner}` : `${noun} ${count + 1} of ${owner}`;
    const timer = {
      name,
      service,
      packageName,
      site: ownSite,
      periodMs,
      isStanding: false,
      isInert: false,
    };
    this.catalog.set(key, timer);
    return timer;
  }
}
