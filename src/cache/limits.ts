/** Bounds and times of caches and of what keeps them coherent. */
export const limits = {
  /** What is published waits no longer for a subscriber that does not answer. */
  leaseMs: 1_000,
  /**
   * The part of a lease, counted from when it was asked for, that its holder makes use of: the rates of two
   * clocks may differ by what is left.
   */
  leaseShareUsed: 0.9,
  /** A lease is asked for this often: three may fail to come before the cache is by-passed. */
  renewMs: 250,
  /** Processes that hold a lease. One more gets none, and its cache is by-passed. */
  subscribersMax: 256,
  /** Keys of one message, and their characters; where there are more, subscribers drop all they have. */
  keysToldMax: 10_000,
  charactersToldMax: 256 * 1024,

  /** What is found under a longer key is not kept. */
  keyCharactersMax: 1_024,
  /** Keys that are being loaded and shared by who asks for them; beyond that each read loads by itself. */
  fillsMax: 10_000,

  /** Entries of a shard in memory, and the length of one as JSON. A longer value is not stored. */
  memoryEntriesMax: 50_000,
  memoryTextLengthMax: 16_384,
  /** The wait for Redis, redirects included. It leaves a margin below the promised 50 ms for late timers. */
  redisTimeoutMs: 40,
  /** The wait for the shard of another instance, which shares its event loop with requests. */
  linkTimeoutMs: 250,
  /** After this long an overdue response is given up, and with it a connection to Redis. */
  stallMsMax: 2_000,
  redisOpenMsMax: 1_000,
  redisReconnectMs: 250,
  redisUrlsMax: 64,
  /** Commands in flight on one connection. */
  redisCommandsMax: 1_000,
  /** MOVED and ASK replies that one command follows. */
  redirectsMax: 3,
  /** The shortest interval between reloads of a cluster's slot map. */
  slotsRefreshMs: 100,
  failureReportMs: 1_000,
} as const;
