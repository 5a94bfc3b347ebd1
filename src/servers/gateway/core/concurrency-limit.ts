import { limits } from './limits.ts';

/**
 * An adaptive concurrency limit for a service: Gradient2 of Netflix's concurrency-limits. While latency is
 * normal, the limit grows by some headroom. When latency rises, requests are queueing, and the limit falls in
 * proportion. The normal latency is a long-term average, so it follows a lasting change. The maximum always
 * applies.
 */
export class AdaptiveConcurrencyLimit {
  readonly #max: number;
  #estimate: number;
  #usualMs = 0;
  #updateCount = 0;
  #sinceMs = Number.NEGATIVE_INFINITY;
  #sumMs = 0;
  #samples = 0;
  #inFlightMax = 0;

  constructor(max: number) {
    this.#max = max;
    this.#estimate = Math.min(limits.concurrencyFirst, max);
  }

  /** Requests that may be in flight at once. */
  get limit(): number {
    return Math.floor(this.#estimate);
  }

  /** Records a response. `inFlight` counts the requests in flight when it was sent, including itself. */
  responded(latencyMs: number, inFlight: number, nowMs: number): void {
    this.#sumMs += latencyMs;
    this.#samples++;
    this.#inFlightMax = Math.max(this.#inFlightMax, inFlight);
    if (nowMs - this.#sinceMs < limits.latencyWindowMs || this.#samples < limits.latencySamplesMin) return;
    this.#update(this.#sumMs / this.#samples);
    this.#sinceMs = nowMs;
    this.#sumMs = 0;
    this.#samples = 0;
    this.#inFlightMax = 0;
  }

  #update(latencyMs: number): void {
    this.#updateCount++;
    const weight =
      this.#updateCount <= limits.usualLatencyFirst
        ? 1 / this.#updateCount
        : 2 / (limits.usualLatencyWindows + 1);
    this.#usualMs += (latencyMs - this.#usualMs) * weight;
    // Decay the average quickly once latency drops. After a long overload, it would otherwise take just as
    // long to recover.
    if (this.#usualMs > 2 * latencyMs) this.#usualMs *= 0.9;
    // Leave the limit unchanged if the load is far below it, because latency then says nothing about it.
    if (this.#inFlightMax < this.#estimate * limits.concurrencyUsedMin) return;
    // A constant is added to both latencies, because for fast responses a difference of a few milliseconds is
    // noise.
    const gradient = (this.#usualMs + limits.latencyNoiseMs) / (latencyMs + limits.latencyNoiseMs);
    const wanted =
      this.#estimate * Math.min(1, Math.max(limits.gradientMin, gradient)) + limits.concurrencyHeadroom;
    const next = this.#estimate + (wanted - this.#estimate) * limits.concurrencySmoothing;
    this.#estimate = Math.min(this.#max, Math.max(limits.concurrencyMin, next));
  }
}

/** Whether a request may start, given the share of the limit that its route may use. */
export function isBelowConcurrencyLimit(inFlight: number, limit: number, share: number): boolean {
  return inFlight < Math.max(1, Math.floor(limit * share));
}
