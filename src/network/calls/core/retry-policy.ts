import { limits } from '../limits.ts';
import type { Attempt } from './attempt.ts';
import type { RetryBudget } from './budget.ts';
import type { Call } from './call.ts';
import type { Outcome } from './events.ts';
import type { Fleet, Prospect } from './fleet.ts';
import { mayMove, mayRetry, provablyUnsent } from './retry.ts';

/**
 * Decides whether to retry a call: only if that is safe (retry.ts), within the attempt limit and the budget,
 * and at an instance that has not had it. A granted retry has been charged to the budget.
 */
export class RetryPolicy {
  readonly #fleet: Fleet;
  readonly #budget: RetryBudget;
  #attemptsMax = 0;

  constructor(fleet: Fleet, budget: RetryBudget, attemptsMax: number = limits.attemptsMax) {
    this.#fleet = fleet;
    this.#budget = budget;
    this.attemptsMax = attemptsMax;
  }

  set attemptsMax(attemptsMax: number) {
    this.#attemptsMax = Math.min(attemptsMax, limits.attemptsMax);
  }

  #attemptsOf({ terms }: Call<unknown>): number {
    return Math.min(this.#attemptsMax, terms.attemptsMax ?? this.#attemptsMax);
  }

  /** Decides on a retry after an attempt has ended and no other attempt of the call is in flight. */
  mayTryAgain(attempt: Attempt<unknown>, outcome: Outcome, nowMs: number): boolean {
    const { call } = attempt;
    if (call.attempts >= this.#attemptsOf(call) || nowMs >= call.deadlineMs) return false;
    if (!mayRetry(outcome, call.terms)) return false;
    const prospect = this.#prospectWithout(attempt, nowMs);
    // At an instance known to be unhealthy even an unsent request costs budget, or an outage would multiply
    // it.
    const isFree = provablyUnsent(outcome) || attempt.isProbe;
    if (isFree && (prospect === 'good' || prospect === 'full')) return true;
    return prospect !== 'none' && this.#budget.spend(nowMs);
  }

  /** Whether the call's terms allow it to move to another instance while an attempt is in flight. */
  mayMove(call: Call<unknown>): boolean {
    return mayMove(call, this.#attemptsOf(call));
  }

  /** Whether the call gives this attempt up for one elsewhere. */
  affordsMove(attempt: Attempt<unknown>, nowMs: number): boolean {
    if (!this.mayMove(attempt.call) || this.#prospectWithout(attempt, nowMs) !== 'good') return false;
    return attempt.isProbe || this.#budget.spend(nowMs);
  }

  /** Whether the call has a second attempt beside this one. */
  affordsHedge(first: Attempt<unknown>, nowMs: number): boolean {
    return this.#prospectWithout(first, nowMs) === 'good' && this.#budget.spend(nowMs);
  }

  #prospectWithout({ call, endpoint }: Attempt<unknown>, nowMs: number): Prospect {
    call.noteTried(endpoint);
    return this.#fleet.prospect(call, nowMs);
  }
}
