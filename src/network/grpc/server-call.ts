import * as http2 from 'node:http2';
import type { Clock, Timer } from '../../foundation/host/index.ts';
import { HoldfastError, type Observe } from '../../foundation/std/index.ts';
import { callerOf } from '../../foundation/tls/index.ts';
import { acceptedEncodings, type Compression, responseCompression } from './compression.ts';
import type { BufferedBytesCounter } from './held-bytes.ts';
import { limits } from './limits.ts';
import type { GrpcCall } from './service.ts';
import { contentType, grpcStatusHeaders, parseTimeout } from './wire.ts';

/**
 * The events of a gRPC server: the end of each call, and any error of a handler other than a HoldfastError.
 * @internal
 */
export type GrpcEvent =
  /** `status` is 1 if the caller cancelled. */
  | {
      readonly type: 'call-ended';
      readonly procedure: string;
      readonly status: number;
      readonly latencyMs: number;
      readonly call: GrpcCall;
    }
  | { readonly type: 'handler-threw'; readonly procedure: string; readonly error: unknown };

export interface GrpcServerCallOptions {
  readonly clock: Clock;
  /** The timeout for receiving a single request message. The default is `limits.requestTimeoutMs`. */
  readonly requestTimeoutMs?: number | undefined;
  readonly observe?: Observe<GrpcEvent> | undefined;
}

const { NGHTTP2_NO_ERROR, NGHTTP2_CANCEL } = http2.constants;
const bareHeaders = { ':status': 200, 'content-type': contentType };
const acceptEncoding = { 'grpc-accept-encoding': acceptedEncodings };
const okHeaders = { ...bareHeaders, ...acceptEncoding };
/** Node would add a Date header, which clients show as metadata that the service never sent. */
const withTrailers = { waitForTrailers: true, sendDate: false };
const trailersOnly = { endStream: true, sendDate: false };
const okTrailers = { 'grpc-status': '0' };

/**
 * The server side of one call: its deadline and its end, which is reported once. The abort signal is created
 * lazily. @internal
 */
export class ServerCall implements GrpcCall {
  /**
   * The method's full name, such as `package.Service/Method`. For a forwarded call, the proxy sets the name
   * that it is counted under.
   */
  procedure: string;
  readonly headers: http2.IncomingHttpHeaders;
  readonly deadlineMs: number | undefined;
  readonly stream: http2.ServerHttp2Stream;
  /** The request headers as names and values in turn, with repeated headers kept apart. */
  rawHeaders: readonly string[] = [];
  /** How response messages are compressed. */
  readonly compression: Compression | undefined;
  /** Whether the handler has begun its response or has failed. A timeout by the server does not set it. */
  headersSent = false;
  readonly #terms: GrpcServerCallOptions;
  readonly #held: BufferedBytesCounter;
  readonly #startedAtMs: number;
  #heldBytes = 0;
  #timer: Timer | undefined;
  #signal: AbortSignal | undefined;
  /**
   * Whether the timer is currently the timeout for receiving the request message, rather than the call's
   * deadline.
   */
  #awaitsMessage = false;
  #ended = false;

  constructor(
    procedure: string,
    stream: http2.ServerHttp2Stream,
    headers: http2.IncomingHttpHeaders,
    terms: GrpcServerCallOptions,
    held: BufferedBytesCounter,
  ) {
    this.procedure = procedure;
    this.stream = stream;
    this.headers = headers;
    this.compression = responseCompression(headers);
    this.#terms = terms;
    this.#held = held;
    this.#startedAtMs = terms.clock.nowMs();
    const timeoutMs = parseTimeout(headers['grpc-timeout']);
    this.deadlineMs = timeoutMs === undefined ? undefined : this.#startedAtMs + timeoutMs;
  }

  get caller(): string | undefined {
    return callerOf({ socket: this.stream.session?.socket });
  }

  get signal(): AbortSignal {
    if (this.#signal === undefined) {
      const controller = new AbortController();
      this.#signal = controller.signal;
      if (this.stream.destroyed) controller.abort();
      else this.stream.once('close', () => controller.abort());
    }
    return this.#signal;
  }

  /** Whether the status is decided: by a response, an error, or the caller's cancellation. */
  get ended(): boolean {
    return this.#ended;
  }

  /**
   * Starts the timer for the deadline and, if the call has a single request message, for the timeout of
   * receiving that message.
   */
  start(hasOneMessage: boolean): void {
    const { clock } = this.#terms;
    const leftMs =
      this.deadlineMs === undefined ? Number.POSITIVE_INFINITY : this.deadlineMs - clock.nowMs();
    const requestMs = hasOneMessage ? (this.#terms.requestTimeoutMs ?? limits.requestTimeoutMs) : leftMs;
    const isDeadline = leftMs <= requestMs;
    if (isDeadline && this.deadlineMs === undefined) return;
    this.#timer = clock.setTimer(Math.min(leftMs, requestMs), () =>
      this.expire(isDeadline ? "The call's deadline has passed." : 'The message did not arrive in time.'),
    );
    this.#awaitsMessage = !isDeadline;
  }

  /**
   * Records the buffered bytes of an incomplete message. The call fails if the server's limit is exceeded.
   */
  holds(bytes: number): void {
    const fits = this.#held.change(this.#heldBytes, bytes);
    this.#heldBytes = bytes;
    if (fits) return;
    const text = 'The server holds too many unfinished requests: try again later.';
    this.fail(new HoldfastError('resource_exhausted', text));
  }

  /** Records that the request message has arrived, so that only the deadline still applies. */
  received(): void {
    if (!this.#awaitsMessage) return;
    this.#awaitsMessage = false;
    this.#timer?.cancel();
    this.start(false);
  }

  /** Sends the response headers, which precede the first message. */
  begin(headers?: http2.OutgoingHttpHeaders): void {
    const { stream, compression } = this;
    this.headersSent = true;
    if (stream.headersSent || stream.closed) return;
    const own = compression === undefined ? okHeaders : { ...okHeaders, 'grpc-encoding': compression };
    stream.respond(headers ?? own, withTrailers);
  }

  /** Ends with status OK, after `frame` where there is one. */
  finish(frame?: Buffer): void {
    const { stream } = this;
    this.headersSent = true;
    if (this.#ended || stream.closed) return;
    this.begin();
    stream.once('wantTrailers', () => this.#sendTrailers(okTrailers));
    if (frame === undefined) stream.end();
    else stream.end(frame);
    this.#end(0);
  }

  /** Ends with what a handler threw, or with an error of the server's own. */
  fail(error: unknown): void {
    const known = error instanceof HoldfastError;
    if (!known && !this.#isCancellation(error)) {
      this.#terms.observe?.({ type: 'handler-threw', procedure: this.procedure, error });
    }
    const failure = known ? error : new HoldfastError('internal', 'The service failed to respond.');
    this.headersSent = true;
    this.endWith({ ...(this.stream.headersSent ? {} : acceptEncoding), ...grpcStatusHeaders(failure) });
  }

  /**
   * Ends with `grpc-status` and the rest of `fields`: as trailers if the response has begun, else as a
   * trailers-only response.
   */
  endWith(fields: http2.OutgoingHttpHeaders): void {
    if (this.#ended) return;
    this.#end(Number(fields['grpc-status']));
    const { stream } = this;
    // `closed` is checked because a stream that the caller has reset is closed at once, but is destroyed only
    // after its data has been read.
    if (stream.closed) return;
    if (stream.headersSent) {
      stream.once('wantTrailers', () => this.#sendTrailers(fields));
      stream.end();
      return;
    }
    stream.respond({ ...bareHeaders, ...fields }, trailersOnly);
    this.#stopReading();
  }

  /** Ends the call because it has timed out. */
  expire(text: string): void {
    const begun = this.stream.headersSent;
    this.endWith(grpcStatusHeaders(new HoldfastError('deadline_exceeded', text)));
    // Trailers would wait behind data that the client is not reading, so the stream is reset. The client has
    // its own deadline.
    if (begun) this.stream.close(NGHTTP2_CANCEL);
  }

  /** Handles the closing of the stream. */
  closed(): void {
    this.#timer?.cancel();
    if (!this.#ended) this.#end(1);
  }

  /** Whether the error only reflects the caller's cancellation, and so need not be reported. */
  #isCancellation(error: unknown): boolean {
    return this.#ended && this.#signal?.aborted === true && (error as Error | null)?.name === 'AbortError';
  }

  #sendTrailers(trailers: http2.OutgoingHttpHeaders): void {
    this.stream.sendTrailers(trailers);
    this.#stopReading();
  }

  /**
   * After the response, the rest of the request is discarded for a moment, because an immediate reset (RFC
   * 9113, 8.1) makes some clients drop the response. A request that never ends must not hold the stream.
   */
  #stopReading(): void {
    const { stream } = this;
    if (stream.readableEnded || stream.destroyed) return;
    stream.resume();
    this.#timer = this.#terms.clock.setTimer(limits.lingerMs, () => stream.close(NGHTTP2_NO_ERROR));
  }

  #end(status: number): void {
    this.#ended = true;
    this.holds(0);
    this.#timer?.cancel();
    // A reset stream with unread data would never be destroyed.
    this.stream.resume();
    const { observe, clock } = this.#terms;
    if (observe === undefined) return;
    const latencyMs = clock.nowMs() - this.#startedAtMs;
    observe({ type: 'call-ended', procedure: this.procedure, status, latencyMs, call: this });
  }
}
