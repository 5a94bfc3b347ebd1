import { limits } from '../limits.ts';

/**
 * Limits the retries to one upstream to a share of its calls plus a constant rate (Finagle's RetryBudget), so
 * that retries cannot multiply the load on a failing service. The budget is capped at the tokens that recent
 * calls have earned, which is enough to retry the calls in flight when one instance is lost.
 */
export class RetryBudget {
  /** Starts with one second's tokens, because the very first call may need a retry. */
  #tokens: number = limits.retryBudgetPerS;
  #filledAtMs: number | undefined;
  /** Retry tokens earned by calls in the current period and in the previous one. */
  #earned = 0;
  #earnedBefore = 0;
  #periodEndsAtMs = Number.NEGATIVE_INFINITY;

  /** Deposits the share of a retry that one call earns. */
  earn(nowMs: number): void {
    this.#filledAtMs ??= nowMs + 1_000;
    if (nowMs >= this.#periodEndsAtMs) this.#startPeriod(nowMs);
    this.#earned += limits.retryBudgetShare;
    this.#tokens = Math.min(this.#cap, this.#tokens + limits.retryBudgetShare);
  }

  /** Spends one retry and returns true, if the budget allows it. */
  spend(nowMs: number): boolean {
    if (this.left(nowMs) < 1) return false;
    this.#tokens -= 1;
    return true;
  }

  /** Returns the number of retries that the budget allows now, which may be fractional. */
  left(nowMs: number): number {
    this.#filledAtMs ??= nowMs + 1_000;
    const sinceMs = Math.max(0, nowMs - this.#filledAtMs);
    this.#filledAtMs += sinceMs;
    this.#tokens = Math.min(this.#cap, this.#tokens + (sinceMs * limits.retryBudgetPerS) / 1_000);
    return this.#tokens;
  }

  get #cap(): number {
    return limits.retryBudgetSavedMin + this.#earned + this.#earnedBefore;
  }

  #startPeriod(nowMs: number): void {
    const isNext = nowMs < this.#periodEndsAtMs + limits.retryBudgetPeriodMs;
    this.#earnedBefore = isNext ? this.#earned : 0;
    this.#earned = 0;
    this.#periodEndsAtMs = nowMs + limits.retryBudgetPeriodMs;
  }
}
