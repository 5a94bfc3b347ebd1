import type { ConnectionHandlers } from '../../foundation/host/index.ts';
import type { PeerIdentity } from './core/handshake-events.ts';

/**
 * The connection to one other process of the cluster, across reconnects. Callbacks are never re-entrant. The
 * receiver may keep a delivered payload, but should copy a payload that it keeps for long, because it may
 * share memory with other payloads of the same socket read.
 */
export interface Link {
  /** The peer's `host:port`, which is also its identity. */
  readonly address: string;
  /** Undefined while the link is down. */
  readonly peer: Peer | undefined;
  /** @internal What `Links.accept` returned for the current connection, if the peer dialled it. */
  readonly handlers?: ConnectionHandlers | undefined;
  /** Whether nothing has been received from the peer for `silenceMs`. */
  readonly silent: boolean;
  /** Bytes accepted but not yet written to the connection. */
  readonly queuedBytes: number;
  /**
   * Sends a message. `kind` is an integer below 2^16. `payload` has at most `payloadBytesMax` bytes and must
   * not be modified afterwards. Returns true if the message was accepted: it then arrives once and in order,
   * unless the link goes down first. Returns false if the link is down or its queue is full; in the latter
   * case the listener's `drained` follows. `traceparent` (W3C Trace Context, 55 characters) is passed on
   * with it.
   */
  send(kind: number, payload: Uint8Array, traceparent?: string): boolean;
  /**
   * Sends a request. `done` is called once, asynchronously. `timeoutMs` may be infinite. Returns the
   * request's id on the current connection, or undefined if it was not sent.
   */
  request(
    kind: number,
    payload: Uint8Array,
    timeoutMs: number,
    done: (outcome: RequestOutcome) => void,
  ): number | undefined;
  /**
   * @internal Tells the peer that a request has been given up. Call it only before the request's `done`,
   * which is still called.
   */
  cancel?(requestId: number): void;
  /**
   * Opens a stream of bytes, both ways. Undefined while the link is down, has too many streams, or has a
   * queue over its bound.
   */
  openStream(kind: number, payload: Uint8Array, handlers: StreamHandlers): LinkStream | undefined;
  /** Sends what is queued now rather than at the end of this turn. */
  flush(): void;
  /**
   * Sends what is queued, then closes; the peer sees `closed`. The link is no longer dialled and accepts
   * nothing. A later `connect`, or a dial by the peer, creates a new link. Closing twice does nothing.
   */
  close(): void;
}

/** The identity of the peer while a link is up. */
export interface Peer extends Omit<PeerIdentity, 'streamWindowBytes'> {
  /** The connection's number, equal on both sides. A later connection has a higher one. */
  readonly number: number;
}

export interface DownReason {
  /**
   * `closed`: either side closed the link on purpose. `lost`: the connection broke, or the peer's process
   * ended. `dead`: nothing was received for `deadMs`. `replaced`: a newer connection to the same peer took
   * its place. `garbage`: the peer violated the protocol. `overflow`: the peer left too much data unread.
   */
  readonly kind: 'closed' | 'lost' | 'dead' | 'replaced' | 'garbage' | 'overflow';
  /** A human-readable description. */
  readonly message: string;
}

export type RequestOutcome =
  | { readonly kind: 'answered'; readonly payload: Uint8Array }
  /**
   * The peer refused the request: its handler refused it, it has no handler, or it has too many pending
   * requests.
   */
  | { readonly kind: 'refused'; readonly reason: string }
  /** The request was not sent, because too many requests are in flight or the queue is full. */
  | { readonly kind: 'busy' }
  /** No response arrived in time. The request may have been delivered. */
  | { readonly kind: 'timeout' }
  /** The link is or went down. If `mayHaveBeenDelivered` is false, the peer did not get the request. */
  | { readonly kind: 'down'; readonly mayHaveBeenDelivered: boolean };

/** Responds to a request. Only the first call counts, and only while the link is up. */
export interface Reply {
  /** At most `payloadBytesMax` bytes, which must not change any more. */
  answer(payload: Uint8Array): void;
  /** The reason is cut to `reasonBytesMax` bytes. */
  refuse(reason: string): void;
  /**
   * @internal Calls back once if the peer cancels the request, or the link goes down, before the response. A
   * cancellation is noticed only from this call on. A cancelled request still needs a response.
   */
  onAbandoned?(listener: () => void): void;
}

/**
 * A two-way byte stream. A slow reader blocks neither messages nor other streams. Write boundaries are not
 * preserved.
 */
export interface LinkStream {
  readonly link: Link;
  /**
   * Writes at most `payloadBytesMax` bytes, which must not be modified afterwards. Returns false if they were
   * not accepted: either the stream has ended, or the reader is behind and `writable` follows.
   */
  write(bytes: Uint8Array): boolean;
  /** Acknowledges this many received bytes, which lets the writer send as many more. */
  consumed(byteCount: number): void;
  /** Ends this side's direction. Accepted writes are still sent. */
  end(): void;
  /** Ends both directions at once; the peer's `closed` gets the reason, cut to `reasonBytesMax` bytes. */
  reset(reason: string): void;
}

export interface StreamHandlers {
  data(bytes: Uint8Array): void;
  /** Called after `write` has returned false, once writing may continue. */
  writable?(): void;
  /** Called when the peer has ended its direction. */
  ended?(): void;
  /** Called last, exactly once. There is no reason if both sides ended normally. */
  closed(reason?: string): void;
}

/** The callbacks for a process's links. They must not throw. */
export interface LinkListener {
  up(link: Link, peer: Peer): void;
  /** Called exactly once for each `up`, after the link's requests and streams have ended. */
  down(link: Link, reason: DownReason): void;
  silent?(link: Link): void;
  /** Called when data arrives again from a peer that had gone silent, on the same connection. */
  heard?(link: Link, silentMs: number): void;
  /**
   * This process was paused (stopped or swapped out) for this long, or up to `heartbeatMs` longer, so its
   * peers received nothing from it. Called before any input that arrived during the pause.
   */
  paused?(pausedMs: number): void;
  message(link: Link, kind: number, payload: Uint8Array, traceparent?: string): void;
  /**
   * Handles a request, which must get a response or a refusal. While a peer's pending requests exceed
   * `requestsServedBytesMax`, nothing is read from it, so a response must not depend on that peer. Without
   * this handler every request is refused.
   */
  request?(link: Link, kind: number, payload: Uint8Array, reply: Reply): void;
  /**
   * Handles a stream that the peer opens. Returning undefined refuses the stream. Without this handler every
   * stream is refused.
   */
  stream?(link: Link, kind: number, payload: Uint8Array, stream: LinkStream): StreamHandlers | undefined;
  /** Called after `send` has returned false, once the queue has capacity again. */
  drained?(link: Link): void;
}
