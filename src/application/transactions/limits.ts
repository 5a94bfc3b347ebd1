/** Bounds and timing of coordinators and participants. */
export const limits = {
  /** Another coordinator takes a transaction over when its owner has not written for this long. */
  leaseMs: 5_000,
  leaseRenewalMs: 500,
  /** The most by which a claim raises the fencing token. */
  epochStepMax: 1_000_000,
  /**
   * If a caller is waiting for a saga, the caller's coordinator takes the saga over after this shorter time,
   * which is two missed lease renewals.
   */
  awaitedLeaseMs: 1_200,
  /** How often a coordinator looks for due timers, retries and expired leases. */
  pollMs: 500,
  /** That poll backs off to this interval. It is shorter than a lease, so every expiry is seen in advance. */
  idlePollMs: 2_000,
  /**
   * How soon a coordinator polls after a change inside a caller's transaction, whose commit it cannot
   * observe.
   */
  pollAfterCallerMs: 20,
  /** The maximum number of rows in one SQL statement. */
  batchLengthMax: 128,
  /** Transactions that one coordinator executes at once. Further ones wait in the log. */
  runsMax: 1_024,
  /**
   * How long steps that were begun by the service's last requests may continue after the service has drained.
   */
  closeMs: 1_000,

  /** The default timeouts for one attempt at a step: in this process, and at a remote participant. */
  stepTimeoutMs: 30_000,
  participantTimeoutMs: 2_000,
  /**
   * The default attempt limit for a step before the pivot (the irreversible step). The attempts take about 20
   * s in total.
   */
  attemptsMax: 10,
  /** A transaction is stuck after this many consecutive failures, about 70 s. */
  stuckAfterFailures: 20,
  /** A step is not attempted again once its coordinator has stopped during this many attempts in a row. */
  interruptionsMax: 5,
  backoffMsMin: 100,
  backoffMsMax: 5_000,
  stuckRetryMs: 30_000,
  /** The delay before retrying a local step that could not get a database connection or the write lock. */
  busyPauseMs: 1_000,
  /** The Retry-After that the platform sends to clients for any lock or outage. A step may retry sooner. */
  generalRetryAfterMs: 1_000,

  /** How long a caller waits for an outcome or a lock when its request has no deadline. */
  outcomeWaitMs: 30_000,
  lockWaitMs: 5_000,
  /** Waiting ends this long before the request's deadline, so that the caller still receives the response. */
  deadlineMarginMs: 100,
  /** How often a waiting caller reads the log, in case another coordinator owns the transaction. */
  outcomePollMs: 200,
  lockPollMsMax: 50,

  /** A prepared participant queries the decision after this long, and then at this interval. */
  inquiryMs: 1_000,
  /** How often an idle participant looks for the steps that other instances have prepared. */
  idleInquiryMs: 4_000,
  /** How often a participant checks whether it may remove the record of a finished step. */
  forgetCheckMs: 24 * 3_600_000,
  retentionMs: 7 * 24 * 3_600_000,
  /** How often finished transactions are removed and stuck ones are counted. */
  maintenanceMs: 5_000,
  idleMaintenanceMs: 20_000,
  removalsMax: 5_000,

  /** The maximum length of an input, a result or a signal, in characters of JSON. */
  valueLengthMax: 256 * 1024,
  errorLengthMax: 500,
  causesMax: 8,
  stepsMax: 100,
  keysMax: 1_000,
  keyLengthMax: 256,
  listLengthMax: 1_000,

  /** The maximum number of items of an `each`, or of iterations of a `repeat`. */
  childrenMax: 100_000,
  childConcurrency: 10,
  childConcurrencyMax: 1_000,
  /** No further child of a step starts while this many wait for a retry. */
  retryingChildrenMax: 1_000,
  /** The maximum total length of the results of all child sagas of an `each` step, in characters of JSON. */
  childResultsLengthMax: 4 * 1024 * 1024,
  /** The maximum nesting depth of sagas, including the outermost saga. */
  nestingMax: 8,
  shownChildrenMax: 12,
} as const;
