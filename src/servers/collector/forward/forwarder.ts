import type { Host, Timer } from '../../../foundation/host/index.ts';
import { describeError, doublingMs, parseRetryAfterMs } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import { limits } from '../limits.ts';
import type { UndecodedOtlpRequest } from '../otlp/decode.ts';
import { otlpContentTypes } from '../otlp/responses.ts';
import type { OtlpForwardingSettings } from '../settings.ts';

export interface TelemetryForwarderOptions extends OtlpForwardingSettings {
  readonly host: Pick<Host, 'clock' | 'random'>;
  readonly log: Logger;
}

/** Request counts since the process started. */
interface ForwardTally {
  sent: number;
  /**
   * Requests that were evicted from the queue by newer requests, because the backend was down or too slow.
   */
  dropped: number;
  /** Permanently rejected by the backend. */
  refused: number;
}

/**
 * Forwards requests unchanged to another OTLP backend. It never blocks ingestion: requests that the backend
 * does not accept wait in a bounded queue, and are retried as OTLP specifies.
 */
export class TelemetryForwarder {
  readonly tally: ForwardTally = { sent: 0, dropped: 0, refused: 0 };
  readonly #options: TelemetryForwarderOptions;
  readonly #waiting: UndecodedOtlpRequest[] = [];
  #waitingBytes = 0;
  readonly #inFlight = new Set<Promise<void>>();
  readonly #end = new AbortController();
  /** Failures since the last success. */
  #failures = 0;
  #pause: Timer | undefined;
  #onIdle: (() => void) | undefined;

  constructor(options: TelemetryForwarderOptions) {
    this.#options = options;
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  offer(request: UndecodedOtlpRequest): void {
    this.#waiting.push(request);
    this.#waitingBytes += request.body.length;
    this.#evict();
    this.#send();
  }

  /** Makes a last attempt to send the queued requests. */
  async close(): Promise<void> {
    this.#resume();
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#onIdle = resolve;
    const timer = this.#options.host.clock.setTimer(limits.forwardLastMs, resolve);
    if (this.#waiting.length + this.#inFlight.size > 0) await promise;
    timer.cancel();
    this.#end.abort();
    await Promise.all(this.#inFlight);
    this.#pause?.cancel();
    const left = this.#waiting.splice(0).length;
    this.tally.dropped += left;
    if (left > 0) this.#options.log.warn({ error: 'Telemetry was not forwarded before the end.', left });
  }

  #resume(): void {
    this.#pause?.cancel();
    this.#pause = undefined;
    this.#send();
  }

  /** Evicts the oldest requests, since new telemetry matters more. */
  #evict(): void {
    while (this.#waitingBytes > limits.forwardBytesMax) {
      const oldest = this.#waiting.shift();
      if (oldest === undefined) return;
      this.#waitingBytes -= oldest.body.length;
      this.tally.dropped += 1;
    }
  }

  #send(): void {
    while (this.#pause === undefined && this.#inFlight.size < limits.forwardAtOnce) {
      const next = this.#end.signal.aborted ? undefined : this.#waiting.shift();
      if (next === undefined) return;
      this.#waitingBytes -= next.body.length;
      const sending = this.#forward(next).then(() => {
        this.#inFlight.delete(sending);
        this.#send();
        if (this.#waiting.length + this.#inFlight.size === 0) this.#onIdle?.();
      });
      this.#inFlight.add(sending);
    }
  }

  async #forward(request: UndecodedOtlpRequest): Promise<void> {
    try {
      const response = await this.#post(request);
      if (response.ok) {
        this.tally.sent += 1;
        if (this.#failures > 0) this.#options.log.info('forwarding goes on');
        this.#failures = 0;
      } else if (retryable.includes(response.status)) {
        this.#retry(
          request,
          `it responds with ${response.status}`,
          parseRetryAfterMs(response.headers.get('retry-after')),
        );
      } else {
        this.tally.refused += 1;
        this.#options.log.warn({
          error: 'The backend refuses forwarded telemetry.',
          status: response.status,
        });
      }
    } catch (error) {
      this.#retry(request, describeError(error));
    }
  }

  async #post({ signal, isJson, isGzipped, body }: UndecodedOtlpRequest): Promise<Response> {
    const { endpoint, headers } = this.#options;
    const response = await fetch(`${endpoint.replace(/\/$/, '')}/v1/${signal}`, {
      method: 'POST',
      headers: {
        ...headers,
        'content-type': isJson ? otlpContentTypes.json : otlpContentTypes.protobuf,
        ...(isGzipped ? { 'content-encoding': 'gzip' } : {}),
      },
      body: new Uint8Array(body),
      signal: AbortSignal.any([AbortSignal.timeout(limits.forwardTimeoutMs), this.#end.signal]),
    });
    await response.body?.cancel();
    return response;
  }

  #retry(request: UndecodedOtlpRequest, why: string, requestedMs = 0): void {
    this.#waiting.unshift(request);
    this.#waitingBytes += request.body.length;
    this.#evict();
    this.#failures += 1;
    const { host, log, endpoint } = this.#options;
    if (this.#failures === 1) log.warn({ error: `Telemetry cannot be forwarded to ${endpoint}: ${why}.` });
    if (this.#pause !== undefined) return;
    const backoffMs = doublingMs(limits.forwardBackoffMs, this.#failures, limits.forwardBackoffMaxMs);
    const retryAfterMs = Math.min(limits.forwardBackoffMaxMs, requestedMs);
    this.#pause = host.clock.setTimer(Math.max(retryAfterMs, backoffMs * host.random.fraction()), () =>
      this.#resume(),
    );
  }
}

/** The statuses that OTLP/HTTP lists under "Retryable Response Codes". */
const retryable = [429, 502, 503, 504];
