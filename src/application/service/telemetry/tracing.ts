import type { Clock } from '../../../foundation/host/index.ts';
import {
  type Attributes,
  exceptionOf,
  telemetryLimits as limits,
  PerSecond,
  Sampler,
  type SamplerSettings,
  type Span,
  type SpanKind,
} from '../../../foundation/telemetry/index.ts';
import type { CallContext, CallEnded, StartTrace } from '../../../network/calls/index.ts';
import { currentContext, NewTrace } from '../../../network/calls/serving/index.ts';
import type { QueryEnded } from '../../../storage/database/index.ts';
import { traceSpanOfAttempt, traceSpanOfCall } from './call-spans.ts';
import { WallTimeConverter } from './wall-time.ts';

/** A finished request or message. */
export interface FinishedRequestOrMessage {
  readonly name: string;
  readonly kind: SpanKind;
  /** When the request or message ended, in milliseconds on this host's monotonic clock. */
  readonly endedAtMs: number;
  readonly durationMs: number;
  /** Undefined for a success or a client error. */
  readonly errorType: string | undefined;
  readonly attributes: Attributes;
}

/**
 * Decides which requests are recorded as spans. Most are not, so a request's finished calls are buffered as
 * plain reports until it ends. Traces are sampled at their start and all processes follow that decision, but
 * a failed, slow or retried request is recorded here regardless.
 */
export class RequestTracer {
  readonly #clock: Clock;
  readonly #addSpan: (make: () => Span) => void;
  readonly #sampler: Sampler;
  readonly #tailSampleRate = new PerSecond(limits.remarkablePerSMax);
  readonly #wall: WallTimeConverter;

  constructor(clock: Clock, sampling: SamplerSettings, addSpan: (make: () => Span) => void) {
    this.#clock = clock;
    this.#addSpan = addSpan;
    this.#sampler = new Sampler(sampling);
    this.#wall = new WallTimeConverter(clock);
  }

  readonly startTrace: StartTrace = (sent, random) => {
    if (sent === undefined) {
      const lot = random.u32();
      return new NewTrace(random, lot, this.#sampler.keepsNew(lot, this.#clock.nowMs()));
    }
    const sampled = this.#sampler.keepsSent(sent.traceId, sent.sampled);
    return sampled === sent.sampled ? sent : { ...sent, sampled };
  };

  /** Samples the traces of background calls, such as polling for the leader. */
  readonly startOwnTrace: StartTrace = (_, random) => {
    const lot = random.u32();
    return new NewTrace(random, lot, this.#sampler.keepsOwn(lot, this.#clock.nowMs()));
  };

  /** Whether a finished request should become a span. If so, call `add`. */
  keeps(context: CallContext, durationMs: number, errorType: string | undefined, nowMs: number): boolean {
    const isUsual =
      errorType === undefined &&
      durationMs < limits.slowMs &&
      context.attempt === 1 &&
      context.calls?.every(isUsualCall) !== false;
    context.isOpen = false;
    if (this.#keeps(context, isUsual, nowMs)) return true;
    context.calls = undefined;
    return false;
  }

  add(context: CallContext, work: FinishedRequestOrMessage): void {
    const { calls = [] } = context;
    context.calls = undefined;
    const offsetMs = this.#wall.offsetMs();
    this.#addSpan(() => servedSpan(context, work, offsetMs));
    for (const call of calls) this.#addCall(call, context, offsetMs);
  }

  /** Records a finished call. It is buffered until its request ends, if that is still running. */
  callEnded(call: CallEnded): void {
    const { context } = call;
    if (context === undefined) return;
    if (context.isOpen && (context.calls?.length ?? 0) < limits.callsPerRequestMax) {
      if (context.calls === undefined) context.calls = [call];
      else context.calls.push(call);
    } else {
      // A failed background call is only sampled, not always kept, because it may fail repeatedly for as long
      // as a peer is down.
      const isUsual = isUsualCall(call) || !isOfRequest(context);
      if (this.#keeps(context, isUsual, call.endedAtMs)) {
        this.#addCall(call, context, this.#wall.offsetMs());
      }
    }
  }

  /** A query becomes a span of the current request if the trace is sampled, or if it failed or was slow. */
  queryEnded({ name, endedAtMs, durationMs, errorType, attributes }: QueryEnded): void {
    const context = currentContext();
    if (context?.isServed !== true) return;
    if (!this.#keeps(context, errorType === undefined && durationMs < limits.slowMs, endedAtMs)) return;
    const endMs = this.#wall.offsetMs() + endedAtMs;
    this.#addSpan(() => ({
      traceId: context.traceId,
      spanId: context.newSpanId(),
      parentSpanId: context.spanId,
      name,
      kind: 'client',
      startMs: endMs - durationMs,
      endMs,
      attributes: { ...attributes(), ...(errorType === undefined ? {} : { 'error.type': errorType }) },
      error: errorType === undefined ? undefined : '',
    }));
  }

  #keeps({ trace }: CallContext, isUsual: boolean, nowMs: number): boolean {
    return trace.sampled || (!isUsual && this.#tailSampleRate.take(nowMs));
  }

  /** A call with one attempt gets only that attempt's span. Several attempts get a parent span. */
  #addCall(call: CallEnded, context: CallContext, offsetMs: number): void {
    const { traceId } = context.trace;
    // The span of a call made outside a request has the given context's parent span as its parent, or else is
    // the root of its trace.
    const parent = context.isServed ? context.spanId : context.parentSpanId;
    const [only] = call.ended;
    const isPlain = call.attempts === 1 && only !== undefined;
    const around = isPlain
      ? undefined
      : traceSpanOfCall(call, { traceId, spanId: context.newSpanId(), parent, offsetMs });
    if (around !== undefined) this.#addSpan(() => around);
    const place = { traceId, parent: around?.spanId ?? parent, offsetMs };
    for (const attempt of call.ended) {
      // An attempt that never connected has sent no span id.
      this.#addSpan(() =>
        traceSpanOfAttempt({ ...attempt, spanId: attempt.spanId || context.newSpanId() }, place),
      );
    }
  }
}

const isOfRequest = (context: CallContext): boolean =>
  context.isServed || context.parentSpanId !== undefined;

function servedSpan(context: CallContext, work: FinishedRequestOrMessage, offsetMs: number): Span {
  const { name, kind, endedAtMs, durationMs, errorType, attributes } = work;
  const exception =
    errorType === undefined || context.thrown === undefined ? undefined : exceptionOf(context.thrown);
  return {
    traceId: context.traceId,
    spanId: context.spanId,
    parentSpanId: context.parentSpanId,
    name,
    kind,
    startMs: offsetMs + endedAtMs - durationMs,
    endMs: offsetMs + endedAtMs,
    attributes: {
      ...attributes,
      ...(errorType === undefined ? {} : { 'error.type': errorType }),
      ...(context.attempt === 1 ? {} : { 'holdfast.attempt': context.attempt }),
      ...exception,
    },
    error: errorType === undefined ? undefined : String(exception?.['exception.message'] ?? ''),
  };
}

const isUsualCall = ({ attempts, error, latencyMs }: CallEnded): boolean =>
  attempts === 1 && error === undefined && latencyMs < limits.slowMs;
