import type { Core, HoldfastError } from '../../../foundation/std/index.ts';
import { assert, doublingMs, must, Prng, unreachable } from '../../../foundation/std/index.ts';
import type { DiscoveryView } from '../discovery.ts';
import { limits } from '../limits.ts';
import type { UpstreamPolicy } from '../policy.ts';
import { CallAttempt } from './attempt.ts';
import { AdaptiveAttemptTimeout } from './attempt-timeout.ts';
import { RetryBudget } from './budget.ts';
import type { Call } from './call.ts';
import { InFlightCallList } from './call-list.ts';
import type { UpstreamEndpoint } from './endpoint.ts';
import type { Outcome, UpstreamEffect, UpstreamEvent, UpstreamReport } from './events.ts';
import {
  attemptTimeoutError,
  cancelledError,
  deadlineExceededError,
  discoveryQueueFullError,
  markMayHaveExecuted,
  noInstanceError,
  tooBusyError,
} from './failures.ts';
import { InstanceSelector } from './fleet.ts';
import { instanceSelectorSettings } from './fleet-settings.ts';
import type { UpstreamCoreOptions } from './options.ts';
import { type AttemptAbortCause, AttemptOutcomeRecorder } from './outcome-recorder.ts';
import { RecentLoadBalancerDecisions } from './recent-choices.ts';
import { isRequestProvablyUnsent } from './retry.ts';
import { RetryPolicy } from './retry-policy.ts';
import { WaitingCalls } from './waiting-calls.ts';

type Effects<Token> = readonly UpstreamEffect<Token>[];

/**
 * The client-side policy for one upstream service: load balancing, attempt timeouts, retries and deadlines.
 *
 * Invariants: a call ends exactly once, by its deadline at the latest; an attempt that may have taken effect
 * is retried only for an idempotent call, and only within the retry budget; the outcome of an aborted attempt
 * changes nothing; an attempt that ends releases its slot.
 * @internal
 */
export class UpstreamCore<Token> implements Core<UpstreamEvent<Token>, UpstreamEffect<Token>> {
  /** This field and the next three are public, so that observers and tests can read them. */
  readonly fleet: InstanceSelector;
  readonly attemptTimeout = new AdaptiveAttemptTimeout();
  readonly budget = new RetryBudget();
  readonly choices = new RecentLoadBalancerDecisions();
  readonly #service: string;
  readonly #prng: Prng;
  readonly #learning: AttemptOutcomeRecorder;
  readonly #retryPolicy: RetryPolicy;
  readonly #lookups = new WaitingCalls<Token>('looking-up', limits.callsWaitingMax);
  readonly #queue: WaitingCalls<Token>;
  readonly #calls = new InFlightCallList<Token>();
  #view: DiscoveryView = { status: 'asking' };
  #reports: UpstreamReport[] = [];

  constructor(options: UpstreamCoreOptions) {
    const { service, policy = {} } = options;
    this.#service = service;
    this.#prng = new Prng(options.seed);
    this.#queue = new WaitingCalls<Token>('queued', policy.queueLengthMax ?? limits.queueLengthMax);
    this.fleet = new InstanceSelector({
      ...instanceSelectorSettings(policy),
      prng: this.#prng,
      zone: options.zone,
      report: (report) => this.#reports.push(report),
    });
    this.#learning = new AttemptOutcomeRecorder(this.fleet, this.attemptTimeout);
    this.#retryPolicy = new RetryPolicy(this.fleet, this.budget, policy.attemptsMax);
  }

  /** The current discovery view, which observers and tests read. */
  get view(): DiscoveryView {
    return this.#view;
  }

  get queued(): number {
    return this.#queue.length;
  }

  step(event: UpstreamEvent<Token>): Effects<Token> {
    const effects = this.#take(event);
    if (this.#reports.length === 0) return effects;
    const reports = this.#reports;
    this.#reports = [];
    return [...reports.map((report) => ({ type: 'report' as const, report })), ...effects];
  }

  #take(event: UpstreamEvent<Token>): Effects<Token> {
    switch (event.type) {
      case 'call':
        return this.#called(event.call, event.nowMs);
      case 'outcome':
        return this.#thenAdmit(this.#ended(event.attempt, event.outcome, event.nowMs), event.nowMs);
      case 'committed':
        return this.#thenAdmit(this.#committed(event.attempt, !!event.isStream, event.nowMs), event.nowMs);
      case 'kept-waiting':
        // The call's timer is not reset. It may then fire early, which is harmless.
        event.attempt.keepWaiting(event.isKept, event.nowMs);
        return [];
      case 'woken':
        return this.#thenAdmit(this.#woken(event.call, event.nowMs), event.nowMs);
      case 'cancel':
        return this.#thenAdmit(
          this.#givenUp(event.call, cancelledError(event.call, event.why), 'left', event.nowMs),
          event.nowMs,
        );
      case 'closed':
        return this.#closed(event.nowMs);
      case 'policy':
        this.#adopt(event.policy);
        return [];
      case 'view':
        return this.#thenAdmit(this.#viewed(event.view, event.nowMs), event.nowMs);
      default:
        return unreachable(event);
    }
  }

  #adopt(policy: UpstreamPolicy = {}): void {
    this.fleet.adopt(instanceSelectorSettings(policy));
    this.#retryPolicy.attemptsMax = policy.attemptsMax ?? limits.attemptsMax;
    this.#queue.lengthMax = policy.queueLengthMax ?? limits.queueLengthMax;
  }

  #viewed(view: DiscoveryView, nowMs: number): Effects<Token> {
    this.#view = view;
    if (view.status === 'asking') return [];
    if (view.status === 'known') this.fleet.know(view.instances, nowMs);
    return this.#lookups.takeAll().flatMap((call) => this.#attempt(call, nowMs));
  }

  #called(call: Call<Token>, nowMs: number): Effects<Token> {
    this.budget.earn(nowMs);
    this.#calls.add(call);
    if (this.#queue.isEmpty) return this.#attempt(call, nowMs);
    // Capacity may have appeared because an instance's backoff has ended.
    return [...this.#admit(nowMs), ...this.#attempt(call, nowMs)];
  }

  #attempt(call: Call<Token>, nowMs: number): Effects<Token> {
    assert(call.state !== 'ended' && call.state !== 'sending', 'an attempt starts while none is under way');
    if (nowMs >= call.deadlineMs) return this.#late(call);
    if (this.#view.status === 'asking') {
      return this.#lookups.add(call)
        ? this.#wait(call)
        : this.#fail(call, discoveryQueueFullError(this.#service));
    }
    return this.#place(call, this.fleet.choose(call, nowMs), nowMs);
  }

  #place(call: Call<Token>, chosen: UpstreamEndpoint | 'busy' | undefined, nowMs: number): Effects<Token> {
    if (chosen === undefined) return this.#deliverOrFail(call, noInstanceError(this.#service, this.#view));
    if (chosen !== 'busy') return [this.#send(call, chosen, nowMs)];
    if (!this.#queue.add(call))
      return this.#deliverOrFail(call, tooBusyError(this.#service, this.fleet.eligible));
    call.resumeAtMs = nowMs + limits.queueWaitMs;
    return this.#wait(call);
  }

  #send(call: Call<Token>, endpoint: UpstreamEndpoint, nowMs: number): UpstreamEffect<Token> {
    const attempt = new CallAttempt(call, endpoint, nowMs);
    attempt.by = this.fleet.chosenBy;
    attempt.passedOver = this.fleet.passedOver(call, endpoint, nowMs);
    this.choices.add(attempt, nowMs);
    call.attemptBegan(attempt);
    this.#retryPolicy.schedule(attempt, this.attemptTimeout, nowMs);
    endpoint.sent(call.terms, nowMs);
    call.plan();
    return { type: 'send', attempt };
  }

  #ended(attempt: CallAttempt<Token>, outcome: Outcome, nowMs: number): Effects<Token> {
    if (!attempt.isInFlight) return [];
    this.#release(attempt, nowMs);
    this.#learning.ended(attempt, outcome, nowMs);
    return this.#concluded(attempt, outcome, nowMs);
  }

  #concluded(attempt: CallAttempt<Token>, outcome: Outcome, nowMs: number): Effects<Token> {
    const { call } = attempt;
    const isResponse = outcome.type === 'answered';
    if (isResponse) call.answered = attempt;
    if (outcome.type === 'failed') call.lastError = outcome.error;
    if (!isRequestProvablyUnsent(outcome)) {
      call.mayHaveExecuted = true;
      // This outcome supersedes an earlier response, unless the request was never sent.
      if (!isResponse) call.answered = undefined;
    }
    if (isResponse && outcome.verdict === 'ok') {
      // In the common case no other attempt is in flight, so none has to be aborted.
      if (call.first === undefined) return this.#deliver(call);
      return [...this.#abandonAll(call, 'beaten', nowMs), ...this.#deliver(call)];
    }
    if (call.first !== undefined) {
      call.noteTried(attempt.endpoint);
      const next = this.#retryPolicy.decideBeside(call.first, attempt, outcome, nowMs);
      if (next === 'move') return [...this.#sendInParallel(call.first, nowMs), ...this.#wait(call)];
      if (next === 'wait') return this.#wait(call);
    } else if (!call.isCommitted && this.#retryPolicy.mayTryAgain(attempt, outcome, nowMs)) {
      return this.#retry(call, outcome, nowMs);
    }
    const aborts = this.#abandonAll(call, 'beaten', nowMs);
    return [...aborts, ...(isResponse ? this.#deliver(call) : this.#deliverOrFail(call, outcome.error))];
  }

  #retry(call: Call<Token>, outcome: Outcome, nowMs: number): Effects<Token> {
    call.state = 'backing-off';
    if (isRequestProvablyUnsent(outcome)) return this.#attempt(call, nowMs);
    const ceilingMs = doublingMs(limits.backoffBaseMs, call.attempts, limits.backoffMaxMs);
    call.resumeAtMs = nowMs + this.#prng.fraction() * ceilingMs;
    if (call.resumeAtMs < call.deadlineMs) return this.#wait(call);
    // The backoff would outlast the deadline, so the call ends now.
    return this.#deliverOrFail(call, deadlineExceededError(this.#service, call));
  }

  #committed(attempt: CallAttempt<Token>, isStream: boolean, nowMs: number): Effects<Token> {
    const { call, isInFlight } = attempt;
    if (!isInFlight) return [];
    attempt.discount(nowMs);
    this.#learning.committed(attempt, nowMs);
    call.commit(isStream);
    attempt.respondingSinceMs = nowMs;
    attempt.endpoint.answers(call.terms);
    attempt.dueMs = Number.POSITIVE_INFINITY;
    return [...this.#abandonAll(call, 'beaten', nowMs, attempt), ...this.#wait(call)];
  }

  #woken(call: Call<Token>, nowMs: number): Effects<Token> {
    if (call.state === 'ended') return [];
    call.first?.discount(nowMs);
    call.second?.discount(nowMs);
    if (nowMs >= call.deadlineMs) {
      const isInFlight = call.first !== undefined;
      return isInFlight
        ? this.#givenUp(call, deadlineExceededError(this.#service, call), 'late', nowMs)
        : this.#late(call);
    }
    if (call.state === 'sending') return this.#overdue(call, nowMs);
    if (nowMs < call.resumeAtMs) return this.#wait(call);
    if (call.state === 'backing-off') return this.#attempt(call, nowMs);
    const admitted = this.#admit(nowMs);
    if (call.state !== 'queued') return admitted;
    return [...admitted, ...this.#deliverOrFail(call, tooBusyError(this.#service, this.fleet.eligible))];
  }

  #overdue(call: Call<Token>, nowMs: number): Effects<Token> {
    const effects: UpstreamEffect<Token>[] = [];
    for (const attempt of [call.first, call.second]) {
      if (attempt !== undefined && nowMs >= attempt.dueMs) effects.push(...this.#timedOut(attempt, nowMs));
    }
    if (nowMs >= call.hedgeAtMs) effects.push(...this.#hedge(call, nowMs));
    return call.state === 'ended' ? effects : [...effects, ...this.#wait(call)];
  }

  /** Tries another instance if possible. Only an explicit attempt timeout ends the attempt. */
  #timedOut(attempt: CallAttempt<Token>, nowMs: number): Effects<Token> {
    const { call } = attempt;
    const isHard = call.terms.attemptTimeoutMs !== undefined;
    const moves = this.#retryPolicy.decideWhenDue(attempt, nowMs);
    if (!isHard) {
      if (!attempt.isOverdue && (moves || call.terms.patienceMs !== undefined)) {
        this.#learning.timedOut(attempt, nowMs);
        attempt.isOverdue = true;
      }
      return moves ? this.#sendInParallel(attempt, nowMs) : [];
    }
    const error = attemptTimeoutError(attempt, nowMs);
    this.#release(attempt, nowMs);
    this.#learning.timedOut(attempt, nowMs);
    call.lastError = error;
    call.mayHaveExecuted = true;
    const abort = { type: 'abort', attempt, why: 'timed-out' } as const;
    if (call.first !== undefined) return [abort];
    if (moves) call.state = 'backing-off';
    const next = moves ? this.#attempt(call, nowMs) : this.#fail(call, error);
    return [abort, ...next];
  }

  /**
   * Sends the call to another instance while the first attempt keeps running, because if the request is slow
   * everywhere, the first attempt will respond first. If the second attempt becomes overdue too, a third
   * replaces it.
   */
  #sendInParallel(attempt: CallAttempt<Token>, nowMs: number): Effects<Token> {
    const { call } = attempt;
    const effects: UpstreamEffect<Token>[] = [];
    if (attempt === call.second) {
      this.#release(attempt, nowMs);
      call.mayHaveExecuted = true;
      effects.push({ type: 'abort', attempt, why: 'timed-out' });
    }
    const chosen = this.fleet.choose(call, nowMs);
    return chosen === undefined || chosen === 'busy'
      ? effects
      : [...effects, this.#send(call, chosen, nowMs)];
  }

  /** Hedging as in "The tail at scale" (Dean and Barroso 2013): the first of two responses wins. */
  #hedge(call: Call<Token>, nowMs: number): Effects<Token> {
    call.hedgeAtMs = Number.POSITIVE_INFINITY;
    const { first } = call;
    if (first === undefined || !this.#retryPolicy.affordsHedge(first, nowMs)) return [];
    const chosen = this.fleet.choose(call, nowMs);
    return chosen === undefined || chosen === 'busy' ? [] : [this.#send(call, chosen, nowMs)];
  }

  #givenUp(call: Call<Token>, error: HoldfastError, why: AttemptAbortCause, nowMs: number): Effects<Token> {
    if (call.state === 'ended') return [];
    return [...this.#abandonAll(call, why, nowMs), ...this.#fail(call, error)];
  }

  /** Handles a deadline with no attempt in flight. An earlier attempt's response is better than none. */
  #late(call: Call<Token>): Effects<Token> {
    return call.answered === undefined
      ? this.#fail(call, deadlineExceededError(this.#service, call))
      : this.#deliver(call);
  }

  #abandonAll(
    call: Call<Token>,
    why: AttemptAbortCause,
    nowMs: number,
    winner?: CallAttempt<Token>,
  ): Effects<Token> {
    if (call.first === undefined) return [];
    return [call.first, call.second].flatMap((attempt) => {
      if (attempt === undefined || attempt === winner) return [];
      this.#release(attempt, nowMs);
      const isTimeout = this.#learning.givenUp(attempt, why, nowMs);
      return [{ type: 'abort' as const, attempt, why: isTimeout ? 'timed-out' : 'abandoned' }];
    });
  }

  #closed(nowMs: number): Effects<Token> {
    this.#view = { status: 'known', instances: [] };
    this.fleet.forget();
    const text = `The call of ${this.#service} was given up: the process is stopping.`;
    return this.#calls
      .all()
      .flatMap((call) => this.#givenUp(call, cancelledError(call, text), 'left', nowMs));
  }

  /** Admits queued calls, because the event may have freed capacity. */
  #thenAdmit(effects: Effects<Token>, nowMs: number): Effects<Token> {
    return this.#queue.isEmpty ? effects : [...effects, ...this.#admit(nowMs)];
  }

  /** Admits calls in FIFO order. A call that only a few instances may take does not block the others. */
  #admit(nowMs: number): Effects<Token> {
    const effects: UpstreamEffect<Token>[] = [];
    let place = 0;
    for (let call = this.#queue.at(place); call !== undefined; call = this.#queue.at(place)) {
      const isLate = nowMs >= call.deadlineMs;
      const chosen = isLate ? undefined : this.fleet.choose(call, nowMs);
      // A call with no earlier attempts can use any instance. If even that call finds no capacity, the calls
      // queued behind it will find none either.
      if (chosen === 'busy' && call.tried === undefined) break;
      if (chosen === 'busy') place += 1;
      else effects.push(...(isLate ? this.#late(call) : this.#place(call, chosen, nowMs)));
    }
    return effects;
  }

  #release(attempt: CallAttempt<Token>, nowMs: number): void {
    attempt.discount(nowMs);
    const { call } = attempt;
    attempt.isInFlight = false;
    attempt.endpoint.released(call.terms, attempt.isResponding);
    call.attemptEnded(attempt);
  }

  /** Prefers an earlier attempt's result to an error that only says why there was no retry. */
  #deliverOrFail(call: Call<Token>, error: HoldfastError): Effects<Token> {
    return call.answered === undefined ? this.#fail(call, call.lastError ?? error) : this.#deliver(call);
  }

  #wait(call: Call<Token>): Effects<Token> {
    call.plan();
    return [{ type: 'wait', call }];
  }

  #deliver(call: Call<Token>): Effects<Token> {
    must(call.answered, 'answer to deliver');
    this.#end(call);
    return [{ type: 'deliver', call }];
  }

  #fail(call: Call<Token>, error: HoldfastError): Effects<Token> {
    this.#end(call);
    return [{ type: 'fail', call, error: call.mayHaveExecuted ? markMayHaveExecuted(error) : error }];
  }

  #end(call: Call<Token>): void {
    call.state = 'ended';
    this.#calls.remove(call);
  }
}
