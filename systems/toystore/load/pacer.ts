import { setTimeout } from 'node:timers/promises';

export interface LoadRatePacerOptions {
  readonly startMs: number;
  /** Maximum visits of all clients together. Undefined means no limit. */
  readonly visitsMax?: number | undefined;
  readonly endMs?: number | undefined;
  /** Visits per second. If undefined, each starts as soon as its client is free. */
  readonly rate: number | undefined;
  readonly interrupted: AbortSignal;
}

/** Schedules the start of visits. All clients share one rate. */
export class LoadRatePacer {
  readonly #options: LoadRatePacerOptions;
  /** The number of visits that have begun. */
  begun = 0;

  constructor(options: LoadRatePacerOptions) {
    this.#options = options;
  }

  /**
   * Resolves when the next visit is due, with the time that its latency counts from, or undefined if there is
   * none. At a fixed rate, a visit without a free client counts from when it was due, which avoids
   * coordinated omission.
   */
  async next(): Promise<number | undefined> {
    const { startMs, visitsMax, endMs = Number.POSITIVE_INFINITY, rate, interrupted } = this.#options;
    if (interrupted.aborted || this.begun === visitsMax) return undefined;
    const dueMs = rate === undefined ? performance.now() : startMs + (this.begun * 1_000) / rate;
    if (dueMs >= endMs) return undefined;
    this.begun += 1;
    const aheadMs = dueMs - performance.now();
    if (aheadMs <= 0) return dueMs;
    await setTimeout(aheadMs, undefined, { signal: interrupted }).catch(() => {});
    // Latency counts from now, because the lateness of the timer is not the service's.
    return interrupted.aborted ? undefined : performance.now();
  }
}
