/** Bounds and defaults of the catalog. */
export const limits = {
  /** Where it listens. */
  port: 8101,
  /** A toy of which so many are left, or fewer, is stocked up to `fullStock`, this often. */
  fewLeft: 10,
  fullStock: 100,
  restockMs: 10_000,
  restockMsMin: 10,
  restockMsMax: 86_400_000,

  /** Of a request's id, when it is a text. */
  requestIdCharactersMax: 100,
  /**
   * Verdicts kept of requests with a number, and as many of those with a text: far more than the order
   * service can have under way before it settles them. Of a request that is forgotten for want of room the
   * catalog knows nothing: asked for again, it takes stock again.
   */
  verdictsMax: 200_000,

  /** Of the file with the toys. */
  productsMax: 10_000,
  nameCharactersMax: 200,
  /** Lines that may stand above the header. */
  titleLinesMax: 20,

  /** A request whose entry is not on the disk by then is told so; it may still take effect. */
  diskWaitMs: 2_000,
  /** What Retry-After says when the disk does not take what it should. */
  retryAfterS: 1,
  segmentBytes: 4 * 1024 * 1024,
  /** So much is in the journal at least before a snapshot takes its place, or twice the last snapshot. */
  journalBytesMin: 4 * 1024 * 1024,
  /** After a snapshot that failed. */
  snapshotRetryMs: 30_000,
  /** Of one part of a snapshot. */
  partVerdicts: 1_000,
} as const;
