/** Bounds of exploration. Times are virtual. */
export const limits = {
  /**
   * The exploration budget, in trials (single runs of the calls under test). A restart of the system counts
   * as `trialsPerStart` trials.
   */
  trialsBase: 1_500,
  trialsPerOperation: 450,
  trialsPerStart: 12,
  /** An operation's share of one phase of a script. Its further checks wait until all phases have ended. */
  trialsPerTurn: 100,
  /** The budget, in simulated events. It ends the exploration of a system whose trials are costly. */
  workBase: 500_000,
  workPerOperation: 40_000,
  workPerStartedProcess: 500,
  /**
   * On PostgreSQL a service's statements are messages, so a trial has many more events. They count less, or
   * a project would be explored less deeply there than on SQLite.
   */
  workPerEventOnPostgres: 1 / 3,
  /**
   * Exploration ends after a number of random walks (sequences of generated calls) that find no new
   * behaviour. That number is the count of operations that write, clamped to these bounds.
   */
  idleWalksMin: 3,
  idleWalksMax: 6,
  /**
   * A small service gets further walks until it has had this many trials, because each walk races only a few
   * pairs of calls.
   */
  trialsMin: 500,
  idleWalksOfSmallService: 15,
  /** The base number of calls in a random walk. One call is added for each operation that may write. */
  depthBase: 6,
  depthMax: 30,
  /** The number of users who sign up and sign in at the start of a walk. Walks cycle through this list. */
  usersOfWalks: [3, 2, 6, 1],
  fewUsersMax: 3,
  /**
   * The maximum number of extra calls that a random walk may make beyond its normal length, if each call
   * shows behaviour not seen before.
   */
  newStepsMax: 12,
  /**
   * The number of calls in a random walk that starts from an unexplored branch, and how many such walks
   * follow each walk from the initial state.
   */
  branchDepth: 2,
  branchesPerWalk: 8,
  /** How many steps at the start of a walk may fail to find a sign-up or sign-in call. */
  entryMissesMax: 3,
  /** How often a race with a consumer is tried, because events without a key go to random partitions. */
  partitionDraws: 4,
  /** How many pairs of similar cached reads are checked for wrongly sharing a cache entry. */
  cacheKeySamples: 4,
  /** How often a read is sent to see whether its writes are buffered. That may take two flushes. */
  bufferedReads: 3,
  /** How often a walk may repeat one operation to reach a quota. */
  burstMax: 12,
  /**
   * A random walk stops repeating an operation after this many steps at which no call came closer to a quota.
   */
  burstMissesMax: 2,
  /**
   * How many rows of a query result are searched for values that a handler may branch on, such as statuses
   * and amounts.
   */
  rowsPerReadMax: 8,
  /** How many pairs of calls of the same kind are run in both orders, to see if they behave differently. */
  pairSamples: 4,
  /**
   * How many more pairs of calls are run if one call can interfere with the other. Each pair must differ in
   * the data that the handlers may branch on.
   */
  circumstanceSamples: 60,
  /**
   * If the last step did not change the tables of a read or a sign-in, that call is tried only once in this
   * many steps.
   */
  unaffectedCallPeriod: 4,
  pointsPerCallMax: 40,
  /** At how many points a call of a large program is held before the other calls have had their turn. */
  firstPointsMax: 5,
  /** After how many of its uncommitted writes a call is held. */
  uncommittedPointsMax: 6,
  /** Each step of a script meets up to this many earlier writes, as many later ones, and as many reads. */
  rivalsMax: 3,
  /** A write also meets this many operations, however far away their steps are. */
  rivalOperationsMax: 10,
  /** How many steps of a script that behave alike are varied, and repeated up to a quota. */
  rearrangedSamples: 2,
  /** At how many of a script's writes a second play of it may begin. */
  forksMax: 5,
  /** On how many paths through an operation each boundary value is tried. */
  boundaryPathsMax: 3,
  /** The maximum number of fault points at which a call's jobs are paused while the next call runs. */
  pointsPerJobMax: 10,
  /** How many calls of one kind are tried while the jobs of one operation are pending. */
  followUpSamples: 2,
  /** How often trials without faults are repeated before a difference from them counts as a violation. */
  studyRuns: 8,
  /** How often one unconfirmed violation is investigated. */
  investigationsMax: 6,
  /**
   * An operation is no longer called once it has left work unfinished, or done nothing but wait, this many
   * times.
   */
  slowCallsMax: 3,
  slowCallMs: 4_000,
  shrinkRunsMax: 30,
  /** How many calls are sent at once to fill a connection pool. Most pools have 10 or 20 connections. */
  poolBurst: 30,
  /** How often the timers are tried after each operation. */
  timerSamples: 3,
  /** How long a timer that the explorer has fired runs before the next one. */
  timerTurnMs: 200,
  /** How long such a timer may run if it sleeps between its steps. */
  timerRunMsMax: 30_000,
  /** How many timeouts in a row are followed to a scheduler's next run, and how long each must be. */
  rearmingsMax: 40,
  dividedWaitMsMin: 3_600_000,

  /**
   * The age at which a running system is restarted, because its rows expire and finished timers accumulate.
   */
  sessionMsMax: 60_000,
  /** The age at which even a system that is slow to start is restarted. */
  warmMsMax: 3_600_000,
  /** It is also restarted once crashes have multiplied the modules that it has evaluated by this. */
  moduleGrowthMax: 3,
  /** What expires within this time can expire while a call is held. */
  shortLifeMs: 10_500,
  /** The length of the control run without calls. */
  idleMs: 12_000,
  /** A trial ends when no work is pending and nothing has been written for this long. */
  quietMs: 30,
  /** Replaces `quietMs` until it is known whether the application defers writes with its own timers. */
  carefulQuietMs: 2_500,
  settleMsMax: 60_000,
  callMsMax: 40_000,
  /**
   * How long a paused call waits for the concurrent call, which may be blocked on a lock that the paused call
   * holds.
   */
  blockedMs: 400,
  /**
   * The duration of a stall: longer than the workers' poll interval, and shorter than a transaction's idle
   * timeout.
   */
  stallMs: 1_200,
  /** Lets a response that was already sent leave the process before it crashes. */
  crashDelayMs: 10,
  leaseStallMs: 9_000,
  /** How long before a schedule is due a call starts, if it should overlap the schedule or end before it. */
  overlapLeadMs: 300,
  serialLeadMs: 20_000,
  /** The explorer does not advance the clock to a deadline that is further ahead than this. */
  deadlineMsMax: 400 * 24 * 3_600_000,
  /** Where the application has timers, the clock is also moved to this long before a deadline. */
  deadlineLeadMs: 3_600_000,
  /** How long background work may take to reclaim what a crashed instance had begun. */
  reclaimMs: 50 * 3_600_000,
  /** During a longer wait, the timers run once in each such time. */
  skipMsMax: 25 * 3_600_000,
  clockErrorMs: 5_000,
  /** The successive waits that let leases and caches expire, and cleanup jobs run. */
  patienceMs: [0, 35_000, 50 * 60_000],
} as const;
