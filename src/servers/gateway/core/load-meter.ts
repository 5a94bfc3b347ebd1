import { limits } from './limits.ts';

/**
 * Detects when an instance gets too many requests per second. It keeps the times of the last N requests,
 * where N is the threshold. The threshold is exceeded if the oldest is less than a second old.
 */
export class RequestRateMeter {
  readonly #timesMs: Float64Array;
  #next = 0;
  #loggedAtMs = Number.NEGATIVE_INFINITY;

  constructor(perSMax: number) {
    this.#timesMs = new Float64Array(perSMax).fill(Number.NEGATIVE_INFINITY);
  }

  /** Counts a request. Returns true if the load is too high, at most once per second. */
  count(nowMs: number): boolean {
    const beforeMs = this.#timesMs[this.#next] as number;
    this.#timesMs[this.#next] = nowMs;
    this.#next = this.#next + 1 === this.#timesMs.length ? 0 : this.#next + 1;
    if (nowMs - beforeMs >= limits.loadWindowMs) return false;
    if (nowMs - this.#loggedAtMs < limits.loadWindowMs) return false;
    this.#loggedAtMs = nowMs;
    return true;
  }
}
