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

/** For each link, the calls in flight whose handlers want to know if it goes down. */
const watchedCalls = new WeakMap<Link, Set<ServedLinkCall>>();

export function abandonWatchedCalls(link: Link): void {
  for (const call of watchedCalls.get(link) ?? []) call.abandon();
}

/** One call on a link, from its admission to its end. Invariant: it ends exactly once. */
export class ServedLinkCall {
  readonly #parts: ServedLinkCallParts;
  /** The connection on which the call arrived. A link outlives its connections. */
  readonly #peer: Link['peer'];
  #timer: Timer | undefined;
  #handled: Promise<void> | undefined;
  #listeners: (() => void)[] | undefined;
  #hasEnded = false;

  constructor(parts: ServedLinkCallParts) {
    this.#parts = parts;
    this.#peer = parts.link.peer;
  }

  /** Responds 504 unless the call has ended by then. */
  endAfter(clock: Clock, delayMs: number): void {
    this.#timer = clock.setTimer(delayMs, () => this.#respond({ status: 504 }));
  }

  serve(endpoint: Endpoint, request: EndpointRequest): void {
    this.#handled = this.#parts.served.serve(endpoint, request, (response) => this.#respond(response));
  }

  onLinkDown(listener: () => void): void {
    const { link } = this.#parts;
    if (link.peer !== this.#peer) {
      listener();
      return;
    }
    if (this.#hasEnded) return;

    this.#listeners = [...(this.#listeners ?? []), listener];
    watchedCalls.set(link, (watchedCalls.get(link) ?? new Set<ServedLinkCall>()).add(this));
  }

  /** Ends the call without a response, because its link has gone down. */
  abandon(): void {
    this.#end();
    this.#parts.served.abandon(this.#handled);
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
    if (this.#listeners !== undefined) watchedCalls.get(this.#parts.link)?.delete(this);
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
