import type { Clock, Timer } from '../../../foundation/host/index.ts';
import {
  encodeLinkResponse,
  linkResponseTooLargeStatus,
  rpcLinkLimits,
} from '../../../network/calls/serving/index.ts';
import type { Link, Reply } from '../../../network/link/index.ts';
import type { Endpoint, EndpointRequest, EndpointResponse } from '../requests/endpoints.ts';
import type { ServedRequest } from '../requests/served-request.ts';
import type { LinkDrainBarrier } from './link-delivery.ts';

interface ServedLinkCallParts {
  readonly link: Link;
  readonly reply: Reply;
  readonly served: ServedRequest;
  /** The flag with which the request was admitted. */
  readonly state: { headersSent: boolean };
  readonly delivery: LinkDrainBarrier;
}

const cancelledStatus = 499;

/** One call on a link, from its admission to its end. Invariant: it ends exactly once. */
export class ServedLinkCall {
  readonly #parts: ServedLinkCallParts;
  #timer: Timer | undefined;
  #handled: Promise<void> | undefined;
  #listeners: (() => void)[] | undefined;
  #hasEnded = false;
  #isAbandoned = false;

  constructor(parts: ServedLinkCallParts) {
    this.#parts = parts;
  }

  /** Responds 504 unless the call has ended by then. */
  endAfter(clock: Clock, delayMs: number): void {
    this.#timer = clock.setTimer(delayMs, () => this.#respond({ status: 504 }));
  }

  serve(endpoint: Endpoint, request: EndpointRequest): void {
    this.#handled = this.#parts.served.serve(endpoint, request, (response) => this.#respond(response));
  }

  /** From now on, the call ends if its caller cancels it or its link goes down. */
  watch(): void {
    if (this.#listeners !== undefined) return;
    this.#listeners = [];
    this.#parts.reply.onAbandoned?.(() => this.#abandon());
  }

  onAbandoned(listener: () => void): void {
    this.watch();
    if (this.#isAbandoned) listener();
    else this.#listeners?.push(listener);
  }

  #abandon(): void {
    const { reply, served } = this.#parts;
    this.#isAbandoned = true;
    this.#end();

    // No handler's response follows, so this one frees the request at the caller.
    reply.answer(encodeLinkResponse(cancelledStatus, ''));
    served.abandon(this.#handled);
    for (const listener of this.#listeners ?? []) listener();
  }

  #respond(response: EndpointResponse): void {
    if (this.#hasEnded) return;
    const { link, reply, served, state, delivery } = this.#parts;
    const bytes = encoded(response);
    state.headersSent = true;
    this.#end();

    reply.answer(bytes);
    delivery.responded(link);
    served.end(response.status);
  }

  #end(): void {
    this.#hasEnded = true;
    this.#timer?.cancel();
  }
}

function encoded({ status, headers = {}, body }: EndpointResponse): Buffer {
  // The link protocol has compact encodings for a response without headers, and for one with only
  // Retry-After.
  const { 'retry-after': retryAfter, ...others } = headers;
  const isShort = Object.keys(others).length === 0 && /^\d*$/.test(String(retryAfter ?? ''));
  const head = isShort ? (retryAfter === undefined ? undefined : Number(retryAfter)) : headers;

  const bytes = encodeLinkResponse(status, JSON.stringify(body) ?? '', head);
  return bytes.length <= rpcLinkLimits.payloadBytesMax
    ? bytes
    : encodeLinkResponse(linkResponseTooLargeStatus, '');
}
