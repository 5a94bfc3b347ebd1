/** Limits and defaults of the catalog. */
export const limits = {
  /** The default port. */
  port: 8101,
  /** Every `restockMs`, each toy with `fewLeft` or fewer units in stock is restocked to `fullStock`. */
  fewLeft: 10,
  fullStock: 100,
  restockMs: 10_000,
  restockMsMin: 10,
  restockMsMax: 86_400_000,

  /** Maximum length of a text request id. */
  requestIdCharactersMax: 100,
  /**
   * The maximum number of reservation outcomes kept for numeric request ids, and separately for text ids.
   * This is far more than the order service can have in flight before it reports them as finished. A request
   * whose outcome was evicted reserves stock again if it is retried.
   */
  verdictsMax: 200_000,

  /** Maximum number of products in the product file. */
  productsMax: 10_000,
  nameCharactersMax: 200,
  /** The maximum number of lines above the header row of the product CSV file. */
  titleLinesMax: 20,

  /** A request whose ledger entry is not durable within this time times out. It may still take effect. */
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

  /** The message record has the stock of this many products. */
  notedProductsMax: 50,
} as const;
