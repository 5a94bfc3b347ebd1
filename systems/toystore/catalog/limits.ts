/** Bounds and defaults of the catalog. */
export const limits = {
  /** The default port. */
  port: 8101,
  /** At this interval, a toy with this many or fewer left is restocked to `fullStock`. */
  fewLeft: 10,
  fullStock: 100,
  restockMs: 10_000,
  restockMsMin: 10,
  restockMsMax: 86_400_000,

  /** Maximum length of a text request id. */
  requestIdCharactersMax: 100,
  /**
   * Verdicts kept for numbered requests, and as many for text ids. This is far more than the order service
   * can have in flight before it settles them. A request whose verdict was evicted takes stock again if it is
   * retried.
   */
  verdictsMax: 200_000,

  /** Maximum number of products in the product file. */
  productsMax: 10_000,
  nameCharactersMax: 200,
  /** Maximum number of lines above the header. */
  titleLinesMax: 20,

  /** A request whose entry is not durable by then times out. It may still take effect. */
  diskWaitMs: 2_000,
  /** Retry-After when a disk write fails. */
  retryAfterS: 1,
  segmentBytes: 4 * 1024 * 1024,
  /** The journal is compacted once it reaches this size and twice that of the last snapshot. */
  journalBytesMin: 4 * 1024 * 1024,
  /** Delay before a failed snapshot is retried. */
  snapshotRetryMs: 30_000,
  /** The number of reservation outcomes in one chunk of a snapshot. */
  partVerdicts: 1_000,
} as const;
