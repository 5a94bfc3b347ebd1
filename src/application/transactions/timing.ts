import type { Clock, Timer } from '../../foundation/host/index.ts';
import { currentContext } from '../../network/calls/index.ts';
import type { ServiceContext } from '../service/index.ts';
import { limits } from './limits.ts';

/** When waiting ends: shortly before the deadline of the current request, or else after `defaultMs`. */
export function waitEndMs(clock: Clock, defaultMs: number): number {
  const deadlineMs = currentContext()?.deadlineMs;
  return deadlineMs === undefined ? clock.nowMs() + defaultMs : deadlineMs - limits.deadlineMarginMs;
}

/** Resolves to whether `promise` settled within `timeoutMs`. */
export function settlesWithin(
  clock: Clock,
  promise: Promise<unknown>,
  timeoutMs: number,
): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = clock.setTimer(timeoutMs, () => resolve(false));
    const settled = (): void => {
      timer.cancel();
      resolve(true);
    };
    promise.then(settled, settled);
  });
}

/** Runs background work on request, and from then on at an interval, never twice at once. */
export class Poller {
  readonly #context: Pick<ServiceContext, 'host' | 'log'>;
  readonly #intervalMs: number;
  readonly #work: () => Promise<void>;
  #timer: Timer | undefined;
  #nextMs = Number.POSITIVE_INFINITY;
  #isBusy = false;
  #isFailing = false;
  #isClosed = false;

  constructor(
    context: Pick<ServiceContext, 'host' | 'log'>,
    intervalMs: number,
    work: () => Promise<void>,
  ) {
    this.#context = context;
    this.#intervalMs = intervalMs;
    this.#work = work;
  }

  within(delayMs: number): void {
    const { clock } = this.#context.host;
    const atMs = clock.nowMs() + delayMs;
    if (atMs >= this.#nextMs || this.#isClosed) return;
    this.#nextMs = atMs;
    this.#timer?.cancel();
    if (!this.#isBusy) this.#timer = clock.setTimer(delayMs, () => void this.#run());
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  async #run(): Promise<void> {
    const { host, log } = this.#context;
    this.#isBusy = true;
    this.#nextMs = host.clock.nowMs() + this.#intervalMs;
    try {
      await this.#work();
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing && !this.#isClosed) log.warn({ status: 'transaction recovery delayed', error });
      this.#isFailing = true;
    }
    this.#isBusy = false;
    const delayMs = this.#nextMs - host.clock.nowMs();
    this.#nextMs = Number.POSITIVE_INFINITY;
    this.within(delayMs);
  }
}
