import {
  create,
  type DescMessage,
  type DescMethod,
  type DescMethodStreaming,
  type DescMethodUnary,
  fromBinary,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import { MethodOptions_IdempotencyLevel as Idempotency } from '@bufbuild/protobuf/wkt';
import type { StreamResponse, Transport, UnaryResponse } from '@connectrpc/connect';
import { callerHeader, HoldfastError } from '../../../foundation/std/index.ts';
import {
  acceptedEncodings,
  type Compression,
  compressedFrameOf,
  formatTimeout,
  isCompression,
} from '../../grpc/index.ts';
import { addresseeHeader } from '../addressee.ts';
import type { TransportCallStarter, TransportOptions } from '../caller.ts';
import { type CallContext, previousAttemptsHeader } from '../context.ts';
import type { Repeatability } from '../core/repeatability.ts';
import type { Target } from '../driver/exchange.ts';
import { limits } from '../limits.ts';
import { grpcAttemptHeaderNames, mergeHeaders } from '../propagation.ts';
import type { GrpcConnections } from './connections.ts';
import { GrpcStreamExchange } from './streaming.ts';
import { GrpcUnaryExchange } from './unary.ts';

/**
 * A Connect Transport that calls a service's instances over gRPC. A method whose `idempotency_level` is
 * NO_SIDE_EFFECTS or IDEMPOTENT may be retried after it was sent. Any other method is retried only if the
 * request was provably not sent. Errors are HoldfastErrors with one of the sixteen gRPC status codes.
 */
export function grpcTransport(
  caller: TransportCallStarter,
  connections: GrpcConnections,
  service: string,
  preferences: TransportOptions,
): Transport {
  return {
    unary: (method, signal, timeoutMs, header, input) =>
      unary({ caller, connections, service, preferences, signal, timeoutMs, header }, method, input),
    stream: (method, signal, timeoutMs, header, input) =>
      stream({ caller, connections, service, preferences, signal, timeoutMs, header }, method, input),
  };
}

interface GrpcOptions {
  readonly caller: TransportCallStarter;
  readonly connections: GrpcConnections;
  readonly service: string;
  readonly preferences: TransportOptions;
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number | undefined;
  readonly header: ConstructorParameters<typeof Headers>[0];
}

function unary<I extends DescMessage, O extends DescMessage>(
  options: GrpcOptions,
  method: DescMethodUnary<I, O>,
  input: MessageInitShape<I>,
): Promise<UnaryResponse<I, O>> {
  const { caller, connections, service } = options;
  return new Promise((resolve, reject) => {
    const context = caller.contextOf();
    const request = {
      path: pathOf(method),
      frame: compressedFrameOf(toBinary(method.input, create(method.input, input)), compressionOf(options)),
      headers: travellingHeaders(options, context),
    };
    const exchange = new GrpcUnaryExchange(
      connections,
      request,
      ({ message, trailers }) => {
        try {
          resolve(new Unary(method, parse(method.output, message, service), trailers));
        } catch (error) {
          reject(error);
        }
      },
      reject,
    );
    caller.start(service, exchange, {
      ...caller.terms(service, options.preferences, context, repeatabilityOfMethod(method)),
      context,
      timeoutMs: caller.timeoutMs(options.timeoutMs, context),
      signal: options.signal,
    });
  });
}

/** A unary response that creates its `Headers` lazily. */
class Unary<I extends DescMessage, O extends DescMessage> implements UnaryResponse<I, O> {
  readonly stream = false;
  readonly method: DescMethodUnary<I, O>;
  readonly message: MessageShape<O>;
  #header: Headers | undefined;
  readonly #trailers: Readonly<Record<string, unknown>>;

  constructor(
    method: DescMethodUnary<I, O>,
    message: MessageShape<O>,
    trailers: Readonly<Record<string, unknown>>,
  ) {
    this.method = method;
    this.message = message;
    this.#trailers = trailers;
  }

  get header(): Headers {
    this.#header ??= new Headers();
    return this.#header;
  }

  get service(): DescMethodUnary<I, O>['parent'] {
    return this.method.parent;
  }

  get trailer(): Headers {
    return new Headers(
      Object.entries(this.#trailers).flatMap(([name, value]): [string, string][] =>
        typeof value === 'string' ? [[name, value]] : [],
      ),
    );
  }
}

async function stream<I extends DescMessage, O extends DescMessage>(
  options: GrpcOptions,
  method: DescMethodStreaming<I, O>,
  input: AsyncIterable<MessageInitShape<I>>,
): Promise<StreamResponse<I, O>> {
  const { caller, connections, service } = options;
  const context = caller.contextOf();
  const exchange = new GrpcStreamExchange(connections, {
    path: pathOf(method),
    frames: framesOf(method.input, input, compressionOf(options)),
    headers: travellingHeaders(options, context),
  });
  const abandoned = new AbortController();
  const { signal } = options;
  // A stream has no timeout by default, other than the maximum for any call.
  const requestedMs = options.timeoutMs ?? limits.callTimeoutMsMax;
  caller.start(service, exchange, {
    ...caller.terms(service, options.preferences, context, 'never'),
    context,
    isStream: true,
    attemptTimeoutMs: undefined,
    timeoutMs: caller.timeoutMs(requestedMs, context),
    signal: signal === undefined ? abandoned.signal : AbortSignal.any([signal, abandoned.signal]),
  });
  return {
    stream: true,
    service: method.parent,
    method,
    header: new Headers(),
    trailer: new Headers(),
    message: decoded(method.output, exchange.answers, service, () => abandoned.abort()),
  };
}

async function* framesOf<I extends DescMessage>(
  desc: I,
  messages: AsyncIterable<MessageInitShape<I>>,
  compression: Compression | undefined,
): AsyncGenerator<Buffer> {
  for await (const message of messages) {
    yield compressedFrameOf(toBinary(desc, create(desc, message)), compression);
  }
}

async function* decoded<O extends DescMessage>(
  desc: O,
  messages: AsyncIterable<Buffer>,
  service: string,
  abandon: () => void,
): AsyncGenerator<MessageShape<O>> {
  try {
    for await (const bytes of messages) yield parse(desc, bytes, service);
  } finally {
    abandon();
  }
}

function parse<O extends DescMessage>(desc: O, bytes: Buffer, service: string): MessageShape<O> {
  try {
    return fromBinary(desc, bytes) as MessageShape<O>;
  } catch (cause) {
    const text = `${service} responded with something that is not a ${desc.typeName}.`;
    throw new HoldfastError('internal', text, { cause });
  }
}

/** Returns the propagated headers as for HTTP, but under gRPC's own names where it has them. */
function travellingHeaders(
  { caller, header, preferences }: GrpcOptions,
  context: CallContext,
): (target: Target) => readonly string[] {
  const own = header === undefined ? [] : [...new Headers(header)].flat();
  return (target) => {
    const { traceparent = '', tracestate, [callerHeader]: name } = caller.travelling(context, target);
    const headers: Record<string, string> = {
      'grpc-timeout': formatTimeout(target.remainingMs),
      'grpc-accept-encoding': acceptedEncodings,
      traceparent,
    };
    if (preferences.compression !== undefined) headers['grpc-encoding'] = preferences.compression;
    if (name !== undefined) headers[callerHeader] = name;
    if (target.addressee !== undefined) headers[addresseeHeader] = target.addressee;
    const previous = target.attempt + context.inheritedAttempt - 2;
    if (previous > 0) headers[previousAttemptsHeader] = String(previous);
    if (tracestate !== undefined) headers.tracestate = tracestate;
    return mergeHeaders(own, headers, grpcAttemptHeaderNames);
  };
}

function compressionOf({ preferences: { compression } }: GrpcOptions): Compression | undefined {
  if (compression === undefined || isCompression(compression)) return compression;
  throw new HoldfastError(
    'invalid_argument',
    `compression must be "gzip" or "deflate", not "${compression}".`,
  );
}

function pathOf(method: DescMethod): string {
  return `/${method.parent.typeName}/${method.name}`;
}

function repeatabilityOfMethod({ idempotency }: DescMethod): Repeatability {
  if (idempotency === Idempotency.NO_SIDE_EFFECTS) return 'always';
  return idempotency === Idempotency.IDEMPOTENT ? 'declared' : 'never';
}
