/** Limits and defaults of the order replicas. */
export const limits = {
  /** The timeout of a request without a deadline of its own. */
  timeoutMs: 10_000,
  /**
   * An order is abandoned this long before its caller's deadline, so that the caller receives the failure in
   * time. This margin is capped at the given fraction of the timeout.
   */
  failureLeadMs: 2_000,
  failureLeadShare: 0.5,
  /**
   * A purchase in the replicated log that no client waits for is abandoned after this time, which exceeds a
   * caller's timeout.
   */
  orphanMs: 12_000,
  /** The purchase coordinator's tick period while it has work. */
  tickMs: 50,

  /** Purchases in flight, including those whose stock the catalog still has to release. */
  purchasesMax: 10_000,
  /**
   * The maximum number of concurrent catalog requests. After a failure the concurrency limit restarts at one
   * and grows with each success.
   */
  catalogInFlightMax: 256,
  /** How many stock reservations may be sent to the catalog ahead of a waiting release. */
  takesBeforeRelease: 32,
  /** The pause before the catalog is called again after a failure. */
  catalogRestMs: 100,
  /**
   * The timeout of a catalog call. It is long because the catalog may wait for a front end's cache lease to
   * expire before it responds.
   */
  catalogTimeoutMs: 5_000,

  /** How often a lasting disagreement between the catalog and the orders is logged. */
  disagreementEveryMs: 600_000,

  /** The timeout of an HTTP request to another replica. */
  peerTimeoutMs: 1_000,
  /** How long GET /synchronize waits for a leader, and for the missing orders. */
  synchronizeMs: 5_000,
  /** How long /leaderselection and /inform_replica wait for the named replica to lead. */
  leaderWaitMs: 5_000,

  /** Maximum length of a product name. No product has a longer one. */
  nameCharactersMax: 1_000,

  /** The number of orders in one memory page, and in one chunk of a snapshot. */
  pageOrders: 4_096,
  /** The number of latest orders that are deduplicated by Idempotency-Key, plus up to one page. */
  keysKept: 1_000_000,
  /** The initial size of the hash table of idempotency keys, which must be a power of two. */
  keyPlacesMin: 1_024,
  /** The number of requests or product names in one chunk of a snapshot. */
  partRecords: 100,

  /** Orders in one chunk of a streamed list. */
  partOrders: 1_000,
  /** Retry-After for overload, and for a full disk. */
  retryAfterS: 1,
  fullRetryAfterS: 5,
} as const;
