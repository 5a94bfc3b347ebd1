/** Defaults and bounds of links. */
export const limits = {
  /** The longest interval between sends. An idle link sends heartbeats. */
  heartbeatMs: 250,
  /** A peer not heard for so long is silent: two heartbeats were missed. */
  silenceMs: 750,
  /** A peer not heard for so long is gone: its connection is dropped. */
  deadMs: 2_000,
  /** A timeout that fires late because this process was paused first reads pending input for this long. */
  graceMs: 50,

  /** The timeout for establishing a connection. */
  connectMs: 1_000,
  /** The timeout of the handshake, from connecting or accepting. */
  handshakeMs: 2_000,
  /** Before the next dial, at random up to a ceiling that starts at the first and doubles to the second. */
  backoffMinMs: 50,
  backoffMaxMs: 500,
  /** Instead of that, after a refusal that dialling again soon will not change: another key, for one. */
  refusedRetryMs: 2_000,
  /** The same after a peer has closed a link that had not stood, doubled each time up to this. */
  closedRetryMaxMs: 8_000,
  /** A link that stays up for this long resets the backoff. */
  stoodMs: 1_000,
  /** What is queued, or a refusal, may take so long to leave before a connection is dropped. */
  closeMs: 1_000,

  /** Accepted connections still in their handshake, including refused ones that are closing. */
  handshakesMax: 64,
  /** One frame of a handshake. Each side sends three at most. */
  handshakeFrameBytesMax: 2_048,
  addressBytesMax: 255,
  sessionBytesMax: 64,
  /** Application data in a hello. */
  helloBytesMax: 1_024,
  /** A reason sent to the peer. */
  reasonBytesMax: 200,

  linksMax: 1_000,
  /** One message, request, response, or write to a stream. */
  payloadBytesMax: 4 * 1024 * 1024,
  /** What waits to be sent. Beyond this no message or request is taken, and streams wait. */
  queueBytesMax: 4 * 1024 * 1024,
  /** Responses and control frames may exceed that. A peer that leaves this much unread is disconnected. */
  queueBytesHardMax: 64 * 1024 * 1024,
  /** So many requests and responses are written before the turn ends, so that the peer works meanwhile. */
  flushFramesMax: Number.POSITIVE_INFINITY,
  /** Requests in flight, in each direction. */
  requestsMax: 1_024,
  requestsServedMax: 1_024,
  /** Bytes held for a peer's pending requests. Beyond this, reading from that peer pauses. */
  requestsServedBytesMax: 16 * 1024 * 1024,
  /** Open streams, opened by this side and by the peer. */
  streamsMax: 256,
  streamsServedMax: 256,
  /** What a stream's writer may send before its reader has consumed any. */
  streamWindowBytes: 256 * 1024,
  /** One piece of a stream: a message waits behind no more than this of each stream. */
  streamFrameBytesMax: 64 * 1024,
  /** Bytes of all streams together in one flush. */
  streamFlushBytesMax: 256 * 1024,
  /** What an injected fault holds back before nothing more is read. */
  heldBytesMax: 1024 * 1024,
} as const;

export type LinkLimits = { readonly [Name in keyof typeof limits]: number };
