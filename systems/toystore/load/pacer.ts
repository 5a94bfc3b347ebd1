import { setTimeout } from 'node:timers/promises';

export interface PaceOptions {
  readonly startMs: number;
  /** All clients together; undefined has no end. */
  readonly visitsMax: number | undefined;
  readonly endMs: number | undefined;
  /** Visits a second; undefined: each begins as soon as its client is free. */
  readonly rate: number | undefined;
  readonly interrupted: AbortSignal;
}

/** Schedules the start of visits. All clients share one rate. */
export class Pacer {
  readonly #options: PaceOptions;
  #begun = 0;

  constructor(options: PaceOptions) {
    this.#options = options;
  }

  get begun(): number {
    return this.#begun;
  }

  /**
   * Resolves when the next visit is due, with the moment its latency counts from; undefined when there is
   * none. At a fixed rate a visit for which no client was free counts from when it was due, so a pause of the
   * service shows in all that it held up.
   */
  async next(): Promise<number | undefined> {
    const { startMs, visitsMax, endMs = Number.POSITIVE_INFINITY, rate, interrupted } = this.#options;
    if (interrupted.aborted || this.#begun === visitsMax) return undefined;
    const dueMs = rate === undefined ? performance.now() : startMs + (this.#begun * 1_000) / rate;
    if (dueMs >= endMs) return undefined;
    this.#begun += 1;
    const aheadMs = dueMs - performance.now();
    if (aheadMs <= 0) return dueMs;
    await setTimeout(aheadMs, undefined, { signal: interrupted }).catch(() => {});
    // That the timer is late is no fault of the service.
    return interrupted.aborted ? undefined : performance.now();
  }
}
