import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock, Random } from '../../foundation/host/index.ts';
import type { EarlierInputs } from '../../foundation/schema/index.ts';
import type { CallEnded } from './events.ts';
import { limits } from './limits.ts';
import type { ReplacedAttempts } from './replaced-attempts.ts';
import { formatTraceparent, NewTrace, newSpanId, parseTraceparent, type TraceContext } from './trace.ts';

/**
 * Remaining time of the caller's deadline, in whole milliseconds: relative, so clocks need not agree.
 * @internal
 */
export const timeoutHeader = 'x-holdfast-timeout-ms';

/**
 * The attempt number of a retry; it keeps counting across hops. A service that handles a retry does not retry
 * its own calls, so the retries of several hops add up but never multiply. @internal
 */
export const attemptHeader = 'x-holdfast-attempt';

/** @internal The gRPC equivalent: the number of earlier attempts (proposal A6, "Exposed Retry Metadata"). */
export const previousAttemptsHeader = 'grpc-previous-rpc-attempts';

/** The response to a request, over any protocol. A `ServerResponse` of node:http is one. */
export interface ResponseHeadersSentFlag {
  readonly headersSent: boolean;
}

/** What a request carries from hop to hop. Calls made while it is handled inherit it. */
export class CallContext {
  /** The attempt number of the request, which is 1 unless the request is a retry. */
  readonly attempt: number;
  /** Whether the request gets a span, which is the parent of the spans of its calls. */
  isServed = false;
  /**
   * Whether the request's span is still open. While it is, finished calls are buffered until the sampling
   * decision is made.
   */
  isOpen = false;
  calls: CallEnded[] | undefined;
  /** @internal What the handler threw, for the request's span. */
  thrown: unknown;
  /** @internal The inputs of the running operation or saga, if they have a transform. */
  earlierInputs: EarlierInputs | undefined;
  readonly #deadlineMs: number | undefined;
  #response: ResponseHeadersSentFlag | undefined;
  #replaced: ReplacedAttempts | undefined;
  readonly #random: Random;
  readonly #startTrace: StartTrace;
  readonly #traceparent: unknown;
  readonly #tracestate: unknown;
  #trace: TraceContext | undefined;
  /** The id of the caller's span. */
  #parentSpanId: string | undefined;
  #spanId: string | undefined;

  constructor(options: {
    readonly deadlineMs?: number | undefined;
    readonly attempt?: number | undefined;
    readonly random: Random;
    readonly traceparent?: unknown;
    readonly tracestate?: unknown;
    /** The default is the incoming trace, or a new one that is not sampled. */
    readonly startTrace?: StartTrace | undefined;
  }) {
    this.#deadlineMs = options.deadlineMs;
    this.attempt = options.attempt ?? 1;
    this.#random = options.random;
    this.#startTrace = options.startTrace ?? sentOrNew;
    this.#traceparent = options.traceparent;
    this.#tracestate = options.tracestate;
  }

  /**
   * The request's deadline, in milliseconds on this host's monotonic clock. Undefined if the caller set no
   * deadline, and once the response has begun, because the caller does not wait for work that continues after
   * that.
   */
  get deadlineMs(): number | undefined {
    return this.#response?.headersSent === true ? undefined : this.#deadlineMs;
  }

  /** The attempt number that calls inherit: as `attempt` until the response begins, then 1. */
  get inheritedAttempt(): number {
    return this.#response?.headersSent === true ? 1 : this.attempt;
  }

  /** @internal Whether the caller has got a success from another attempt, while this one is being handled. */
  get isReplaced(): boolean {
    const isBeingHandled = this.#response?.headersSent === false;
    if (!isBeingHandled || this.#replaced?.isEmpty) return false;

    const { callerSpanId } = this;
    return callerSpanId !== undefined && this.#replaced?.has(callerSpanId) === true;
  }

  /** @internal The span id that the caller sent, which identifies its attempt. */
  get callerSpanId(): string | undefined {
    return parseTraceparent(this.#traceparent, undefined)?.spanId;
  }

  /** Makes the deadline and the inherited attempt number stop applying once `response` begins. */
  endsWith(response: ResponseHeadersSentFlag, replaced?: ReplacedAttempts): void {
    this.#replaced = replaced;
    // A context can outlive its request, so it references the response only if a deadline or an attempt
    // number depends on the response.
    if (this.#deadlineMs !== undefined || this.attempt > 1) this.#response = response;
  }

  /** The caller's trace, or a new one. It is computed on first use. */
  get trace(): TraceContext {
    if (this.#trace === undefined) {
      const sent = parseTraceparent(this.#traceparent, this.#tracestate);
      this.#parentSpanId = sent?.spanId;
      this.#trace = this.#startTrace(sent, this.#random);
    }
    return this.#trace;
  }

  get traceId(): string {
    return this.trace.traceId;
  }

  /** The id of this request's span, which is the parent of its calls. */
  get spanId(): string {
    const { spanId } = this.trace;
    this.#spanId ??= this.#parentSpanId === undefined ? spanId : newSpanId(this.#random);
    return this.#spanId;
  }

  newSpanId(): string {
    return newSpanId(this.#random);
  }

  /** The id of the caller's span, or undefined if the trace starts here. */
  get parentSpanId(): string | undefined {
    return this.trace.spanId === this.#parentSpanId ? this.#parentSpanId : undefined;
  }
}

/** @internal Chooses the trace of a request: the incoming one, if any, or a new one. */
export type StartTrace = (sent: TraceContext | undefined, random: Random) => TraceContext;

const sentOrNew: StartTrace = (sent, random) => sent ?? new NewTrace(random, random.u32(), false);

/**
 * All copies of Holdfast in a process share this storage, so that a call from any of them keeps its deadline.
 */
const storageKey = Symbol.for('holdfast.context');
if (!(storageKey in globalThis))
  Object.defineProperty(globalThis, storageKey, { value: new AsyncLocalStorage() });
const storage: AsyncLocalStorage<CallContext | undefined> = Reflect.get(globalThis, storageKey);

/** Runs `handle` so that everything it starts, however late, belongs to `context`. */
export function runInContext<Args extends readonly unknown[], Result>(
  context: CallContext,
  handle: (...args: Args) => Result,
  ...args: Args
): Result {
  return storage.run(context, handle, ...args);
}

/** @internal Runs `work` so that nothing it starts belongs to the current request. */
export function outsideRequestContext<Args extends readonly unknown[], Result>(
  work: (...args: Args) => Result,
  ...args: Args
): Result {
  return storage.run(undefined, work, ...args);
}

export function currentContext(): CallContext | undefined {
  return storage.getStore();
}

/** Returns the current request's `traceparent`, for internal messages that have no headers. */
export function currentTraceparent(): string | undefined {
  const context = currentContext();
  return context && formatTraceparent(context.trace, context.spanId);
}

/** @internal */
export type IncomingHeaders = Readonly<Record<string, string | readonly string[] | undefined>>;

/**
 * The context of an incoming HTTP request. A timeout that is not a whole number of milliseconds is ignored.
 * @internal
 */
export function contextFromHeaders(
  headers: IncomingHeaders,
  clock: Clock,
  random: Random,
  startTrace?: StartTrace,
): CallContext {
  const timeout = headers[timeoutHeader];
  const attempt = headers[attemptHeader];
  return new CallContext({
    deadlineMs: timeout === undefined ? undefined : deadlineAfter(timeout, clock),
    attempt: attempt === undefined ? 1 : readAttempt(attempt),
    random,
    traceparent: headers.traceparent,
    tracestate: headers.tracestate,
    startTrace,
  });
}

/** @internal Parses an attempt number. Returns 1 if it is invalid. */
export function readAttempt(text: unknown): number {
  return typeof text === 'string' && /^\d{1,3}$/.test(text) ? Math.max(1, Number(text)) : 1;
}

function deadlineAfter(timeout: unknown, clock: Clock): number | undefined {
  if (typeof timeout !== 'string' || !/^\d{1,9}$/.test(timeout)) return undefined;
  return clock.nowMs() + Math.min(Number(timeout), limits.callTimeoutMsMax);
}
