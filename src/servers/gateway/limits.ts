/** The gateway's connection limits. Per-request limits are in the gateway config. */
export const limits = {
  /**
   * A request body up to this size is buffered until the response arrives, so that it can be retried on
   * another instance.
   */
  repeatedBodyBytesMax: 64 * 1024,

  /**
   * A longer token is not forwarded by default, because together with the signed identity it would approach
   * the 16 KiB header limit of most servers.
   */
  forwardedTokenCharactersMax: 7 * 1024,
  /** Each kind of rejected token, and each service's shed requests, are logged at most once in this time. */
  rejectionLogMs: 10_000,
  keysTimeoutMs: 5_000,

  /** The interval at which all connections are checked. */
  checkEveryMs: 1_000,
  /** The timeout from the first byte of a request head to its end. */
  headSecondsMax: 10,
  /** A client that sends a body or reads a response more slowly than this, for this long, is cut off. */
  bytesPerSecondMin: 64,
  slowSecondsMax: 30,

  workersMax: 64,
  /** The timeout for collecting the other workers' metrics. */
  metricsTimeoutMs: 500,
  /** The delay before a failed worker is restarted. */
  workerRestartMs: 500,

  /** The number of revocations that are stored, which equals the number that a gateway keeps in memory. */
  revocationsKept: 65_536,
  /** How often a gateway reads the revocations that were sent only to its peers. */
  revocationPollMs: 1_000,
  revocationConnections: 2,
  /** How long a start waits for the stored revocations, before it serves the requests without a token. */
  revocationsAwaitedMs: 5_000,
  /** How long a response that begins after its token's revocation, or a WebSocket's closing, may take. */
  revokedResponseMs: 500,

  /**
   * The idle timeout of connections to an instance. It is shorter than a service's own keep-alive timeout.
   */
  upstreamIdleMs: 4_000,
  connectTimeoutMs: 500,
  /** The maximum number of interim (1xx) responses before the final response. */
  interimResponsesMax: 32,
  /** The maximum size of one read from an instance. A connection's buffer grows to this only if needed. */
  readBytes: 64 * 1024,
  /** A response that is complete when its head arrives is sent in one write, up to this size. */
  oneWriteBytesMax: 16 * 1024,
} as const;
