import type * as http2 from 'node:http2';
import type { DescMethod, DescMethodUnary } from '@bufbuild/protobuf';
import { HoldfastError } from '../../foundation/std/index.ts';
import { BufferedBytesCounter } from './held-bytes.ts';
import { limits } from './limits.ts';
import { type GrpcServerCallOptions, ServerCall } from './server-call.ts';
import type { GrpcService } from './service.ts';
import { type GrpcStreamHandler, serveGrpcStream } from './streaming.ts';
import { type GrpcUnaryHandler, readSingleGrpcMessage, serveGrpcUnaryCall } from './unary.ts';

/** @internal */
export interface GrpcServerOptions extends GrpcServerCallOptions {
  readonly services: readonly GrpcService[];
  /** Runs each call's handler, for example inside the context its headers give. */
  readonly around?: ((call: ServerCall, handle: () => void) => void) | undefined;
  /** Whether a call is meant for another server. It gets status 421, so it may be sent elsewhere. */
  readonly isMisdirected?: ((headers: http2.IncomingHttpHeaders) => boolean) | undefined;
  /** Called before each call, except for exempt services. An error rejects the call. */
  readonly admit?: (() => HoldfastError | undefined) | undefined;
  /**
   * Receives the calls to methods that `services` do not implement, in order to forward them. By default such
   * calls are refused.
   */
  readonly forward?: ((call: ServerCall) => void) | undefined;
  /** Whether a call to this path goes to `forward` even though one of `services` implements it. */
  readonly prefersForward?: ((path: string) => boolean) | undefined;
  /** Called once when a call that was admitted has ended. */
  readonly leave?: (() => void) | undefined;
}

interface Procedure {
  readonly name: string;
  readonly method: DescMethod;
  readonly handler: unknown;
  readonly isExempt: boolean;
}

/** @internal The settings a server needs: bounds on streams, headers, memory and windows. */
export const serverOptions: http2.ServerOptions = {
  maxHeaderListPairs: limits.headerPairsMax,
  maxSessionMemory: limits.sessionMemoryMb,
  streamResetBurst: limits.streamResetBurst,
  streamResetRate: limits.streamResetsPerS,
  settings: {
    enablePush: false,
    maxConcurrentStreams: limits.streamsPerConnectionMax,
    maxHeaderListSize: limits.headerBytesMax,
    initialWindowSize: limits.streamWindowBytes,
  },
};

/** @internal Serves gRPC calls on a node:http2 server made with `serverOptions`: see `attach`. */
export class GrpcServer {
  readonly #procedures = new Map<string, Procedure>();
  readonly #options: GrpcServerOptions;
  readonly #held = new BufferedBytesCounter();
  #callsInFlight = 0;
  readonly #idle: (() => void)[] = [];

  constructor(options: GrpcServerOptions) {
    this.#options = options;
    for (const { desc, handlers, isExempt } of options.services) {
      for (const method of desc.methods) {
        const name = `${desc.typeName}/${method.name}`;
        const handler = handlers[method.localName];
        this.#procedures.set(`/${name}`, { name, method, handler, isExempt: isExempt === true });
      }
    }
  }

  attach(server: http2.Http2Server): void {
    server.on('session', (session) => session.setLocalWindowSize(limits.connectionWindowBytes));
    server.on('stream', this.onStream);
  }

  get callsUnderWay(): number {
    return this.#callsInFlight;
  }

  /** Calls back when no call is in flight. */
  whenIdle(done: () => void): void {
    if (this.#callsInFlight === 0) done();
    else this.#idle.push(done);
  }

  readonly onStream = (
    stream: http2.ServerHttp2Stream,
    headers: http2.IncomingHttpHeaders,
    _flags?: number,
    rawHeaders: readonly string[] = [],
  ): void => {
    // The error is ignored, because a reset by the caller is a normal way to end a call. The `close` event
    // follows and is handled.
    stream.on('error', () => {});
    const { forward, prefersForward, isMisdirected } = this.#options;
    if (isMisdirected?.(headers)) {
      stream.resume().respond({ ':status': 421 }, { endStream: true });
      return;
    }
    const path = headers[':path'] ?? '';
    const procedure = forward && prefersForward?.(path) ? undefined : this.#procedures.get(path);
    const contentTypes = forward !== undefined && procedure === undefined ? anyGrpc : protobufGrpc;
    if (headers[':method'] !== 'POST' || !contentTypes.test(headers['content-type'] ?? '')) {
      this.#refuseHttp(stream);
      return;
    }
    const call = new ServerCall(procedure?.name ?? 'unknown', stream, headers, this.#options, this.#held);
    call.rawHeaders = rawHeaders;
    if (procedure === undefined && forward === undefined) {
      call.fail(new HoldfastError('unimplemented', `There is no procedure ${headers[':path']}.`));
      return;
    }
    const isExempt = procedure?.isExempt === true;
    const refusal = isExempt ? undefined : this.#options.admit?.();
    if (refusal !== undefined) {
      call.fail(refusal);
      return;
    }
    this.#callsInFlight += 1;
    stream.once('close', () => this.#closed(call, isExempt));
    if (procedure !== undefined) this.#start(procedure, call);
    else this.#around(call, () => forward?.(call));
  };

  #start(procedure: Procedure, call: ServerCall): void {
    const { method, handler } = procedure;
    call.start(method.methodKind === 'unary' || method.methodKind === 'server_streaming');
    if (method.methodKind === 'unary') {
      readSingleGrpcMessage(call, (message) => {
        this.#around(call, () =>
          serveGrpcUnaryCall(method as DescMethodUnary, handler as GrpcUnaryHandler, message, call),
        );
      });
      return;
    }
    this.#around(call, () => {
      serveGrpcStream(method, handler as GrpcStreamHandler, call).catch((error) => call.fail(error));
    });
  }

  #around(call: ServerCall, handle: () => void): void {
    const { around } = this.#options;
    if (around === undefined) handle();
    else around(call, handle);
  }

  #refuseHttp(stream: http2.ServerHttp2Stream): void {
    const message = 'Over HTTP/2 this port speaks gRPC only; use HTTP/1.1 for anything else.';
    stream.respond({ ':status': 415, 'content-type': 'application/json' });
    stream.end(JSON.stringify({ error: { code: 'invalid_argument', message } }));
  }

  #closed(call: ServerCall, isExempt: boolean): void {
    call.closed();
    if (!isExempt) this.#options.leave?.();
    this.#callsInFlight -= 1;
    if (this.#callsInFlight > 0) return;
    for (const done of this.#idle.splice(0)) done();
  }
}

/** gRPC-Web and gRPC with JSON are different protocols, although their content types share this prefix. */
const protobufGrpc = /^application\/grpc(\+proto)?(;|$)/;

/** Forwarded messages are not parsed, so they may have any format. */
const anyGrpc = /^application\/grpc(\+[\w.-]+)?(;|$)/;
