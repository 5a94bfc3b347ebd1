/** Bounds of typed APIs. */
export const limits = {
  idempotencyKeyLengthMax: 255,
  /** Keys of anonymous callers must be hard to guess, because the key alone retrieves the stored response. */
  anonymousKeyLengthMin: 20,
  /** How long the result for an idempotency key is kept, by default. */
  idempotencyRetentionMs: 7 * 24 * 3_600_000,
  /** Expired results are deleted at this interval, in batches of the size below. */
  sweepMs: 60_000,
  sweepRowsMax: 1_000,
  /**
   * The timeout of a typed call that neither states nor inherits a deadline. It is below the gateway's
   * default of 6 s.
   */
  callTimeoutMs: 5_000,
  /** The longest timeout that the gateway accepts for a route. */
  timeoutMsMax: 3_600_000,
  /**
   * How long a closing service waits for the `finally` blocks of its stream handlers. It is half of
   * `closeTimeoutMs`.
   */
  streamEndMs: 1_000,
  /**
   * A stream's failure in this time is reported as an HTTP status. After it the response begins, so that
   * the caller does not time out.
   */
  firstItemMs: 50,
  /** The most fields and files in one form. */
  formPartsMax: 1_000,
  /** The characters and the keys of a nested name in a form, such as `rows[0][photo]`. */
  formNameLengthMax: 2_000,
  formDepthMax: 16,
  /** How many bytes of one form's files are kept in memory. The rest is written to disk. */
  formMemoryBytesMax: 1_048_576,
  topicLengthMax: 200,
  /** The most notification topics that may wait to be sent to one instance. */
  topicsMax: 1_000,
  notificationTimeoutMs: 2_000,
  /** A watcher wakes after this long without a notification, in case one was lost. */
  notificationLostMs: 30_000,
  /** The longest random pause before a handler with `idempotencyKey: 'header'` is rerun after a conflict. */
  rerunSpreadMsMax: 500,
} as const;

/** Limits of streams. They are a separate object so that a browser bundle can leave out the other limits. */
export const streamLimits = {
  /**
   * A heartbeat comment is sent after this long without an item. A client drops the connection after three
   * missed heartbeats.
   */
  heartbeatMs: 15_000,
  /**
   * The maximum number of consecutive reconnections that deliver no item. The pauses between them double, and
   * total 25 s.
   */
  reconnectsMax: 8,
  backoffMs: 100,
} as const;

/** The browser client retries a request that got no response, after pauses that grow by `backoffMs`. */
export const browserRetryLimits = { attemptsMax: 3, backoffMs: 200 } as const;
