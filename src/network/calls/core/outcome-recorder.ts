import { Misdirected } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { CallAttempt } from './attempt.ts';
import type { AdaptiveAttemptTimeout } from './attempt-timeout.ts';
import type { Outcome } from './events.ts';
import type { InstanceSelector } from './fleet.ts';
import { isRequestProvablyUnsent } from './retry.ts';

/** `late`: the deadline passed. `left`: the caller cancelled. `beaten`: another attempt responded first. */
export type AttemptAbortCause = 'late' | 'left' | 'beaten';

/**
 * Updates the statistics of an instance and its service from each attempt's outcome. An outcome is ignored if
 * the instance's circuit breaker has changed state since the attempt began, or if the instance has restarted.
 */
export class AttemptOutcomeRecorder {
  readonly #fleet: InstanceSelector;
  readonly #attemptTimeout: AdaptiveAttemptTimeout;

  constructor(fleet: InstanceSelector, attemptTimeout: AdaptiveAttemptTimeout) {
    this.#fleet = fleet;
    this.#attemptTimeout = attemptTimeout;
  }

  ended(attempt: CallAttempt<unknown>, outcome: Outcome, nowMs: number): void {
    if (isStale(attempt)) return;
    const { endpoint } = attempt;
    // An invalid request, an application's rejection or a local limit says nothing about the instance's
    // health.
    if (outcome.type === 'failed' && (!outcome.error.retryable || outcome.isInconclusiveRefusal)) {
      if (attempt.isProbe) endpoint.breaker.freeProbe(nowMs);
      return;
    }
    if (isRequestProvablyUnsent(outcome)) {
      endpoint.refused(attempt.sentAtMs, nowMs);
      // A probe whose connection is refused counts as failed. For any other attempt, a refused connection
      // only starts a backoff, which ends sooner than an ejection.
      if (attempt.isProbe) this.#fleet.probed(endpoint, false, 'it cannot be reached', nowMs);
      else if (outcome.type === 'failed' && outcome.error instanceof Misdirected)
        this.#fleet.misdirected(endpoint, nowMs);
      return;
    }
    endpoint.reached(nowMs);
    if (outcome.type === 'failed') this.#recordFailure(attempt, 'it broke off', nowMs);
    else this.#onResponse(attempt, outcome, nowMs);
  }

  /** Records a successful response at its headers, because its body may take hours. */
  committed(attempt: CallAttempt<unknown>, nowMs: number): void {
    if (isStale(attempt)) return;
    const { endpoint, isProbe } = attempt;
    endpoint.reached(nowMs);
    this.#recordLatency(attempt, nowMs);
    if (isProbe) this.#fleet.probed(endpoint, true, '', nowMs);
  }

  #recordLatency({ endpoint, sentAtMs }: CallAttempt<unknown>, nowMs: number): void {
    const latencyMs = nowMs - sentAtMs;
    endpoint.latency.sample(latencyMs, nowMs);
    this.#attemptTimeout.answered(latencyMs, nowMs);
  }

  /** Records an attempt that took longer than the service's responses normally do. */
  timedOut(attempt: CallAttempt<unknown>, nowMs: number): void {
    if (isStale(attempt)) return;
    // The wait is recorded as a latency sample, because the whole service may have become slower.
    if (!attempt.isResponding) this.#attemptTimeout.answered(nowMs - attempt.sentAtMs, nowMs);
    attempt.endpoint.silent(attempt.sentAtMs, nowMs);
    this.#recordFailure(attempt, 'it did not respond in time', nowMs);
  }

  /** Records an abandoned attempt. Returns true if it counts against the instance as a timeout. */
  givenUp(attempt: CallAttempt<unknown>, why: AttemptAbortCause, nowMs: number): boolean {
    if (attempt.isOverdue) return true;
    const isSilent = this.#isSilent(attempt, why, nowMs);
    if (isStale(attempt)) return isSilent;
    const { call, endpoint } = attempt;
    // Losing to a hedged attempt counts as a failure, so that hedging cannot hide an instance that hangs.
    if (why === 'beaten' && attempt.number === 1 && !attempt.isProbe) endpoint.failed(nowMs);
    if (isSilent) {
      this.timedOut(attempt, nowMs);
      return true;
    }
    if (attempt.isProbe) endpoint.breaker.freeProbe(nowMs);
    // The wait so far is only a lower bound on the latency.
    const waitedMs = nowMs - attempt.sentAtMs;
    const isAwaited = call.terms.isStream !== true && !attempt.isResponding;
    if (isAwaited && waitedMs > endpoint.latency.at(nowMs)) endpoint.latency.sample(waitedMs, nowMs);
    return false;
  }

  /**
   * Whether the instance had enough time to respond, so that its silence counts against it. An expired
   * deadline may have been short, so it counts only after the median latency. A cancellation counts only
   * after nearly all responses would have arrived. Time spent on a stream, or on a body that is still
   * arriving, does not count.
   */
  #isSilent(attempt: CallAttempt<unknown>, why: AttemptAbortCause, nowMs: number): boolean {
    const { call, isResponding, sending } = attempt;
    if (call.terms.isStream === true) return false;
    if (isResponding) return why === 'late' && sending?.isStalled === true;
    const waitedMs = nowMs - attempt.sentAtMs;
    if (why === 'late') return this.#attemptTimeout.isLong(waitedMs, nowMs);
    return waitedMs >= Math.max(attempt.patienceMs, limits.attemptTimeoutMinMs);
  }

  #onResponse(
    attempt: CallAttempt<unknown>,
    outcome: Extract<Outcome, { type: 'answered' }>,
    nowMs: number,
  ): void {
    const { call, endpoint } = attempt;
    switch (outcome.verdict) {
      case 'ok':
        // A streamed response recorded its latency at the headers. A stream without headers records none,
        // because a watch may be silent for hours.
        if (!attempt.isResponding && call.terms.isStream !== true) this.#recordLatency(attempt, nowMs);
        this.#recordSuccess(attempt, nowMs);
        return;
      case 'limited':
        endpoint.failed(nowMs);
        this.#recordSuccess(attempt, nowMs);
        return;
      case 'overloaded':
        if (outcome.retryAfterMs !== undefined) endpoint.avoidFor(outcome.retryAfterMs, nowMs);
        this.#recordFailure(attempt, 'it refused to work', nowMs);
        return;
      case 'failed':
        this.#recordFailure(attempt, 'it responded with an error', nowMs);
    }
  }

  #recordSuccess(attempt: CallAttempt<unknown>, nowMs: number): void {
    const { endpoint } = attempt;
    if (attempt.isProbe) this.#fleet.probed(endpoint, true, '', nowMs);
    endpoint.recent.record(true, attempt.sentAtMs, nowMs);
  }

  #recordFailure(attempt: CallAttempt<unknown>, why: string, nowMs: number): void {
    const { call, endpoint } = attempt;
    const isEcho = call.hasFailed;
    call.hasFailed = true;
    if (attempt.isProbe) {
      this.#fleet.probed(endpoint, false, `as a probe, ${why}`, nowMs);
      return;
    }
    // The call already failed at another instance, so the request itself may be at fault. If this failure
    // counted, a few requests that always fail would make the instance that receives their retries look
    // unhealthy.
    if (isEcho) return;
    const saysNothing = call.terms.isStream === true || attempt.isResponding;
    const waitedMs = saysNothing ? 0 : nowMs - attempt.sentAtMs;
    // A failure may raise the latency estimate but never lower it, because a fast failure says nothing about
    // the latency of real responses.
    if (waitedMs > endpoint.latency.at(nowMs)) endpoint.latency.sample(waitedMs, nowMs);
    endpoint.failed(nowMs);
    endpoint.recent.record(false, attempt.sentAtMs, nowMs);
    this.#fleet.judge(endpoint, nowMs);
  }
}

function isStale({ epoch, endpoint }: CallAttempt<unknown>): boolean {
  return endpoint.isGone || epoch !== endpoint.breaker.epoch;
}
