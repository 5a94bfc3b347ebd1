/** Bounds and defaults of jobs. */
export const limits = {
  /** For a payload and for a result, in characters of JSON. */
  payloadLengthMax: 256 * 1024,
  /** A hundred years. */
  keepMsMax: 36_525 * 24 * 3_600_000,
  priorityMax: 1_000_000,
  errorLengthMax: 1_000,
  /** The most rows in one statement. */
  batchMax: 1_000,
  /** An INSERT takes no further row once its payloads have this many characters. */
  batchLengthMax: 4 * 1024 * 1024,
  /** Concurrent `enqueue` calls with up to this many jobs each are committed together. */
  sharedCommitMax: 200,
  /**
   * With at least this many job outcomes to store, a queue without a cluster-wide concurrency limit stores
   * them in parallel with claiming its next jobs.
   */
  parallelOutcomesMin: 100,

  /** The defaults of a handler. 25 attempts take about 13 hours. */
  attemptsMax: 25,
  handleTimeoutMs: 30_000,
  effectTimeoutMs: 2 * 3_600_000,
  instanceConcurrency: 100,
  /** The maximum for a timeout, a backoff and a rate limit's window. */
  durationMsMax: 7 * 24 * 3_600_000,
  /** A rate limit's sliding window is divided into this many buckets. */
  rateSlots: 50,

  /** How often an instance polls for jobs that other instances have enqueued. */
  pollMs: 500,
  /**
   * The polling interval while no instance holds a lease. It does not back off, because a takeover counts
   * from the first poll that has seen the lease.
   */
  idlePollMs: 1_000,
  /** A poll that takes this long is treated as a sign of a database outage. */
  outageMs: 2_000,
  heartbeatMs: 1_000,
  /** An instance aborts its attempts this long after it sent the last heartbeat that succeeded. */
  leaseMs: 5_000,
  /** Another instance takes over an instance's jobs when it has seen no heartbeat for this long. */
  takeoverMs: 6_000,
  /**
   * An instance that has run no jobs for this long gives up its lease, and then stops writing to the
   * database.
   */
  idleMs: 10_000,
  /**
   * After this many lost leases in a row, a job is suspected of crashing its process. An instance runs only
   * one such job at a time.
   */
  suspectAfter: 2,
  interruptionsMax: 4,
  /** A stopping instance waits this long for the attempts that it has aborted. */
  abortMs: 500,

  /**
   * A transaction that several jobs share accepts further jobs for this long, which bounds how long it holds
   * locks.
   */
  batchMs: 25,
  /**
   * On PostgreSQL, a worker opens an additional transaction for jobs when all its open transactions have been
   * running for this long.
   */
  slowBatchMs: 50,
  transactionsMax: 4,

  /** A due time of a schedule counts as missed when it is this late. */
  missedAfterMs: 10_000,
  /** A schedule reports that it waits for the clock only if the clocks differ by more than this. */
  clockSkewMsMax: 60_000,
  /** A schedule that waits for the clock repeats its warning at this interval. */
  clockWarningIntervalMs: 600_000,
  /** The maximum number of runs of one schedule that may be waiting to start. */
  backlogMax: 100,
  /** The least time between due times that an application may set without `allowSubMinute`. */
  scheduleIntervalMsMin: 60_000,
  cronLengthMax: 1_000,
  /** The rarest date, 29 February on a given weekday, comes again after at most this many years. */
  dueWithinYearsMax: 40,
  /** An instance caches this many parsed expressions, and this many due times of each. */
  parsedTimingsMax: 1_000,
  recentDueTimesMax: 4,
  /** A run that waits for an earlier one is tried again after this long, in case it was not woken. */
  parkedMs: 10_000,
  /** How often expired outcomes are deleted, and schedules are checked for a clock that went back. */
  upkeepMs: 60_000,

  /** How often the jobs are counted for the metrics. */
  metricsMs: 5_000,
  /** That interval backs off to this one while the counts do not change. */
  metricsIdleMs: 20_000,
  /**
   * The interval at which jobs are counted while a queue holds `countLarge` jobs or more. It replaces
   * `metricsMs`.
   */
  metricsLargeMs: 60_000,
  countLarge: 10_000,
  /** A count of jobs is capped at this, to bound the cost of its query. */
  countMax: 100_000,
  listLengthMax: 100,
} as const;
