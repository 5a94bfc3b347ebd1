import type { Host, MessageDescription } from '../../../foundation/host/index.ts';
import {
  AssertionFailure,
  describeError,
  drive,
  HoldfastError,
  must,
  type Observe,
  unreachable,
} from '../../../foundation/std/index.ts';
import type { CallContext } from '../context.ts';
import type { CallAttempt, Sending } from '../core/attempt.ts';
import { Call } from '../core/call.ts';
import type { Outcome, UpstreamEffect, UpstreamEvent, UpstreamReport } from '../core/events.ts';
import { explainUpstream, type UpstreamState } from '../core/explain.ts';
import type { CallTerms } from '../core/terms.ts';
import { UpstreamCore } from '../core/upstream.ts';
import type { Discovery, Instance } from '../discovery.ts';
import type { AttemptEnded, AttemptResult, CallsEvent, Detail } from '../events.ts';
import { limits } from '../limits.ts';
import type { UpstreamPolicy } from '../policy.ts';
import { newSpanId } from '../trace.ts';
import { AttemptTarget } from './attempt-target.ts';
import {
  recordAttemptEnd,
  recordBreakerChange,
  recordFailedCall,
  recordRequest,
  recordResponseArrival,
} from './call-recorder.ts';
import type { Exchange, Target } from './exchange.ts';

/** @internal */
export interface UpstreamOptions {
  readonly service: string;
  readonly host: Host;
  readonly discovery: Discovery;
  readonly policy?: UpstreamPolicy | undefined;
  /** The caller's zone. */
  readonly zone?: string | undefined;
  readonly observe?: Observe<CallsEvent> | undefined;
  readonly detail?: Detail | undefined;
  /** Called for an attempt of a write that may still be running when another attempt has succeeded. */
  readonly onReplaced?: ((target: Target) => void) | undefined;
  /**
   * Called with every new list of instances, so that connections to instances that are no longer listed can
   * be closed.
   */
  readonly onInstances?: ((instances: readonly Instance[]) => void) | undefined;
}

/** @internal */
export interface CallOptions extends CallTerms {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** The request context, for observers. */
  readonly context?: CallContext | undefined;
  readonly description?: MessageDescription | undefined;
}

/** @internal One upstream service, as a custom transport uses it. */
export interface Upstream {
  start(exchange: Exchange, options: CallOptions): Call<Exchange>;
  /** Cancels the call. Does nothing if it has ended. */
  cancel(call: Call<Exchange>): void;
  /** The instances that currently take calls. */
  readonly instances: readonly Instance[];
}

type Effect = UpstreamEffect<Exchange>;

/**
 * Drives the `UpstreamCore` of one service: its timers, its discovery watch, and its attempts, which it sends
 * through each call's `Exchange`. @internal
 */
export class UpstreamDriver implements Upstream {
  readonly #options: UpstreamOptions;
  readonly #core: UpstreamCore<Exchange>;
  readonly #step: (event: UpstreamEvent<Exchange>) => void;
  /** Receives an event when an attempt or a call ends. If undefined, those events are not created. */
  readonly #observeEnds: Observe<CallsEvent> | undefined;
  readonly #unwatch: () => void;
  /** The time of the current event, cached because reading the clock costs as much as emitting an event. */
  #eventAtMs = 0;
  #policy: UpstreamPolicy | undefined;

  constructor(options: UpstreamOptions) {
    this.#options = options;
    this.#observeEnds = options.detail === 'instances' ? undefined : options.observe;
    const { service, host, policy, zone } = options;
    this.#policy = policy;
    this.#core = new UpstreamCore<Exchange>({ service, seed: host.random.u32(), policy, zone });
    const step = drive(this.#core, (effect: Effect) => this.#run(effect));
    this.#step = (event) => {
      this.#eventAtMs = event.nowMs;
      step(event);
    };
    this.#unwatch = options.discovery.watch(service, (view) => {
      this.#step({ type: 'view', view, nowMs: host.clock.nowMs() });
      if (view.status === 'known') options.onInstances?.(view.instances);
    });
  }

  /** The upstream's state machine, which observers and tests read. */
  get core(): UpstreamCore<Exchange> {
    return this.#core;
  }

  start(exchange: Exchange, options: CallOptions): Call<Exchange> {
    const nowMs = this.#options.host.clock.nowMs();
    const call = new Call(exchange, nowMs, nowMs + options.timeoutMs, options);
    exchange.context = options.context;
    exchange.description ??= options.description;
    const inheritedMs = options.context?.deadlineMs;
    // Allows 1 ms of difference, because the timeout was derived from an earlier reading of the clock.
    if (inheritedMs !== undefined && call.deadlineMs > inheritedMs - 1)
      call.inheritedDeadlineMs = inheritedMs;
    if (options.signal !== undefined && !this.#cancelOnAbort(options.signal, exchange, call)) return call;
    this.#step({ type: 'call', call, nowMs });
    return call;
  }

  cancel(call: Call<Exchange>): void {
    const { host, service } = this.#options;
    const why = `The caller gave up its call of ${service}.`;
    this.#step({ type: 'cancel', call, nowMs: host.clock.nowMs(), why });
  }

  get instances(): readonly Instance[] {
    return this.#core.fleet.eligible.map(({ instance }) => instance);
  }

  /** Replaces the policy and keeps the state of the instances. */
  adopt(policy: UpstreamPolicy | undefined): void {
    this.#policy = policy;
    this.#step({ type: 'policy', policy, nowMs: this.nowMs });
  }

  /** Returns a snapshot of the state, for diagnostics. */
  explain(): UpstreamState {
    const { service, host } = this.#options;
    const balance = this.#policy?.balance ?? 'p2c';
    const inFlightMax = this.#policy?.inFlightMax ?? limits.inFlightMax;
    return explainUpstream(this.#core, { service, balance, inFlightMax }, host.clock.nowMs());
  }

  /** Fails the calls in flight. */
  close(): void {
    this.#unwatch();
    this.#step({ type: 'closed', nowMs: this.#options.host.clock.nowMs() });
  }

  /**
   * Cancels the call when the signal aborts. If the signal is already aborted, fails the call and returns
   * false.
   */
  #cancelOnAbort(signal: AbortSignal, exchange: Exchange, call: Call<Exchange>): boolean {
    const why = `The caller gave up its call of ${this.#options.service}.`;
    if (signal.aborted) {
      exchange.fail(new HoldfastError('cancelled', why, { cause: signal.reason, mayHaveExecuted: false }));
      return false;
    }
    const abort = () => this.cancel(call);
    signal.addEventListener('abort', abort, { once: true });
    // A function literal that is assigned to a property would be allocated in V8's old generation.
    const release = () => signal.removeEventListener('abort', abort);
    exchange.release = release;
    return true;
  }

  #run(effect: Effect): void {
    switch (effect.type) {
      case 'send':
        this.#arm(effect.attempt.call);
        this.#send(effect.attempt);
        return;
      case 'abort':
        this.#reportAttempt(effect.attempt, effect.why);
        effect.attempt.sending?.abort();
        return;
      case 'wait':
        this.#arm(effect.call);
        return;
      case 'deliver':
        this.#end(effect.call, undefined);
        effect.call.token.deliver(must(effect.call.answered?.sending, 'what was sent and answered'));
        return;
      case 'fail':
        this.#end(effect.call, effect.error);
        effect.call.token.fail(effect.error);
        return;
      case 'report':
        this.#reportBreakerChange(effect.report);
        return;
      default:
        unreachable(effect);
    }
  }

  #reportBreakerChange(report: UpstreamReport): void {
    const { host, service, observe } = this.#options;
    const instance = this.#core.fleet.endpoints.get(report.instance)?.instance;
    if (host.messages?.isOn && instance !== undefined) recordBreakerChange(host.messages, report, instance);
    observe?.({ ...report, service });
  }

  /**
   * Each call has one timer. It may still be set for an earlier time, which only causes a spurious wake-up.
   */
  #arm(call: Call<Exchange>): void {
    const exchange = call.token;
    if (call.state === 'ended' || exchange.timerAtMs <= call.wakeAtMs) return;
    const { clock } = this.#options.host;
    exchange.timer?.cancel();
    exchange.timerAtMs = call.wakeAtMs;
    const atMs = call.wakeAtMs;
    exchange.timer = clock.setTimer(Math.max(0, atMs - clock.nowMs()), () => {
      const lateMs = clock.nowMs() - atMs;
      if (lateMs < limits.lateWakeMs) this.#wake(call);
      else exchange.timer = clock.setTimer(limits.lateGraceMs, () => this.#wake(call));
    });
  }

  #wake(call: Call<Exchange>): void {
    call.token.timerAtMs = Number.POSITIVE_INFINITY;
    this.#step({ type: 'woken', call, nowMs: this.#options.host.clock.nowMs() });
  }

  #send(attempt: CallAttempt<Exchange>): void {
    const { host, service } = this.#options;
    const target = new AttemptTarget(this, attempt, service);
    if (host.messages?.isOn) recordRequest(host.messages, attempt, target);
    const disturbance = host.faults.any
      ? host.faults.call(service, attempt.endpoint.instance.id)
      : undefined;
    if (disturbance === undefined) {
      this.#sendToTransport(attempt, target);
      return;
    }
    // A network fault injected for this instance delays or cuts off the attempt.
    host.clock.setTimer(disturbance.delayMs, () => {
      if (!attempt.isInFlight) return;
      if (!disturbance.drop) {
        this.#sendToTransport(attempt, target);
        return;
      }
      const text = `The connection to ${target.instance.id} was cut by an injected fault.`;
      target.settled({ type: 'failed', error: new HoldfastError('unavailable', text) });
    });
  }

  /** A transport that throws while sending must fail only its own call. */
  #sendToTransport(attempt: CallAttempt<Exchange>, target: Target): void {
    try {
      attempt.sending = attempt.call.token.send(target);
    } catch (cause) {
      if (cause instanceof AssertionFailure) throw cause;
      attempt.sending = nothingSent;
      const text = `The request cannot be sent: ${describeError(cause)}`;
      const options = { cause, mayHaveExecuted: false };
      const error =
        cause instanceof HoldfastError ? cause : new HoldfastError('invalid_argument', text, options);
      target.settled({ type: 'failed', error });
    }
  }

  #end(call: Call<Exchange>, error: HoldfastError | undefined): void {
    const exchange = call.token;
    exchange.timer?.cancel();
    exchange.release?.();
    const { host, service } = this.#options;
    if (host.messages?.isOn && error !== undefined) recordFailedCall(host.messages, call, service, error);
    if (this.#observeEnds === undefined) return;
    const endedAtMs = this.#eventAtMs;
    this.#observeEnds({
      type: 'call-ended',
      service,
      operation: exchange.operation,
      path: exchange.path,
      attempts: call.attempts,
      ended: exchange.ended ?? none,
      endedAtMs,
      latencyMs: endedAtMs - call.startedAtMs,
      error,
      context: exchange.context,
    });
  }

  /** This method and the six members below are called by `AttemptTarget`. */
  newSpanId(): string {
    return newSpanId(this.#options.host.random);
  }

  get nowMs(): number {
    return this.#options.host.clock.nowMs();
  }

  replaced(target: Target): void {
    this.#options.onReplaced?.(target);
  }

  affordsResend(): boolean {
    return this.#core.budget.spend(this.#options.host.clock.nowMs());
  }

  keptWaiting(attempt: CallAttempt<Exchange>, isKept: boolean): void {
    if (!attempt.isInFlight) return;
    this.#step({ type: 'kept-waiting', attempt, isKept, nowMs: this.#options.host.clock.nowMs() });
  }

  committed(attempt: CallAttempt<Exchange>, isStream: boolean | undefined): void {
    const { messages } = this.#options.host;
    if (messages?.isOn) recordResponseArrival(messages, attempt);
    this.#step({ type: 'committed', attempt, isStream, nowMs: this.#options.host.clock.nowMs() });
  }

  settled(attempt: CallAttempt<Exchange>, outcome: Outcome): void {
    // The attempt was aborted in the state machine's current step, and its end has already been reported.
    if (!attempt.isInFlight) return;
    const { nowMs } = this;
    this.#eventAtMs = nowMs;
    if (outcome.type === 'failed') this.#reportAttempt(attempt, 'error', outcome.error);
    else this.#reportAttempt(attempt, outcome.verdict, undefined, outcome.status);
    this.#step({ type: 'outcome', attempt, outcome, nowMs });
  }

  #reportAttempt(
    attempt: CallAttempt<Exchange>,
    result: AttemptResult,
    error?: HoldfastError,
    status?: number,
  ): void {
    const { messages } = this.#options.host;
    if (messages?.isOn) recordAttemptEnd(messages, attempt, result, this.#eventAtMs);
    if (this.#observeEnds === undefined) return;
    const endedAtMs = this.#eventAtMs;
    const exchange = attempt.call.token;
    const { id: instance, host, port } = attempt.endpoint.instance;
    const event: AttemptEnded = {
      type: 'attempt-ended',
      service: this.#options.service,
      instance,
      host,
      port,
      operation: exchange.operation,
      path: exchange.path,
      attempt: attempt.number,
      by: attempt.by,
      passedOver: attempt.passedOver,
      endedAtMs,
      latencyMs: endedAtMs - attempt.sentAtMs,
      // A request chunk that is sent after the response has begun advances `sentAtMs`, so the difference can
      // be negative.
      waitedMs: Math.max(0, (attempt.respondingSinceMs ?? endedAtMs) - attempt.sentAtMs),
      result,
      status,
      error,
      spanId: attempt.spanId,
    };
    // Pushing to an empty array would allocate 17 slots for what is usually one entry.
    if (exchange.ended === undefined) exchange.ended = [event];
    else exchange.ended.push(event);
    this.#observeEnds(event);
  }
}

const none: readonly AttemptEnded[] = [];

const nothingSent: Sending = { abort() {} };
