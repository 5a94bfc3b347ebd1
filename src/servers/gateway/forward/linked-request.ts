import { authorityOf } from '../../../foundation/std/index.ts';
import type { Calls, Instance } from '../../../network/calls/index.ts';
import {
  HttpResponseHeadReader,
  limits as http1Limits,
  httpHeadIncomplete,
} from '../../../network/http1/index.ts';
import type { LinkStream, StreamHandlers } from '../../../network/link/index.ts';
import { HttpBodyEndDetector } from './body-end.ts';
import {
  MalformedResponseError,
  type ResponseListener,
  type UpstreamResponseSource,
} from './connection.ts';
import { gatewayHeaderNameTable } from './headers.ts';

/**
 * All multiplexed requests share one response parser, because a response head arrives whole and is consumed
 * within one call.
 */
const reader = new HttpResponseHeadReader(gatewayHeaderNameTable, http1Limits);

export interface MultiplexedResponseListener extends ResponseListener {
  /** Called if the instance has not executed the request and asks for it to be sent over HTTP instead. */
  refused(): void;
}

/**
 * One request on a stream of the multiplexed link to an instance. Invariant: the last callback to the
 * listener is `ended`, `broken` or `refused`.
 */
export class MultiplexedRequest implements UpstreamResponseSource, StreamHandlers {
  readonly reader: HttpResponseHeadReader = reader;
  readonly bodyEnd: HttpBodyEndDetector = new HttpBodyEndDetector();
  readonly authority: string;
  /** Backpressure works by not granting the stream further flow-control credit. */
  readonly socket: UpstreamResponseSource['socket'] = this;
  /**
   * This is always 0 so that a failed request is not resent: unlike a pooled connection, a link is never
   * closed for being idle.
   */
  readonly served = 0;
  hasResponseBegun = false;
  readonly #instance: Instance;
  #user: MultiplexedResponseListener | undefined;
  #stream: LinkStream | undefined;
  #isPaused = false;
  #unconsumedBytes = 0;

  constructor(instance: Instance, user: MultiplexedResponseListener) {
    this.authority = authorityOf(instance);
    this.#instance = instance;
    this.#user = user;
  }

  /** Returns false if the link cannot take the request now. */
  send({ forward }: Calls, request: Uint8Array): boolean {
    this.#stream = forward?.(this.#instance, request, this);
    return this.#stream !== undefined;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#stream?.consumed(this.#unconsumedBytes);
    this.#unconsumedBytes = 0;
  }

  destroy(): void {
    this.#user = undefined;
    this.#stream?.reset('The response is no longer wanted.');
  }

  data({ buffer, byteOffset, byteLength }: Uint8Array): void {
    const user = this.#user;
    if (user === undefined) return;
    const bytes = Buffer.from(buffer, byteOffset, byteLength);
    this.#unconsumedBytes += byteLength;
    const from = this.hasResponseBegun ? 0 : this.#readHead(bytes, user.method);
    if (from < 0) {
      this.destroy();
      user.broken(this, new MalformedResponseError(reader.problem?.message ?? 'Its head is incomplete.'));
      return;
    }
    const end = this.bodyEnd.take(bytes, from);
    const to = end === httpHeadIncomplete ? byteLength : end;
    if (from > 0) user.responded(this, bytes, from, to);
    else user.body(this, bytes.subarray(0, to));
    if (end !== httpHeadIncomplete) this.#detach()?.ended(this);
    else if (!this.#isPaused) this.resume();
  }

  ended(): void {
    if (!this.hasResponseBegun) this.#detach()?.refused();
  }

  closed(reason = 'It ended the response early.'): void {
    this.#detach()?.broken(this, new Error(reason));
  }

  /** Returns the offset of the body, or a negative number. */
  #readHead(bytes: Buffer, method: string): number {
    this.hasResponseBegun = true;
    reader.reset();
    const end = reader.take(bytes, 0, method);
    if (end < 0 || reader.bodyLength < 0) return httpHeadIncomplete;
    this.bodyEnd.begin(reader.bodyLength);
    return end;
  }

  #detach(): MultiplexedResponseListener | undefined {
    const user = this.#user;
    this.#user = undefined;
    return user;
  }
}
