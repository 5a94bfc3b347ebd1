import type { Dispatcher } from 'undici';
import type { Clock, Timer } from '../../../foundation/host/index.ts';
import { HoldfastError, must } from '../../../foundation/std/index.ts';
import { Exchange, type Target } from '../driver/exchange.ts';
import { limits } from '../limits.ts';
import { HttpAttempt, type HttpAttemptRequest } from './attempt.ts';
import type { ConnectionPools } from './pools.ts';
import type { PausableBodySource, RawHeaders, ResponseHead, ResponseRelay } from './relay.ts';
import type { RequestBody } from './request-body.ts';
import type { ResponseHeaders } from './response.ts';
import { attemptOutcomeOfResponse, healthVerdictOfHttpStatus } from './verdict.ts';

export interface StreamedResponseHttpRequest {
  readonly service: string;
  readonly body: RequestBody;
  readonly deadlineMs: number;
  readonly method: string;
  readonly path: string;
  /** What one attempt sends. */
  message(target: Target): HttpAttemptRequest;
}

/**
 * A call over HTTP/1.1 whose response is streamed to an undici handler. Once the headers of a successful
 * response arrive, the call is no longer retried. A failure response is held back until it is known whether a
 * retry follows. Invariant: at most one response is held back, and none once the call has ended.
 */
export class StreamedHttpExchange extends Exchange<StreamedHttpAttempt> {
  readonly #pools: ConnectionPools;
  readonly clock: Clock;
  readonly request: StreamedResponseHttpRequest;
  readonly #relay: ResponseRelay;
  #held: StreamedHttpAttempt | undefined;
  /** The attempt whose response is streamed to the caller. */
  #passing: StreamedHttpAttempt | undefined;
  #deadline: Timer | undefined;

  constructor(
    pools: ConnectionPools,
    clock: Clock,
    request: StreamedResponseHttpRequest,
    relay: ResponseRelay,
  ) {
    super();
    this.#pools = pools;
    this.clock = clock;
    this.request = request;
    this.#relay = relay;
  }

  override get operation(): string {
    return this.request.method;
  }

  override get path(): string {
    return this.request.path;
  }

  override send(target: Target): StreamedHttpAttempt {
    const message = this.request.message(target);
    const attempt = new StreamedHttpAttempt(this, this.#pools, target, message);
    attempt.begin();
    return attempt;
  }

  override deliver(attempt: StreamedHttpAttempt): void {
    if (attempt !== this.#held) {
      this.#relay.end(attempt.trailers, attempt.rawTrailers);
      return;
    }
    this.#held = undefined;
    if (this.#relay.isOver) {
      attempt.discard();
      return;
    }
    // The call counts as ended once the headers have arrived, so this timer applies the remaining deadline to
    // the body.
    const { deadlineMs, service } = this.request;
    this.#deadline = this.clock.setTimer(Math.max(0, deadlineMs - this.clock.nowMs()), () => {
      const text = `${service} did not end its response in time.`;
      this.#relay.fail(new HoldfastError('deadline_exceeded', text));
    });
    this.#passing = attempt;
    attempt.release(this.#relay);
  }

  override fail(error: HoldfastError): void {
    this.#relay.fail(error);
    this.over();
  }

  /** Discards whatever is still in flight once the caller's handler has ended. */
  over(): void {
    this.#deadline?.cancel();
    this.#held?.discard();
    this.#held = undefined;
    if (this.#passing?.hasEnded === false) this.#passing.abort();
  }

  /** Called by an attempt when a successful response begins. */
  pass(attempt: StreamedHttpAttempt): ResponseRelay {
    this.#passing = attempt;
    return this.#relay;
  }

  /** Called by an attempt when a failure response begins. */
  hold(attempt: StreamedHttpAttempt): void {
    this.#held?.discard();
    this.#held = attempt;
  }
}

/** One streamed attempt. Its response is forwarded, held back or discarded. */
export class StreamedHttpAttempt extends HttpAttempt implements PausableBodySource {
  trailers: ResponseHeaders = {};
  rawTrailers: RawHeaders = null;
  hasEnded = false;
  readonly #exchange: StreamedHttpExchange;
  #heardAtMs = 0;
  #head: ResponseHead | undefined;
  #relay: ResponseRelay | undefined;
  /**
   * The chunks of a buffered failure response that arrived before its connection was paused, and its error.
   */
  #chunks: Buffer[] = [];
  #error: HoldfastError | undefined;

  constructor(
    exchange: StreamedHttpExchange,
    pools: ConnectionPools,
    target: Target,
    message: HttpAttemptRequest,
  ) {
    super(pools, target, message);
    this.#exchange = exchange;
  }

  /** No data has arrived for a while although the reader is waiting for it. */
  get isStalled(): boolean {
    if (this.#relay === undefined || this.#relay.paused || this.hasEnded) return false;
    return this.#exchange.clock.nowMs() - this.#heardAtMs >= limits.attemptTimeoutMinMs;
  }

  override onResponseStart(
    controller: Dispatcher.DispatchController,
    status: number,
    headers: ResponseHeaders,
    statusText?: string,
  ): void {
    if (status < 200 || this.isSettled || this.discardsResponse(status, headers)) return;
    this.#heardAtMs = this.#exchange.clock.nowMs();
    this.#head = { status, headers, statusText, raw: controller.rawHeaders ?? null };
    if (healthVerdictOfHttpStatus(status) === 'ok') {
      this.target.committed();
      this.#relay = this.#exchange.pass(this);
      this.#relay.head(this, this.#head);
      return;
    }
    controller.pause();
    this.#exchange.hold(this);
    this.settle(attemptOutcomeOfResponse(status, headers));
  }

  override onResponseData(_: Dispatcher.DispatchController, chunk: Buffer): void {
    if (this.isAborted) return;
    this.#heardAtMs = this.#exchange.clock.nowMs();
    if (this.#relay === undefined) this.#chunks.push(chunk);
    else this.#relay.data(chunk);
  }

  override onResponseEnd(controller: Dispatcher.DispatchController, trailers: ResponseHeaders): void {
    this.hasEnded = true;
    this.trailers = trailers;
    this.rawTrailers = controller.rawTrailers ?? null;
    if (this.isSettled) this.#relay?.end(trailers, this.rawTrailers);
    else this.settle({ type: 'answered', verdict: 'ok', status: this.#head?.status });
  }

  override onResponseError(controller: unknown, cause: Error): void {
    if (!this.isSettled || this.#head === undefined) {
      super.onResponseError(controller, cause);
      return;
    }
    this.hasEnded = true;
    this.#error = this.failureOf(cause);
    this.#relay?.fail(this.#error);
  }

  protected override failureOf(cause: Error): HoldfastError {
    return this.#exchange.request.body.failureFrom(cause) ?? super.failureOf(cause);
  }

  /** Delivers the buffered failure response to the caller. */
  release(relay: ResponseRelay): void {
    this.#relay = relay;
    relay.head(this, must(this.#head, 'head of a held answer'));
    for (const chunk of this.#chunks) relay.data(chunk);
    this.#chunks = [];
    if (this.hasEnded) {
      if (this.#error === undefined) relay.end(this.trailers, this.rawTrailers);
      else relay.fail(this.#error);
      return;
    }
    // Deferred, because undici's parser may be running for another connection.
    queueMicrotask(() => {
      if (!relay.paused) this.resume();
    });
  }

  /** Discards the buffered failure response. The connection is kept if the rest has already arrived. */
  discard(): void {
    this.#chunks = [];
    queueMicrotask(() => {
      this.isAborted = true;
      this.resume();
      if (!this.hasEnded) this.abort();
    });
  }

  pause(): void {
    this.controller?.pause();
  }

  resume(): void {
    this.#heardAtMs = this.#exchange.clock.nowMs();
    if (!this.hasEnded) this.controller?.resume();
  }
}
