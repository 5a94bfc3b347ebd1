import { setTimeout } from 'node:timers/promises';

export interface LoadRatePacerOptions {
  readonly startMs: number;
  /**
   * The maximum number of visits (a lookup, possibly followed by an order) of all clients together. Undefined
   * means no limit.
   */
  readonly visitsMax?: number | undefined;
  readonly endMs?: number | undefined;
  /**
   * Visits (a lookup, possibly followed by an order) per second. If undefined, each visit starts as soon as
   * its client is free.
   */
  readonly rate: number | undefined;
  readonly interrupted: AbortSignal;
}

/**
 * Schedules the start of visits, each of which is a lookup that an order may follow. All clients share one
 * rate.
 */
export class LoadRatePacer {
  readonly #options: LoadRatePacerOptions;
  /** The number of visits (a lookup, possibly followed by an order) that have begun. */
  begun = 0;

  constructor(options: LoadRatePacerOptions) {
    this.#options = options;
  }

  /**
   * Resolves when the next visit (a lookup, possibly followed by an order) is due, with the time from which
   * its latency is measured, or undefined if no visits remain. At a fixed rate, a visit that had to wait for
   * a free client is measured from when it was due, which avoids coordinated omission.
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
    // Latency is measured from now, because a late timer in the load generator must not count as the
    // service's latency.
    return interrupted.aborted ? undefined : performance.now();
  }
}
