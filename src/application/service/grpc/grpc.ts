import type { Http2Server, ServerHttp2Session } from 'node:http2';
import type { Socket } from 'node:net';
import { AssertionFailure, HoldfastError } from '../../../foundation/std/index.ts';
import {
  CallContext,
  currentContext,
  previousAttemptsHeader,
  readAttempt,
  recordEarlyEnd,
  recordRequestArrival,
  recordResponse,
  runInContext,
} from '../../../network/calls/serving/index.ts';
import type {
  GrpcCall,
  GrpcEvent,
  GrpcServer,
  GrpcService,
  HealthSwitch,
  ServerCall,
} from '../../../network/grpc/index.ts';
import { tooBusyMessage } from '../requests/intake.ts';
import type { ForwardGrpc, ProtocolServerContext } from '../requests/serving.ts';
import { grpcStatusName } from '../telemetry/status.ts';

export interface GrpcServerTransportOptions extends ProtocolServerContext {
  readonly services: readonly GrpcService[];
  readonly forward?: ForwardGrpc | undefined;
}

/**
 * The context of a call is stored on its stream, because a WeakMap would slow down every garbage collection.
 */
const traced = Symbol('context');
type TracedCall = GrpcCall & { [traced]?: CallContext };

type GrpcLibrary = typeof import('../../../network/grpc/index.ts');

/** The gRPC half of a service's port. Loaded only by services that use gRPC. */
export class GrpcServerTransport {
  /** Gets its connections from `accept`, and never listens itself. */
  readonly #http2: Http2Server;
  readonly #server: GrpcServer;
  readonly #health: HealthSwitch;
  readonly #options: GrpcServerTransportOptions;
  readonly #sessions = new Set<ServerHttp2Session>();
  #isClosing = false;

  private constructor(options: GrpcServerTransportOptions, library: GrpcLibrary, http2: Http2Server) {
    this.#options = options;
    this.#http2 = http2;
    this.#health = new library.HealthSwitch();
    const descs = options.services.map(({ desc }) => desc);
    const names = descs.map(({ typeName }) => typeName);
    this.#server = new library.GrpcServer({
      services: [
        ...options.services,
        library.healthService(this.#health, names),
        ...library.reflectionServices([...descs, library.Health]),
      ],
      // A proxy has no descriptors of the services behind it, so a route for reflection takes precedence.
      prefersForward: (path) =>
        path.startsWith('/grpc.reflection.') && (options.forward?.routes?.(path) ?? true),
      forward: options.forward,
      clock: options.host.clock,
      requestTimeoutMs: options.limits.requestTimeoutMs,
      around: (call, handle) => this.#around(call, handle),
      isMisdirected: (headers) => options.intake.isMisdirected(headers),
      admit: () => this.#admit(),
      leave: () => options.intake.admission.leave(),
      observe: (event) => this.#observe(event),
    });
    this.#server.attach(http2);
    http2.on('session', (session) => this.#track(session));
  }

  static async create(options: GrpcServerTransportOptions): Promise<GrpcServerTransport> {
    const [library, http2] = await Promise.all([
      import('../../../network/grpc/index.ts'),
      import('node:http2'),
    ]);
    const { serverOptions } = library;
    const settings = { ...serverOptions.settings };
    if (options.forward !== undefined) settings.maxConcurrentStreams = options.limits.forwardedCallsMax;
    return new GrpcServerTransport(options, library, http2.createServer({ ...serverOptions, settings }));
  }

  accept(socket: Socket): void {
    this.#http2.emit('connection', socket);
  }

  get inFlight(): number {
    return this.#server.callsUnderWay;
  }

  set serving(serving: boolean) {
    this.#health.set(serving);
  }

  whenIdle(done: () => void): void {
    this.#server.whenIdle(done);
  }

  /** Sends GOAWAY, so that clients start no more calls. Calls in flight continue. */
  stopAccepting(): void {
    this.#isClosing = true;
    this.#health.close();
    for (const session of this.#sessions) session.close();
  }

  destroy(): void {
    for (const session of this.#sessions) session.destroy();
  }

  #track(session: ServerHttp2Session): void {
    this.#sessions.add(session);
    session.once('close', () => this.#sessions.delete(session));
    // A session error, such as a malformed frame, is ignored: it ends only that caller's connection.
    session.on('error', () => {});
    const { host, limits } = this.#options;
    session.setTimeout(limits.http2IdleTimeoutMs, () => session.close());
    // Like the header timeout of HTTP/1.1, this closes a connection whose first call does not come soon.
    const silent = host.clock.setTimer(limits.headersTimeoutMs, () => session.destroy());
    session.once('stream', () => silent.cancel());
    session.once('close', () => silent.cancel());
    if (this.#isClosing) this.#closeAfterFirst(session);
  }

  /**
   * Lets a connection that was accepted before the port closed make its first call, then closes that
   * connection.
   */
  #closeAfterFirst(session: ServerHttp2Session): void {
    const { host, limits } = this.#options;
    const close = (): void => {
      if (!session.destroyed) session.close();
    };
    const silent = host.clock.setTimer(limits.drainQuietMs, close);
    session.once('stream', close);
    session.once('close', () => silent.cancel());
  }

  #admit(): HoldfastError | undefined {
    const { intake, limits } = this.#options;
    if (intake.admission.tryEnter()) return undefined;
    this.#options.requests?.shed();
    const retryAfterMs = limits.retryAfterS * 1_000;
    return new HoldfastError('unavailable', tooBusyMessage, { retryAfterMs, mayHaveExecuted: false });
  }

  #around(call: ServerCall, handle: () => void): void {
    const { headers, deadlineMs } = call;
    const { host, forward, requests } = this.#options;
    // A proxy receives calls from outside, whose trace context is untrusted.
    const { traceparent, tracestate } = forward === undefined ? headers : {};
    const context = new CallContext({
      deadlineMs,
      attempt: attemptIn(headers[previousAttemptsHeader]),
      random: host.random,
      traceparent,
      tracestate,
      startTrace: requests?.startTrace,
    });
    context.endsWith(call, this.#options.intake.replaced);
    (call as TracedCall)[traced] = context;
    requests?.begins(context);
    if (host.messages?.isOn) recordRequestArrival(host.messages, traceparent);
    let isHeld = true;
    const drop = this.#options.intake.whenUnpaused(() => {
      isHeld = false;
      runInContext(context, handle);
    });
    if (isHeld) call.signal.addEventListener('abort', drop);
  }

  /** A call that its caller has cancelled has a status too, but nothing is written to its closed stream. */
  #recordResponse(call: ServerCall, context: CallContext | undefined, status: number): void {
    const { messages } = this.#options.host;
    if (!messages?.isOn || context?.callerSpanId === undefined) return;
    if (call.stream.closed || call.stream.destroyed) return;

    if (call.headersSent) recordResponse(messages, context.callerSpanId, grpcStatusName(status));
    else recordEarlyEnd(messages, context.callerSpanId, grpcStatusName(status));
  }

  #observe(event: GrpcEvent): void {
    if (event.type === 'call-ended') {
      const { call, procedure, status, latencyMs: durationMs } = event;
      const context = (call as TracedCall)[traced];
      this.#recordResponse(call as ServerCall, context, status);
      if (!procedure.startsWith('grpc.')) {
        this.#options.requests?.procedureEnded({ context, procedure, status, durationMs });
      }
      return;
    }
    const { host, limits, log, onBug } = this.#options;
    const { error } = event;
    const context = currentContext();
    if (context !== undefined) context.thrown = error;
    // Deferred, so that the response is sent first.
    if (error instanceof AssertionFailure) host.clock.setTimer(limits.bugAnswerMs, () => onBug(error));
    else log.error({ procedure: event.procedure, status: 'error', error });
  }
}

function attemptIn(previous: unknown): number {
  return previous === undefined ? 1 : readAttempt(previous) + 1;
}
