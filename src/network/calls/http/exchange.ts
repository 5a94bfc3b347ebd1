import type { Dispatcher } from 'undici';
import type { HoldfastError } from '../../../foundation/std/index.ts';
import { Exchange, type Target } from '../driver/exchange.ts';
import { HttpAttempt, type HttpAttemptRequest } from './attempt.ts';
import { responseTooLargeError } from './content-coding.ts';
import type { ConnectionPools } from './pools.ts';
import { CallResponse, type ResponseHeaders } from './response.ts';
import { attemptOutcomeOfResponse } from './verdict.ts';

export interface OutgoingRequest {
  readonly method: Dispatcher.HttpMethod;
  readonly path: string;
  readonly body: string | Uint8Array | undefined;
  /** The request is idempotent, and is not made while serving a request that is itself a retry. */
  readonly isRepeatable: boolean;
  /** Limits the response body where it is buffered or decompressed. */
  readonly responseBytesMax: number;
  /** Returns the headers of one attempt, as an object or as a flat list of names and values. */
  headers(target: Target): Record<string, string> | string[];
}

/** A call over HTTP/1.1 that uses undici's low-level `dispatch`, to avoid the cost of its stream APIs. */
export class HttpExchange extends Exchange<BufferedHttpAttempt> {
  readonly #pools: ConnectionPools;
  readonly request: OutgoingRequest;
  readonly resolve: (response: CallResponse) => void;
  readonly #reject: (error: HoldfastError) => void;

  constructor(
    pools: ConnectionPools,
    request: OutgoingRequest,
    resolve: (response: CallResponse) => void,
    reject: (error: HoldfastError) => void,
  ) {
    super();
    this.#pools = pools;
    this.request = request;
    this.resolve = resolve;
    this.#reject = reject;
  }

  override get operation(): string {
    return this.request.method;
  }

  override get path(): string {
    return this.request.path;
  }

  override send(target: Target): BufferedHttpAttempt {
    const attempt = new BufferedHttpAttempt(this.#pools, target, this.request);
    attempt.begin();
    return attempt;
  }

  override deliver(attempt: BufferedHttpAttempt): void {
    this.resolve(
      new CallResponse(attempt.status, attempt.headers, attempt.body(), this.request.responseBytesMax),
    );
  }

  override fail(error: HoldfastError): void {
    this.#reject(error);
  }
}

/** An attempt that buffers the whole response. */
export class BufferedHttpAttempt extends HttpAttempt {
  status = 0;
  headers: ResponseHeaders = {};
  #chunks: Buffer[] | undefined;
  #only: Buffer | undefined;
  protected bytes = 0;
  protected readonly bytesMax: number;

  constructor(pools: ConnectionPools, target: Target, request: OutgoingRequest) {
    const { method, path, body, isRepeatable } = request;
    const message: HttpAttemptRequest = {
      method,
      path,
      body: body ?? null,
      headers: request.headers(target),
      isRepeatable,
    };
    super(pools, target, message);
    this.bytesMax = request.responseBytesMax;
  }

  body(): Buffer {
    if (this.#chunks !== undefined) return Buffer.concat(this.#chunks, this.bytes);
    return this.#only ?? Buffer.alloc(0);
  }

  override onResponseStart(
    _: Dispatcher.DispatchController,
    status: number,
    headers: ResponseHeaders,
  ): void {
    if (status < 200 || this.discardsResponse(status, headers)) return;
    this.status = status;
    this.headers = headers;
  }

  override onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.bytes += chunk.length;
    if (this.bytes > this.bytesMax) {
      const error = responseTooLargeError(`The response of ${this.target.instance.id}`, this.bytesMax);
      this.settle({ type: 'failed', error });
      controller.abort(new Error('aborted'));
      return;
    }
    if (this.#only === undefined) this.#only = chunk;
    else if (this.#chunks === undefined) this.#chunks = [this.#only, chunk];
    else this.#chunks.push(chunk);
  }

  override onResponseEnd(): void {
    this.settle(attemptOutcomeOfResponse(this.status, this.headers));
  }
}
