/** Bounds of connections. What is asked of requests the config says. */
export const limits = {
  /** A body up to this is kept until the answer is there, so that it can go to another instance. */
  repeatedBodyBytesMax: 64 * 1024,

  /** A longer token is not forwarded by default: with the signed identity it would near 16 KiB. */
  forwardedTokenCharactersMax: 7 * 1024,
  /** Each kind of rejected token is logged at most once in this time. */
  rejectionLogMs: 10_000,
  keysTimeoutMs: 5_000,

  /** Between two looks at all connections. */
  checkEveryMs: 1_000,
  /** From the first byte of a header to its end. */
  headSecondsMax: 10,
  /** Between two requests; longer than clients and load balancers keep a connection. */
  idleSecondsMax: 65,
  /** A body that comes, or an answer that is taken, more slowly than this for so long is cut off. */
  bytesPerSecondMin: 64,
  slowSecondsMax: 30,

  workersMax: 64,
  /** For the other workers to tell their metrics. */
  metricsToldMs: 500,
  /** A worker that has failed is started again after this. */
  workerRestartMs: 500,

  /** Connections to an instance that nobody uses are closed after this; a service keeps them longer. */
  upstreamIdleMs: 4_000,
  connectTimeoutMs: 500,
  /** Answers with a status 1xx before the one that counts. */
  interimAnswersMax: 32,
  /** Read at once from an instance; each connection has so much, as far as it ever needed it. */
  readBytes: 64 * 1024,
  /** An answer that is whole when its head comes goes out in one write up to this. */
  oneWriteBytesMax: 16 * 1024,
} as const;
