/** Defaults and bounds of links. */
export const limits = {
  /** The longest interval between sends. An idle link sends heartbeats. */
  heartbeatMs: 250,
  /** A peer counts as silent after this long without input, which is two missed heartbeats. */
  silenceMs: 750,
  /** A peer counts as dead after this long without input, and its connection is dropped. */
  deadMs: 2_000,
  /**
   * If a timeout fires late because this process was paused, the link reads pending input for this long
   * before it acts on the timeout.
   */
  graceMs: 50,

  /** The timeout for establishing a connection. */
  connectMs: 1_000,
  /** The timeout of the handshake, from connecting or accepting. */
  handshakeMs: 2_000,
  /** The dial backoff is random, below a ceiling that doubles from the minimum to the maximum. */
  backoffMinMs: 50,
  backoffMaxMs: 500,
  /** The backoff after a refusal that a quick retry will not change, such as a wrong key. */
  refusedRetryMs: 2_000,
  /**
   * The cap on the backoff when a peer repeatedly closes a link before it is stable. That backoff starts at
   * `refusedRetryMs` and doubles each time.
   */
  closedRetryMaxMs: 8_000,
  /** A link that stays up for this long resets the backoff. */
  stoodMs: 1_000,
  /** How long queued output or a refusal may take to be sent before the connection is dropped. */
  closeMs: 1_000,

  /** Accepted connections still in their handshake, including refused ones that are closing. */
  handshakesMax: 64,
  /** The size limit of one handshake frame. Each side sends at most three. */
  handshakeFrameBytesMax: 2_048,
  addressBytesMax: 255,
  sessionBytesMax: 64,
  /** The size limit of the application data in a hello frame. */
  helloBytesMax: 1_024,
  /** The size limit of a refusal or reset reason that is sent to the peer. */
  reasonBytesMax: 200,

  linksMax: 1_000,
  /** The size limit of one message, request, response, or write to a stream. */
  payloadBytesMax: 4 * 1024 * 1024,
  /** Bytes queued for sending. Beyond this, messages and requests are rejected and streams wait. */
  queueBytesMax: 4 * 1024 * 1024,
  /**
   * Responses and control frames may exceed `queueBytesMax`. A peer that leaves this much unread is
   * disconnected.
   */
  queueBytesHardMax: 64 * 1024 * 1024,
  /**
   * The queue is flushed early after this many requests and responses, so that the peer can start on them.
   */
  flushFramesMax: Number.POSITIVE_INFINITY,
  /** Requests in flight, in each direction. */
  requestsMax: 1_024,
  requestsServedMax: 1_024,
  /** Bytes held for a peer's pending requests. Beyond this, reading from that peer pauses. */
  requestsServedBytesMax: 16 * 1024 * 1024,
  /** Open streams, opened by this side and by the peer. */
  streamsMax: 256,
  streamsServedMax: 256,
  /**
   * The flow-control window: the bytes that a stream's writer may send before its reader has consumed any.
   */
  streamWindowBytes: 256 * 1024,
  /** The size of one stream frame. A message waits behind at most this much of each stream. */
  streamFrameBytesMax: 64 * 1024,
  /** The maximum bytes that all streams together send in one flush. */
  streamFlushBytesMax: 256 * 1024,
  /** The maximum bytes of input that an injected network fault may hold back before reading pauses. */
  heldBytesMax: 1024 * 1024,
} as const;

export type LinkLimits = { readonly [Name in keyof typeof limits]: number };
