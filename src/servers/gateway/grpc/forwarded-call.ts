import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http2';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  addresseeHeader,
  type CallContext,
  limits as callLimits,
  Exchange,
  failureOf,
  formatTraceparent,
  type GrpcConnections,
  grpcVerdictOf,
  type Instance,
  previousAttemptsHeader,
  type Sending,
  type Target,
  type Upstream,
} from '../../../network/calls/index.ts';
import { type ClientCall, formatTimeout, type ServerCall, uncut } from '../../../network/grpc/index.ts';
import { bodyNotReplayableError } from '../forward/attempt.ts';
import { limits } from '../limits.ts';
import { forwardedGrpcResponseHeaders } from './headers.ts';
import { GrpcMessageSizeChecker } from './message-sizes.ts';

export interface ForwardedGrpcCallOptions {
  readonly context: CallContext;
  readonly connections: GrpcConnections;
  readonly path: string;
  /** The forwarded headers, as a flat list of names and values. */
  readonly fields: readonly string[];
  /** The hash key, which keeps a client or a resource at one instance. */
  readonly key: string | undefined;
  readonly attemptsMax: number;
  /** What is left of the client's deadline; undefined when it has set none. */
  readonly timeoutMs: number | undefined;
  /** The timeout until the response begins, or undefined to wait as long as the client does. */
  readonly responseTimeoutMs: number | undefined;
  /** The maximum size of one request message. */
  readonly messageBytesMax: number;
  /** Called when the call is sent to this instance. */
  readonly attemptBegins: (instance: Instance) => void;
  /** Called if no attempt returned a gRPC status. */
  readonly failed: (error: HoldfastError) => void;
}

/**
 * Forwards one gRPC call of any kind, streaming its bytes with backpressure. It moves to another instance
 * only if it provably did not reach the first. Invariant: sent bytes are kept until the response begins or
 * they exceed the limit.
 */
export class ForwardedGrpcCall extends Exchange {
  readonly #client: ServerCall;
  readonly #options: ForwardedGrpcCallOptions;
  readonly #sizes: GrpcMessageSizeChecker;
  #cancel = (): void => {};
  #attempt: ClientCall | undefined;
  #kept: Buffer[] = [];
  #keptBytes = 0;
  /** The client has sent all of its messages. */
  #isComplete = false;

  constructor(client: ServerCall, options: ForwardedGrpcCallOptions) {
    super();
    this.#client = client;
    this.#options = options;
    this.#sizes = new GrpcMessageSizeChecker(options.messageBytesMax);
    const { stream } = client;
    // The stream is not read until an attempt can receive its bytes.
    stream.pause();
    stream.on('data', (bytes: Buffer) => this.#take(bytes));
    stream.on('end', () => {
      this.#isComplete = true;
      this.#attempt?.end();
    });
    stream.on('drain', () => this.#attempt?.setReading(true));
  }

  start(upstream: Upstream): void {
    const { timeoutMs = callLimits.callTimeoutMsMax, responseTimeoutMs, context } = this.#options;
    const { key, attemptsMax } = this.#options;
    // Only the service knows the kind of call, so each is treated as long-lived and not idempotent.
    const call = upstream.start(this, {
      idempotent: false,
      isStream: true,
      isCounted: true,
      key,
      attemptsMax,
      context,
      timeoutMs: Math.min(timeoutMs, callLimits.callTimeoutMsMax),
      attemptTimeoutMs: responseTimeoutMs,
    });
    this.#cancel = upstream.cancel.bind(upstream, call);
    this.#client.stream.once('aborted', this.#cancel);
  }

  /** Ends the call with the gateway's own error, and cancels it at the service. */
  refuse(error: HoldfastError): void {
    this.#client.fail(error);
    this.#cancel();
  }

  override get operation(): string {
    return this.#client.procedure;
  }

  override send(target: Target): Sending {
    if (this.#keptBytes > limits.repeatedBodyBytesMax) throw bodyNotReplayableError();
    const { connections, path, attemptBegins } = this.#options;
    const { stream } = this.#client;
    attemptBegins(target.instance);
    const connection = connections.to(target.instance);
    const sink = {
      header: (headers: IncomingHttpHeaders, raw?: readonly string[]) => {
        target.committed();
        this.#kept = [];
        this.#client.begin({ ':status': 200, ...forwardedGrpcResponseHeaders(headers, raw) });
      },
      message: (bytes: Buffer) => {
        if (!stream.write(bytes)) attempt.setReading(false);
      },
      ended: (error: HoldfastError | undefined, trailers: IncomingHttpHeaders, raw?: readonly string[]) =>
        this.#ended(target, error, forwardedGrpcResponseHeaders(trailers, raw)),
    };
    const attempt = connection.call(path, this.#fieldsFor(target), sink, uncut);
    this.#attempt = attempt;
    attempt.onDrain(() => {
      if (attempt === this.#attempt) stream.resume();
    });
    connection.whenConnected(() => {
      if (attempt === this.#attempt) this.#begin(attempt);
    });
    return { abort: () => this.#abort(attempt) };
  }

  /** Does nothing, because the status has already been forwarded to the client. */
  override deliver(): void {}

  override fail(error: HoldfastError): void {
    if (this.#client.ended) return;
    if (!this.#client.stream.closed) this.#options.failed(error);
    if (error.code === 'deadline_exceeded') this.#client.expire(error.message);
    else this.#client.fail(error);
  }

  #fieldsFor({ addressee, attempt, remainingMs, spanId }: Target): readonly string[] {
    const { fields, timeoutMs, context } = this.#options;
    const own = [...fields, 'traceparent', formatTraceparent(context.trace, spanId)];
    // If the client set no deadline, none is forwarded, so that the service's own calls use their default
    // timeouts.
    if (timeoutMs !== undefined) own.push('grpc-timeout', formatTimeout(remainingMs));
    if (addressee !== undefined) own.push(addresseeHeader, addressee);
    if (attempt > 1) own.push(previousAttemptsHeader, String(attempt - 1));
    return own;
  }

  /** Sends the bytes buffered for earlier attempts, then streams the rest. */
  #begin(attempt: ClientCall): void {
    let isTaken = true;
    for (const bytes of this.#kept) isTaken = attempt.write(bytes);
    if (this.#isComplete) attempt.end();
    else if (isTaken) this.#client.stream.resume();
  }

  #take(bytes: Buffer): void {
    // The response is complete, so the rest of the request is discarded.
    if (this.#attempt === undefined) return;
    if (!this.#sizes.take(bytes)) {
      this.refuse(messageTooLarge(this.#options.messageBytesMax));
      return;
    }
    this.#keep(bytes);
    if (!this.#attempt.write(bytes)) this.#client.stream.pause();
  }

  #keep(bytes: Buffer): void {
    if (this.#client.stream.headersSent) return;
    this.#keptBytes += bytes.length;
    if (this.#keptBytes > limits.repeatedBodyBytesMax) this.#kept = [];
    else this.#kept.push(bytes);
  }

  #abort(attempt: ClientCall): void {
    this.#attempt = undefined;
    attempt.cancel();
  }

  #ended(target: Target, error: HoldfastError | undefined, trailers: OutgoingHttpHeaders): void {
    this.#attempt = undefined;
    if (error !== undefined && !error.answered) {
      this.#client.stream.pause();
      target.settled({ type: 'failed', error: failureOf(target, error) });
      return;
    }
    if (error === undefined || 'grpc-status' in trailers) this.#client.endWith(trailers);
    else this.#client.fail(error);
    const verdict = error === undefined ? 'ok' : grpcVerdictOf(error);
    const status = error?.grpcStatus ?? 0;
    target.settled({ type: 'answered', verdict, status, retryAfterMs: error?.retryAfterMs });
  }
}

function messageTooLarge(bytesMax: number): HoldfastError {
  const text = `The message is too large: it may have ${bytesMax} bytes.`;
  return new HoldfastError('resource_exhausted', text, { retryable: false });
}
