import { HoldfastError } from '../../../foundation/std/index.ts';
import type { CallSink, ClientCall } from '../../grpc/index.ts';
import type { Sending } from '../core/attempt.ts';
import type { Outcome } from '../core/events.ts';
import { Exchange, failureOf, type Target } from '../driver/exchange.ts';
import { limits } from '../limits.ts';
import type { GrpcConnections } from './connections.ts';
import { ReceivedGrpcMessageQueue } from './queue.ts';
import { verdictOf } from './verdict.ts';

export interface GrpcStreamRequest {
  readonly path: string;
  /** The frames to send, in order. Read only once the call has an instance. */
  readonly frames: AsyncIterable<Buffer>;
  /** Returns a flat list of header names and values. */
  headers(target: Target): readonly string[];
}

/**
 * A streaming gRPC call. Request messages are read only once a connection is established. After that, the
 * call is retried at another instance only if this one refuses it while its first messages are still
 * buffered. Its outcome is known when it ends, but its latency is the time to the first message, because the
 * application decides its duration.
 */
export class GrpcStreamExchange extends Exchange {
  readonly answers = new ReceivedGrpcMessageQueue((reading) => this.#attempt?.setReading(reading));
  readonly #connections: GrpcConnections;
  readonly #request: GrpcStreamRequest;
  #attempt: ClientCall | undefined;
  #error: HoldfastError | undefined;
  #frames: AsyncIterator<Buffer> | undefined;
  #next: Promise<IteratorResult<Buffer>> | undefined;
  /** All frames sent so far, kept for a retry. Undefined once they exceed the replay limit. */
  #sent: Buffer[] | undefined = [];
  #sentBytes = 0;
  /** Resumes the loop that sends request frames (`#pump`) when the stream drains or closes. */
  #resume: (() => void) | undefined;

  constructor(connections: GrpcConnections, request: GrpcStreamRequest) {
    super();
    this.#connections = connections;
    this.#request = request;
  }

  override get operation(): string {
    return this.#request.path.slice(1);
  }

  override send(target: Target): Sending {
    if (this.#sent === undefined) {
      const text = 'The stream was refused, and has sent too much to be repeated at another instance.';
      throw new HoldfastError('unavailable', text, { retryable: false, mayHaveExecuted: false });
    }
    let hasResponded = false;
    const sink: CallSink = {
      message: (bytes) => {
        if (!hasResponded) {
          hasResponded = true;
          target.committed();
        }
        this.answers.push(bytes);
      },
      ended: (error) => {
        const failure = error && failureOf(target, error);
        target.settled(this.#outcome(failure, hasResponded));
      },
    };
    const { path, headers } = this.#request;
    const connection = this.#connections.to(target.instance);
    const attempt = connection.call(path, headers(target), sink);
    this.#attempt = attempt;
    connection.whenConnected(() => {
      if (attempt !== this.#attempt) return;
      this.#pump(attempt).catch((error) => this.#unreadable(attempt, target, error));
    });
    return { abort: () => attempt.cancel() };
  }

  override deliver(): void {
    this.#end(this.#error);
  }

  override fail(error: HoldfastError): void {
    this.#end(error);
  }

  /** Returns the attempt's outcome. A first message counts as a response, however the stream ended. */
  #outcome(error: HoldfastError | undefined, hasResponded: boolean): Outcome {
    if (error === undefined) return { type: 'answered', verdict: 'ok', status: 0 };
    if (!error.answered && !hasResponded) return { type: 'failed', error };
    this.#error = error;
    const verdict = error.answered ? verdictOf(error) : 'failed';
    return { type: 'answered', verdict, status: error.grpcStatus };
  }

  #end(error: HoldfastError | undefined): void {
    this.answers.end(error);
    this.#resume?.();
  }

  /** The caller's message iterator threw. The call fails with that error, and the instance is not blamed. */
  #unreadable(attempt: ClientCall, target: Target, cause: unknown): void {
    attempt.cancel();
    const text = 'The messages to send could not be read.';
    target.settled({ type: 'failed', error: new HoldfastError('cancelled', text, { cause }) });
  }

  /**
   * Resends the frames of earlier attempts, then sends new frames. All attempts share one pending read of the
   * next frame, so a retry does not lose it.
   */
  async #pump(attempt: ClientCall): Promise<void> {
    attempt.onDrain(() => this.#resume?.());
    const isOver = (): boolean => this.answers.ended || attempt !== this.#attempt;
    this.#frames ??= this.#request.frames[Symbol.asyncIterator]();
    for (const frame of this.#sent ?? []) attempt.write(frame);
    while (!isOver()) {
      this.#next ??= this.#frames.next();
      const { done, value: frame } = await this.#next;
      if (isOver()) break;
      if (done) return attempt.end();
      this.#next = undefined;
      this.#sentBytes += frame.length;
      if (this.#sentBytes > limits.streamReplayBytesMax) this.#sent = undefined;
      this.#sent?.push(frame);
      if (attempt.write(frame)) continue;
      await new Promise<void>((resolve) => {
        this.#resume = resolve;
      });
    }
    if (this.answers.ended) await this.#frames.return?.();
  }
}
