import { limits } from '../limits.ts';
import type { CallAttempt } from './attempt.ts';
import type { AdaptiveAttemptTimeout } from './attempt-timeout.ts';
import type { RetryBudget } from './budget.ts';
import type { Call } from './call.ts';
import type { Outcome } from './events.ts';
import type { InstanceSelector, RetryTargetAvailability } from './fleet.ts';
import { isWriteWithoutIdempotencyKey } from './repeatability.ts';
import { isRequestProvablyUnsent, mayResendWhileInFlight, mayRetry } from './retry.ts';

/**
 * Decides whether to retry a call: only if that is safe (retry.ts), within the attempt limit and the retry
 * budget, and at an instance that the call has not tried yet. A granted retry has already been charged to the
 * budget.
 */
export class RetryPolicy {
  readonly #fleet: InstanceSelector;
  readonly #budget: RetryBudget;
  #attemptsMax = 0;

  constructor(fleet: InstanceSelector, budget: RetryBudget, attemptsMax: number = limits.attemptsMax) {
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
  mayTryAgain(attempt: CallAttempt<unknown>, outcome: Outcome, nowMs: number): boolean {
    const { call } = attempt;
    if (call.attempts >= this.#attemptsOf(call) || nowMs >= call.deadlineMs) return false;
    if (!mayRetry(outcome, call.terms)) return false;
    const prospect = this.#prospectWithout(attempt, nowMs);
    // A retry at an instance known to be unhealthy costs budget even if the request was never sent. Otherwise
    // an outage would multiply the load.
    const isFree = isRequestProvablyUnsent(outcome) || attempt.isProbe;
    if (isFree && (prospect === 'good' || prospect === 'full')) return true;
    return prospect !== 'none' && this.#budget.spend(nowMs);
  }

  /** Sets the times at which a newly started attempt counts as overdue, and at which its call is hedged. */
  schedule(attempt: CallAttempt<unknown>, timeout: AdaptiveAttemptTimeout, nowMs: number): void {
    const { call } = attempt;
    const remainingMs = call.deadlineMs - nowMs;
    const { attemptTimeoutMs, patienceMs, hedge } = call.terms;
    attempt.patienceMs = patienceMs ?? timeout.attemptMs(remainingMs, nowMs);
    if (attemptTimeoutMs !== undefined) attempt.dueMs = nowMs + attemptTimeoutMs;
    else if (patienceMs !== undefined || this.mayResendWhileInFlight(call))
      attempt.dueMs = nowMs + attempt.patienceMs;
    // Only the first attempt is hedged, because a retry has already been delayed.
    const isHedged = hedge === true && call.attempts === 1 && this.mayResendWhileInFlight(call);
    call.hedgeAtMs = isHedged ? nowMs + timeout.hedgeAfterMs(remainingMs, nowMs) : Number.POSITIVE_INFINITY;
  }

  /**
   * Whether another attempt should start now because this attempt is overdue. Also sets the time of the next
   * check.
   */
  decideWhenDue(attempt: CallAttempt<unknown>, nowMs: number): boolean {
    const { call } = attempt;
    const hasRival = call.second !== undefined;
    const isBehindOverdue = attempt === call.second && call.first?.isOverdue === true;
    // If a hedged attempt is in flight, the check is repeated later, because that attempt may still fail and
    // a third instance is then needed.
    attempt.dueMs = hasRival && !isBehindOverdue ? nowMs + attempt.patienceMs : Number.POSITIVE_INFINITY;
    return (!hasRival || isBehindOverdue) && this.affordsMove(attempt, nowMs);
  }

  /**
   * Decides what follows a failed attempt while the attempt `other` is still in flight. If `other` is overdue
   * and the call's last retry fails, the call ends instead of waiting for an instance that probably hangs.
   * The call still waits for `other` in two cases: the retry was never sent, or the call is a write whose
   * retry may have failed because `other` took effect.
   */
  decideBeside(
    other: CallAttempt<unknown>,
    failed: CallAttempt<unknown>,
    outcome: Outcome,
    nowMs: number,
  ): 'wait' | 'move' | 'end' {
    if (!other.isOverdue || other.number > failed.number) return 'wait';
    if (mayRetry(outcome, other.call.terms) && this.affordsMove(other, nowMs)) return 'move';
    if (isWriteWithoutIdempotencyKey(other.call.terms.repeatability)) return 'wait';
    return isRequestProvablyUnsent(outcome) ? 'wait' : 'end';
  }

  /** Whether the call's options allow it to move to another instance while an attempt is in flight. */
  mayResendWhileInFlight(call: Call<unknown>): boolean {
    return mayResendWhileInFlight(call, this.#attemptsOf(call));
  }

  /** Whether the call tries another instance because this attempt is late. */
  affordsMove(attempt: CallAttempt<unknown>, nowMs: number): boolean {
    if (!this.mayResendWhileInFlight(attempt.call) || this.#prospectWithout(attempt, nowMs) !== 'good')
      return false;
    return (attempt.isProbe && !attempt.isOverdue) || this.#budget.spend(nowMs);
  }

  /** Whether the call sends a hedged attempt in addition to this one. */
  affordsHedge(first: CallAttempt<unknown>, nowMs: number): boolean {
    return this.#prospectWithout(first, nowMs) === 'good' && this.#budget.spend(nowMs);
  }

  #prospectWithout({ call, endpoint }: CallAttempt<unknown>, nowMs: number): RetryTargetAvailability {
    call.noteTried(endpoint);
    return this.#fleet.prospect(call, nowMs);
  }
}
