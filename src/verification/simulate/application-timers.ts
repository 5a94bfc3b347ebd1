import type { VirtualProcess, VirtualTimeout } from '../virtual-node/index.ts';
import { limits } from './limits.ts';
import { timerCallSite } from './points.ts';

/**
 * The application's own periodic timers that are too long to expire during a trial (one run of the calls
 * under test). These are its intervals, and the timeouts that it sets at startup and then re-arms from the
 * same source line.
 */
export class ApplicationTimers {
  isStarting = true;
  readonly #serviceOf: (process: VirtualProcess) => string;
  /** The name of each timer, by its service and source line. */
  readonly #names = new Map<string, string>();
  readonly #timers = new Map<string, { readonly service: string; timeouts: VirtualTimeout[] }>();

  constructor(serviceOf: (process: VirtualProcess) => string) {
    this.#serviceOf = serviceOf;
  }

  /** For example `the timer of orders`. */
  get names(): string[] {
    return [...this.#timers.keys()];
  }

  /** Must be called while the timeout is created, because it reads the stack. */
  watch(timeout: VirtualTimeout): void {
    const site = timeout.delayMs > limits.longTimerMs ? timerCallSite() : undefined;
    if (site === undefined) return;

    const service = this.#serviceOf(timeout.process);
    const knownName = this.#names.get(`${service} ${site}`);
    if (knownName === undefined && !this.isStarting && !timeout.isRepeating) return;

    const name = knownName ?? this.#nextName(service);
    const pending = this.#timers.get(name)?.timeouts.filter((each) => each.isPending()) ?? [];
    this.#names.set(`${service} ${site}`, name);
    this.#timers.set(name, { service, timeouts: [...pending, timeout] });
  }

  /** Returns the pending timeouts of this name in the process that `instanceOf` chooses. */
  pending(name: string, instanceOf: (service: string) => VirtualProcess | undefined): VirtualTimeout[] {
    const timer = this.#timers.get(name);
    const process = timer && instanceOf(timer.service);
    return timer?.timeouts.filter((each) => each.process === process && each.isPending()) ?? [];
  }

  #nextName(service: string): string {
    const count = [...this.#timers.values()].filter((timer) => timer.service === service).length;
    return count === 0 ? `the timer of ${service}` : `the timer ${count + 1} of ${service}`;
  }
}

export const isApplicationTimerName = (name: string): boolean => name.startsWith('the timer ');
