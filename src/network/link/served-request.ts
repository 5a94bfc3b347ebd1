import type { Reply } from './link.ts';

/** The session on which a request has arrived. */
export interface ServedRequestSession {
  respond(request: ServedLinkRequest, response: Uint8Array | string): void;
  /** Has the request abandoned when it is cancelled or the session ends, which may be at once. */
  watch(request: ServedLinkRequest): void;
}

/** A request from the peer that awaits its response. */
export class ServedLinkRequest implements Reply {
  readonly id: number;
  readonly payloadBytes: number;
  /** Undefined once the request has its response. */
  #session: ServedRequestSession | undefined;
  #onAbandoned: (() => void) | undefined;

  constructor(session: ServedRequestSession, id: number, payloadBytes: number) {
    this.#session = session;
    this.id = id;
    this.payloadBytes = payloadBytes;
  }

  answer(payload: Uint8Array): void {
    this.#finish(payload);
  }

  refuse(reason: string): void {
    this.#finish(reason);
  }

  onAbandoned(listener: () => void): void {
    if (this.#session === undefined) return;
    this.#onAbandoned = listener;
    this.#session.watch(this);
  }

  abandon(): void {
    const listener = this.#onAbandoned;
    this.#onAbandoned = undefined;
    listener?.();
  }

  #finish(response: Uint8Array | string): void {
    const session = this.#session;
    this.#session = undefined;
    // V8 may keep this request reachable from a map's old hash table, and the listener holds the whole call.
    this.#onAbandoned = undefined;
    session?.respond(this, response);
  }
}
