/** Bounds of gRPC connections, both sides. */
export const limits = {
  /** One message, before and after decompression; gRPC's own default. */
  messageBytesMax: 4 * 1024 * 1024,
  /** A smaller message is sent uncompressed. */
  compressedBytesMin: 1024,
  /**
   * The maximum compressed bytes that a stream decodes in one turn of the event loop. They can expand a
   * thousandfold.
   */
  compressedBytesPerTurn: 16 * 1024,
  /**
   * Bytes of incomplete messages that one server buffers across all calls. A call that exceeds it is refused.
   */
  heldBytesMax: 64 * 1024 * 1024,
  /** Calls in flight on one connection. */
  streamsPerConnectionMax: 1_000,
  /**
   * The burst and the per-second rate of cancellations on one connection before they count as an attack
   * (CVE-2023-44487). It equals the number of calls that a service handles at once, because all those calls
   * may time out together.
   */
  streamResetBurst: 4_096,
  streamResetsPerS: 4_096,
  /**
   * The memory that Node may use for one connection, in MB. Beyond it streams are reset. 1,000 calls of 1 MB
   * fit.
   */
  sessionMemoryMb: 1_024,
  /**
   * The size limit for all headers of one request. It leaves room for a large bearer token and the identity
   * token.
   */
  headerBytesMax: 64 * 1024,
  headerPairsMax: 100,
  /** The HTTP/2 flow-control windows of one connection and of one stream. */
  connectionWindowBytes: 4 * 1024 * 1024,
  streamWindowBytes: 512 * 1024,
  /** `grpc-message` on the wire, after percent-encoding. */
  statusMessageLengthMax: 2_000,
  /** The timeout from a call's headers to the end of its request message, if it has exactly one. */
  requestTimeoutMs: 60_000,
  /** How long the rest of a request is read after its response has been sent. */
  lingerMs: 1_000,
  /** The timeout for establishing a connection. */
  connectTimeoutMs: 1_000,
  /** The timeout for a silent peer to acknowledge a PING. After it the connection counts as dead. */
  pingTimeoutMs: 500,
} as const;
