import type { IncomingHttpHeaders } from 'node:http2';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { CallSink, ClientCall } from '../../grpc/index.ts';
import type { Sending } from '../core/attempt.ts';
import type { Outcome } from '../core/events.ts';
import { Exchange, type Target } from '../driver/exchange.ts';
import type { GrpcConnections } from './connections.ts';
import { verdictOf } from './verdict.ts';

export interface GrpcUnaryResult {
  readonly message: Buffer;
  readonly trailers: IncomingHttpHeaders;
}

export interface GrpcUnaryRequest {
  /** The request path, such as `/package.Service/Method`. */
  readonly path: string;
  readonly frame: Buffer;
  /** Returns a flat list of header names and values. */
  headers(target: Target): readonly string[];
}

/** One unary gRPC call: a response with an error status is the call's error, not a failed attempt. */
export class GrpcUnaryExchange extends Exchange<UnaryAttempt> {
  readonly #connections: GrpcConnections;
  readonly #request: GrpcUnaryRequest;
  readonly #resolve: (response: GrpcUnaryResult) => void;
  readonly #reject: (error: HoldfastError) => void;

  constructor(
    connections: GrpcConnections,
    request: GrpcUnaryRequest,
    resolve: (response: GrpcUnaryResult) => void,
    reject: (error: HoldfastError) => void,
  ) {
    super();
    this.#connections = connections;
    this.#request = request;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  override get operation(): string {
    return this.#request.path.slice(1);
  }

  override send(target: Target): UnaryAttempt {
    const { path, frame } = this.#request;
    const attempt = new UnaryAttempt(target);
    const headers = this.#request.headers(target);
    attempt.call = this.#connections.to(target.instance).call(path, headers, attempt);
    attempt.call.end(frame);
    return attempt;
  }

  override deliver({ answer, error }: UnaryAttempt): void {
    if (answer === undefined) this.#reject(error as HoldfastError);
    else this.#resolve(answer);
  }

  override fail(error: HoldfastError): void {
    this.#reject(error);
  }
}

class UnaryAttempt implements Sending, CallSink {
  answer: GrpcUnaryResult | undefined;
  error: HoldfastError | undefined;
  call: ClientCall | undefined;
  readonly #target: Target;
  #message: Buffer | undefined;

  constructor(target: Target) {
    this.#target = target;
  }

  abort(): void {
    this.call?.cancel();
  }

  message(bytes: Buffer): void {
    this.#message = bytes;
  }

  ended(error: HoldfastError | undefined, trailers: IncomingHttpHeaders): void {
    if (error === undefined && this.#message !== undefined) {
      this.answer = { message: this.#message, trailers };
      this.#target.settled({ type: 'answered', verdict: 'ok', status: 0 });
      return;
    }
    const text = `${this.#target.instance.id} responded without a message.`;
    this.#target.settled(this.#outcome(error ?? new HoldfastError('internal', text, { answered: true })));
  }

  /**
   * Classifies an error. An error with a gRPC status is the instance's response, and any other error is a
   * transport failure.
   */
  #outcome(error: HoldfastError): Outcome {
    if (!error.answered) return { type: 'failed', error };
    this.error = error;
    const { retryAfterMs, grpcStatus: status } = error;
    const verdict = verdictOf(error);

    const isRefusal = verdict === 'ok' || verdict === 'limited';
    const override = isRefusal ? this.#target.overrideRefusal(status) : undefined;
    return override ?? { type: 'answered', verdict, status, retryAfterMs };
  }
}
