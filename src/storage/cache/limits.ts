/** Limits and timeouts of caches and their invalidation protocol. */
export const limits = {
  /**
   * The duration of a cache lease, which is the longest that an invalidation waits for an unresponsive
   * subscriber.
   */
  leaseMs: 1_000,
  /**
   * The fraction of a lease, counted from its request, that the holder uses. The rest allows for clock drift.
   */
  leaseShareUsed: 0.9,
  /** Interval between lease renewals. Three may be lost before the cache is bypassed. */
  renewMs: 250,
  /** Maximum number of lease holders. A further process gets no lease, and its cache is bypassed. */
  subscribersMax: 256,
  /**
   * Maximum keys in one invalidation, and their total characters. Beyond that, subscribers drop all entries.
   */
  keysToldMax: 10_000,
  charactersToldMax: 256 * 1024,

  /** Values with a longer key are not cached. */
  keyCharactersMax: 1_024,
  /** Maximum number of loads in flight that readers share. Beyond it, each read loads by itself. */
  fillsMax: 10_000,

  /**
   * The maximum number of entries in an in-memory shard, and the maximum length of an entry as JSON. A longer
   * value is not stored.
   */
  memoryEntriesMax: 50_000,
  memoryTextLengthMax: 16_384,
  /**
   * The timeout of a Redis command, including redirects. It leaves a margin for late timers below the
   * promised maximum of 50 ms.
   */
  redisTimeoutMs: 40,
  /**
   * The timeout of a request to another instance's shard. It allows for that instance's event loop being busy
   * with its own requests.
   */
  linkTimeoutMs: 250,
  /** After this long, an overdue request is abandoned. For Redis, its connection is closed too. */
  stallMsMax: 2_000,
  redisOpenMsMax: 1_000,
  redisReconnectMs: 250,
  redisUrlsMax: 64,
  /** Commands in flight on one connection. */
  redisCommandsMax: 1_000,
  /** The maximum number of MOVED and ASK redirects that one command follows. */
  redirectsMax: 3,
  /** The shortest interval between reloads of a cluster's slot map. */
  slotsRefreshMs: 100,
  failureReportMs: 1_000,
} as const;
