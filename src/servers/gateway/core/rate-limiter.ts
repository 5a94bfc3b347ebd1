import type { RateLimitTable } from './rate-table.ts';

export interface RateLimitSettings {
  readonly perS: number;
  /** How many requests may come at once. */
  readonly burst: number;
}

export interface RateLimitDecision {
  readonly isAllowed: boolean;
  /** Requests that the client may still send at this moment. */
  readonly remaining: number;
  /** Whole seconds until the client may send a full burst again. */
  readonly resetS: number;
  /** Whole seconds until the next request is allowed; 0 when this one is. */
  readonly retryAfterS: number;
}

/** Absorbs floating-point error: a request that is early by less than this is on time. */
const toleranceMs = 1e-3;

export interface NamedRateLimit extends RateLimitSettings {
  readonly name: string;
}

/**
 * The generic cell rate algorithm (ITU-T I.371). It stores one number per client: the time at which its burst
 * allowance is full again. All limits share one table, and a limit whose rate has changed starts with fresh
 * entries.
 */
export class RateLimiter {
  readonly #table: RateLimitTable;
  readonly #prefix: string;
  readonly #intervalMs: number;
  /** The time that an exhausted burst takes to refill. */
  readonly #burstMs: number;

  constructor(rate: NamedRateLimit, table: RateLimitTable) {
    this.#table = table;
    this.#prefix = `${rate.name} ${rate.perS} ${rate.burst} `;
    this.#intervalMs = 1_000 / rate.perS;
    this.#burstMs = rate.burst * this.#intervalMs;
  }

  /**
   * Counts a client's request if it is allowed. `nowMs` is non-negative, from a clock that all workers share.
   */
  take(key: string, nowMs: number): RateLimitDecision {
    let fullAtMs = 0;
    let earlyMs = 0;
    this.#table.update(this.#prefix + key, (beforeMs) => {
      const nextMs = Math.max(beforeMs, nowMs) + this.#intervalMs;
      earlyMs = nextMs - nowMs - this.#burstMs;
      fullAtMs = earlyMs <= toleranceMs ? nextMs : beforeMs;
      return fullAtMs;
    });
    const isAllowed = earlyMs <= toleranceMs;
    return {
      isAllowed,
      remaining: isAllowed ? Math.floor((toleranceMs - earlyMs) / this.#intervalMs) : 0,
      resetS: Math.ceil((fullAtMs - nowMs - toleranceMs) / 1_000),
      retryAfterS: isAllowed ? 0 : Math.ceil(earlyMs / 1_000),
    };
  }
}
