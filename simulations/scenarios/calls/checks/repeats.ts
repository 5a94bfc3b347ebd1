import { limits, type Outcome } from '../../../../src/network/calls/index.ts';
import type { InvariantViolations } from '../rules.ts';
import {
  endpointInstanceId,
  type ObservedCallAttempt,
  type ObservedUpstreamCall,
  type UpstreamInvariantCheck,
  type UpstreamTransition,
} from '../watch.ts';

/** The recorded attempts of a call. */
interface History {
  readonly sent: ObservedCallAttempt[];
  /** Whether every finished attempt was provably never sent. */
  neverLeft: boolean;
  isCommitted: boolean;
  /** Whether the last finished attempt may be retried without using the retry budget. */
  isNextFree: boolean;
}

/**
 * Checks the invariants `budget` and `repeats`: which attempts are retried, how often, and at what cost to
 * the retry budget.
 */
export class RetryRulesCheck implements UpstreamInvariantCheck {
  readonly #violations: InvariantViolations;
  readonly #histories = new Map<ObservedUpstreamCall, History>();
  #calls = 0;
  #paid = 0;
  #startedMs = Number.NaN;

  constructor(violations: InvariantViolations) {
    this.#violations = violations;
  }

  stepped(step: UpstreamTransition): void {
    const { event, effects, ended } = step;
    if (event.type === 'call') {
      this.#calls += 1;
      if (this.#calls === 1) this.#startedMs = event.nowMs;
    }
    if (event.type === 'committed') this.#of(event.attempt.call).isCommitted = event.attempt.isInFlight;
    for (const { attempt, outcome } of ended) this.#ended(attempt, outcome, step);
    for (const effect of effects) {
      if (effect.type === 'send') this.#sent(effect.attempt, step);
      if (effect.type === 'deliver' || effect.type === 'fail') this.#histories.delete(effect.call);
    }
  }

  #of(call: ObservedUpstreamCall): History {
    const known = this.#histories.get(call);
    if (known !== undefined) return known;
    const fresh = { sent: [], neverLeft: true, isCommitted: false, isNextFree: false };
    this.#histories.set(call, fresh);
    return fresh;
  }

  #ended(attempt: ObservedCallAttempt, outcome: Outcome | undefined, step: UpstreamTransition): void {
    const history = this.#of(attempt.call);
    const isUnsent = outcome?.type === 'failed' && !outcome.error.mayHaveExecuted;
    history.neverLeft &&= isUnsent;
    history.isNextFree = (isUnsent || attempt.isProbe) && hasProspect(history, step);
  }

  #sent(attempt: ObservedCallAttempt, step: UpstreamTransition): void {
    const history = this.#of(attempt.call);
    const { sent } = history;
    sent.push(attempt);
    if (sent.length > 1) this.#repeated(attempt, history, step);
  }

  #repeated(attempt: ObservedCallAttempt, history: History, step: UpstreamTransition): void {
    const { sent, neverLeft, isCommitted, isNextFree } = history;
    const { terms } = attempt.call;
    const say = (what: string): void => this.#violations.broken('repeats', what);
    const earlier = sent.slice(0, -1);
    const rivals = earlier.filter((other) => step.inFlight.has(other));
    const [rival] = rivals;
    const isHedge = rival !== undefined;
    // A slow attempt keeps running beside its retry, unless the call has its own attempt timeout.
    const isLate =
      isHedge && terms.attemptTimeoutMs === undefined && step.nowMs >= rival.sentAtMs + rival.patienceMs;
    if (rivals.length > (terms.hedge === true || isLate ? 1 : 0)) {
      say(`${rivals.length + 1} attempts of a call are in flight`);
    }
    if (sent.length > 3) say(`attempt ${sent.length} of a call is sent`);
    if (attempt.number !== sent.length) say(`attempt ${sent.length} of a call counts as ${attempt.number}`);
    if (
      earlier.some(({ endpoint }) => endpointInstanceId(endpoint) === endpointInstanceId(attempt.endpoint))
    ) {
      say(`a call is sent to ${endpointInstanceId(attempt.endpoint)} twice`);
    }
    if (isCommitted) say('a call is sent again although its response has begun');
    if (!neverLeft || isHedge) {
      if (!terms.idempotent) say('a call that is not idempotent, and may have been sent, is sent again');
      if (terms.isWithinRetry)
        say('a call within a retried request, that may have been sent, is sent again');
    }
    const followsProbe = isLate && earlier.at(-1)?.isProbe === true;
    if (followsProbe || (isNextFree && !isHedge)) this.#free(attempt, step);
    else this.#pays(attempt, step);
  }

  /**
   * Retrying an unsent attempt costs no retry budget, but the retry must go to a healthy instance unless it
   * is a circuit breaker probe.
   */
  #free(attempt: ObservedCallAttempt, { event, before, nowMs }: UpstreamTransition): void {
    if (event.type !== 'outcome' || event.attempt.call !== attempt.call || attempt.isProbe) return;
    const standing = before.get(attempt.endpoint);
    if (standing === undefined || (standing.state === 'closed' && nowMs >= standing.avoidUntilMs)) return;
    this.#violations.broken(
      'budget',
      `a retry at no cost goes to ${endpointInstanceId(attempt.endpoint)}, known for trouble`,
    );
  }

  #pays({ call }: ObservedCallAttempt, { event, nowMs, spent }: UpstreamTransition): void {
    this.#paid += 1;
    const isAtOnce = event.type === 'outcome' && event.attempt.call === call;
    if (isAtOnce && spent < 1 - 1e-6)
      this.#violations.broken('budget', 'a retry into known trouble costs nothing');
    const earned = 0.2 * this.#calls + (10 * (nowMs - this.#startedMs)) / 1_000;
    const allowed = limits.retryBudgetSavedMin + earned;
    if (this.#paid <= allowed + 1e-6) return;
    this.#violations.broken(
      'budget',
      `${this.#paid} retries of ${this.#calls} calls, ${allowed.toFixed(1)} allowed`,
    );
  }
}

function hasProspect({ sent }: History, { before, nowMs }: UpstreamTransition): boolean {
  for (const [endpoint, { isEligible, state, avoidUntilMs }] of before) {
    if (!isEligible || state !== 'closed' || nowMs < avoidUntilMs) continue;
    if (!sent.some((attempt) => endpointInstanceId(attempt.endpoint) === endpointInstanceId(endpoint)))
      return true;
  }
  return false;
}
