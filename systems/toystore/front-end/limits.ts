/** Limits and defaults of the front end. */
export const limits = {
  /** Maximum size of a request body, which is enough for any valid purchase. */
  bodyBytesMax: 64 * 1024,

  /** The default and maximum cache capacity. The default is less than the number of products. */
  cacheEntries: 10,
  cacheEntriesMax: 1_000_000,

  /** How long a purchase or an order query waits for a leader. */
  purchaseMs: 10_000,
  orderQueryMs: 5_000,
  /** While an order query waits for a leader, it goes to every replica at this interval. */
  replicaQueryMs: 500,

  /** How often the replicas are polled for the leader: the default and the range of `LEADER_CHECK_MS`. */
  leaderCheckMs: 250,
  leaderCheckMsMin: 10,
  leaderCheckMsMax: 60_000,

  /**
   * How long calls to an unavailable catalog are retried. The retry delay grows from `catalogRestMs` to
   * `catalogRestMsMax`.
   */
  catalogTimeoutMs: 3_000,
  catalogRestMs: 50,
  catalogRestMsMax: 500,

  /**
   * The maximum number of browser clients subscribed to live catalog updates. Further clients have to retry
   * later.
   */
  pagesMax: 256,
  pageRetryAfterMs: 5_000,
  /** The minimum interval between updates to browser clients. */
  pageRestMs: 150,
  /** A browser client with this many unread bytes is disconnected. The largest usual catalog fits in it. */
  pageQueueBytesMax: 1024 * 1024,
  /**
   * How often the catalog is polled in case a notification was lost, and how often a browser client gets a
   * heartbeat.
   */
  pageRefreshMs: 2_000,
  pageSilenceMs: 15_000,
} as const;
