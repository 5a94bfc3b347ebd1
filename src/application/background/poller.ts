import { alignedPeriodMs, type Timer } from '../../foundation/host/index.ts';
import type { ServiceContext } from '../service/index.ts';

/**
 * Runs `work` after the delay that the `within` method requests, and from then on at an interval. Runs never
 * overlap.
 */
export class BackgroundPoller {
  readonly #context: Pick<ServiceContext, 'host' | 'log'>;
  readonly #intervalMs: number;
  readonly #status: string;
  readonly #work: () => Promise<void>;
  #timer: Timer | undefined;
  #nextMs = Number.POSITIVE_INFINITY;
  #isBusy = false;
  #isFailing = false;
  #isClosed = false;

  /** The first of a series of failures is logged with `status`. */
  constructor(
    context: Pick<ServiceContext, 'host' | 'log'>,
    { intervalMs, status }: { readonly intervalMs: number; readonly status: string },
    work: () => Promise<void>,
  ) {
    this.#context = context;
    this.#intervalMs = intervalMs;
    this.#status = status;
    this.#work = work;
  }

  /** Makes the next run start in `delayMs` at the latest, or when the current run ends if that is later. */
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
    this.#nextMs = host.clock.nowMs() + alignedPeriodMs(host.clock, this.#intervalMs);

    try {
      await this.#work();
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing && !this.#isClosed) log.warn({ status: this.#status, error });
      this.#isFailing = true;
    }

    this.#isBusy = false;
    const delayMs = this.#nextMs - host.clock.nowMs();
    this.#nextMs = Number.POSITIVE_INFINITY;
    this.within(delayMs);
  }
}
