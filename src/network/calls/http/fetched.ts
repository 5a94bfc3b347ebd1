import { Readable } from 'node:stream';
import type { Dispatcher } from 'undici';
import type { Clock, Timer } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Instance } from '../discovery.ts';
import { Exchange, type Target } from '../driver/exchange.ts';
import { limits } from '../limits.ts';
import { BufferedHttpAttempt, type OutgoingRequest } from './exchange.ts';
import type { ConnectionPools } from './pools.ts';
import type { ResponseHeaders } from './response.ts';
import { healthVerdictOfHttpStatus } from './verdict.ts';

/** One response as it came, before redirects and decompression. */
export interface RawFetchResponse {
  readonly instance: Instance;
  readonly status: number;
  readonly statusText: string;
  readonly headers: ResponseHeaders;
  /** A stream must be read to its end or destroyed. */
  readonly body: Buffer | Readable;
}

export interface FetchExchangeOptions {
  readonly pools: ConnectionPools;
  readonly clock: Clock;
  readonly request: OutgoingRequest;
  /** A streamed body that is being read and sends nothing for this long fails. */
  readonly silenceMs: number;
  resolve(response: RawFetchResponse): void;
  reject(error: HoldfastError): void;
}

/**
 * A call for `fetch`. A response is buffered where that is cheap, so that the call can be retried if the
 * response breaks off. A successful response is streamed instead if it is large, is slow and of unknown
 * length, or is an event stream.
 */
export class FetchExchange extends Exchange<FetchedAttempt> {
  readonly options: FetchExchangeOptions;
  /** The body that the caller is reading, once the response is streamed. */
  stream: Readable | undefined;

  constructor(options: FetchExchangeOptions) {
    super();
    this.options = options;
  }

  override get operation(): string {
    return this.options.request.method;
  }

  override get path(): string {
    return this.options.request.path;
  }

  override send(target: Target): FetchedAttempt {
    const attempt = new FetchedAttempt(this, target);
    attempt.begin();
    return attempt;
  }

  override deliver(attempt: FetchedAttempt): void {
    if (this.stream === undefined) this.options.resolve(attempt.response(attempt.body()));
    else this.stream.push(null);
  }

  override fail(error: HoldfastError): void {
    if (this.stream === undefined) this.options.reject(error);
    else this.stream.destroy(error);
  }
}

class FetchedAttempt extends BufferedHttpAttempt {
  readonly #exchange: FetchExchange;
  #statusText = '';
  #stream: Readable | undefined;
  #isEventStream = false;
  /**
   * While the body is buffered, this timer starts streaming. While it is streamed, this is the idle timeout.
   */
  #timer: Timer | undefined;

  constructor(exchange: FetchExchange, target: Target) {
    super(exchange.options.pools, target, exchange.options.request);
    this.#exchange = exchange;
  }

  response(body: Buffer | Readable): RawFetchResponse {
    const { status, headers } = this;
    return { instance: this.target.instance, status, statusText: this.#statusText, headers, body };
  }

  override onResponseStart(
    controller: Dispatcher.DispatchController,
    status: number,
    headers: ResponseHeaders,
    statusText = '',
  ): void {
    if (status < 200 || this.isSettled) return;
    super.onResponseStart(controller, status, headers);
    this.#statusText = statusText;
    if (this.isSettled || healthVerdictOfHttpStatus(status) !== 'ok') return;
    const length = headers['content-length'];
    this.#isEventStream = /^text\/event-stream/i.test(String(headers['content-type']));
    if (this.#isEventStream || Number(length) > this.bytesMax) this.#beginStream();
    else if (length === undefined) this.#setTimer(limits.fetchBufferMs, () => this.#beginStream());
  }

  override onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    if (this.isSettled) return;
    const isTooLarge = this.#stream === undefined && this.bytes + chunk.length > this.bytesMax;
    if (isTooLarge && healthVerdictOfHttpStatus(this.status) === 'ok') this.#beginStream();
    if (this.#stream === undefined) {
      super.onResponseData(controller, chunk);
    } else if (this.#stream.push(chunk)) {
      this.#awaitData();
    } else {
      this.#timer?.cancel();
      controller.pause();
    }
  }

  override abort(): void {
    this.#timer?.cancel();
    super.abort();
  }

  protected override settle(outcome: Parameters<Target['settled']>[0]): void {
    this.#timer?.cancel();
    super.settle(outcome);
  }

  #beginStream(): void {
    const stream = new Readable({
      read: () => {
        this.#awaitData();
        // Deferred, because undici's parser may be running.
        queueMicrotask(() => {
          if (!this.isSettled) this.controller?.resume();
        });
      },
      destroy: (error, done) => {
        // The caller stopped reading the body early, which does not count as a failure of the instance.
        this.#stop({ type: 'answered', verdict: 'ok', status: this.status });
        done(error);
      },
    });
    // The error reaches the reader through the stream's state; there may be no reader yet.
    stream.on('error', () => {});
    if (this.bytes > 0) stream.push(this.body());
    this.#stream = stream;
    this.#exchange.stream = stream;
    this.#awaitData();
    this.target.committed();
    this.#exchange.options.resolve(this.response(stream));
  }

  #awaitData(): void {
    if (this.isSettled) return;
    const { silenceMs } = this.#exchange.options;
    const waitMs = Math.ceil(
      this.#isEventStream ? Math.max(silenceMs, limits.eventStreamSilenceMs) : silenceMs,
    );
    this.#setTimer(waitMs, () => {
      const text = `${this.target.instance.id} sent no more of its response for ${waitMs} ms (timeoutMs).`;
      this.#stop({ type: 'failed', error: new HoldfastError('deadline_exceeded', text) });
    });
  }

  #stop(outcome: Parameters<Target['settled']>[0]): void {
    if (this.isSettled) return;
    this.settle(outcome);
    this.abort();
  }

  #setTimer(afterMs: number, act: () => void): void {
    this.#timer?.cancel();
    const { clock } = this.#exchange.options;
    // A second, short timer gives the event loop time to read data that arrived while this process was busy.
    // If there is such data, the timer is reset.
    this.#timer = clock.setTimer(afterMs, () => {
      this.#timer = clock.setTimer(limits.lateGraceMs, act);
    });
  }
}
