import type { Attributes, Logger, Meter } from '../../../foundation/telemetry/index.ts';
import type { CallContext, StartTrace } from '../../../network/calls/index.ts';
import { grpcErrorType, grpcStatusName, httpErrorType } from './status.ts';
import type { RequestTracer } from './tracing.ts';

/** @internal A request that has ended, over HTTP. */
export interface EndedRequest {
  readonly context: CallContext;
  readonly method: string;
  /** The route template, never the actual path, because each distinct value creates a metric series. */
  readonly route: string | undefined;
  /** The request target. Its query is never exported. */
  readonly target: string;
  /** The HTTP status, or 0 if the caller disconnected before the response. */
  readonly status: number;
  /** Monotonic, on this host's clock. */
  readonly startedAtMs: number;
  /** The end time. The default is now. */
  readonly endedAtMs?: number | undefined;
}

/** A gRPC call that has ended. */
export interface FinishedGrpcCall {
  readonly context?: CallContext | undefined;
  /**
   * The procedure's name, `package.Service/Method`. It names one of the procedures that the service serves.
   */
  readonly procedure: string;
  /** The gRPC status code. */
  readonly status: number;
  readonly durationMs: number;
}

/** A message from a persistent connection that has been handled. */
export interface HandledMessageReport {
  readonly context: CallContext;
  readonly name: string;
  /** Monotonic, on this host's clock. */
  readonly startedAtMs: number;
  readonly isFailed: boolean;
}

/** @internal Records the rate, errors and duration of all incoming requests, and traces some of them. */
export class RequestTelemetry {
  readonly #nowMs: () => number;
  readonly #tracing: RequestTracer | undefined;
  readonly #log: Logger | undefined;
  readonly #http;
  readonly #grpc;
  readonly #messages;
  readonly #shed;

  /** With `log`, each HTTP request also gets a log line. */
  constructor(meter: Meter, nowMs: () => number, tracing: RequestTracer | undefined, log?: Logger) {
    this.#log = log;
    this.#nowMs = nowMs;
    this.#tracing = tracing;
    this.#http = meter.histogram(
      {
        name: 'http.server.request.duration',
        unit: 's',
        description: 'HTTP requests, until all was sent, or a stream of events began.',
      },
      ['http.request.method', 'http.route', 'http.response.status_code', 'error.type'],
    );
    this.#grpc = meter.histogram(
      { name: 'rpc.server.call.duration', unit: 's', description: 'gRPC calls, until their status.' },
      ['rpc.system.name', 'rpc.method', 'rpc.response.status_code', 'error.type'],
    );
    this.#messages = meter.histogram(
      {
        name: 'holdfast.message.duration',
        unit: 's',
        description: 'Messages over connections that stand.',
      },
      ['holdfast.message', 'error.type'],
    );
    this.#shed = meter.counter({
      name: 'holdfast.server.shed',
      unit: '{request}',
      description: 'Requests turned away since there was no capacity for more.',
    });
  }

  /** Starts the traces of requests; undefined if tracing is off. */
  get startTrace(): StartTrace | undefined {
    return this.#tracing?.startTrace;
  }

  /** Marks the request as being served, so that its calls become child spans. */
  begins(context: CallContext): void {
    if (this.#tracing === undefined) return;
    context.isServed = true;
    context.isOpen = true;
  }

  ended(request: EndedRequest): void {
    const { context, route, status, startedAtMs, endedAtMs = this.#nowMs() } = request;
    const method = methodName(request.method);
    const errorType = httpErrorType(status);
    const durationMs = endedAtMs - startedAtMs;
    this.#http.of(method, route, status || undefined, errorType).record(durationMs / 1e3);
    this.#log?.info('request', logFields(request, durationMs));

    const tracing = this.#tracing;
    if (!tracing?.keeps(context, durationMs, errorType, endedAtMs)) return;
    const attributes = httpAttributes(method, request);
    const name = route === undefined ? method : `${method} ${route}`;
    tracing.add(context, { name, kind: 'server', endedAtMs, durationMs, errorType, attributes });
  }

  /** Counts a request that was rejected at once. It gets no trace. */
  refused(method: string, status: number, target = ''): void {
    this.#log?.info('request', logFields({ method, route: undefined, target, status }, 0));
    this.#http.of(methodName(method), undefined, status, httpErrorType(status)).record(0);
  }

  procedureEnded({ context, procedure, status, durationMs }: FinishedGrpcCall): void {
    const errorType = grpcErrorType(status);
    this.#grpc.of('grpc', procedure, grpcStatusName(status), errorType).record(durationMs / 1e3);
    const endedAtMs = this.#nowMs();
    const tracing = this.#tracing;
    if (context === undefined || !tracing?.keeps(context, durationMs, errorType, endedAtMs)) return;
    const attributes = {
      'rpc.system.name': 'grpc',
      'rpc.method': procedure,
      'rpc.response.status_code': grpcStatusName(status),
    };
    tracing.add(context, { name: procedure, kind: 'server', endedAtMs, durationMs, errorType, attributes });
  }

  messageEnded({ context, name, startedAtMs, isFailed }: HandledMessageReport): void {
    const errorType = isFailed ? 'failed' : undefined;
    const endedAtMs = this.#nowMs();
    const durationMs = endedAtMs - startedAtMs;
    this.#messages.of(name, errorType).record(durationMs / 1e3);
    const tracing = this.#tracing;
    if (!tracing?.keeps(context, durationMs, errorType, endedAtMs)) return;
    const attributes = { 'holdfast.message': name };
    tracing.add(context, { name, kind: 'consumer', endedAtMs, durationMs, errorType, attributes });
  }

  shed(): void {
    this.#shed.of().add();
  }
}

/**
 * The methods of RFC 9110 and 5789. Clients may send any token as a method, so other values must not create
 * metric series.
 */
const knownMethods = new Set([
  'GET',
  'HEAD',
  'POST',
  'PUT',
  'PATCH',
  'DELETE',
  'OPTIONS',
  'TRACE',
  'CONNECT',
]);

const methodName = (method: string): string => (knownMethods.has(method) ? method : '_OTHER');

function httpAttributes(method: string, { route, target, status }: EndedRequest): Attributes {
  return {
    'http.request.method': method,
    'url.scheme': 'http',
    'url.path': pathOf(target),
    ...(route === undefined ? {} : { 'http.route': route }),
    ...(status === 0 ? {} : { 'http.response.status_code': status }),
  };
}

/** The path stands in for a route that would say little: a wildcard, or none. */
function logFields(
  { method, route, target, status }: Pick<EndedRequest, 'method' | 'route' | 'target' | 'status'>,
  durationMs: number,
): Attributes {
  const isInformative = route !== undefined && !route.endsWith('*');
  return {
    method,
    route: isInformative ? route : pathOf(target),
    status,
    ms: Number(durationMs.toFixed(1)),
  };
}

const pathOf = (target: string): string => target.split('?', 1)[0]?.slice(0, pathCharsMax) ?? '';

const pathCharsMax = 200;
