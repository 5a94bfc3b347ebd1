/** Bounds and periods of the command line and of `up`. */
export const limits = {
  /** Initial delay before a process is restarted. It doubles up to the maximum. */
  backoffFirstMs: 50,
  backoffMaxMs: 1000,
  /** A process that ran this long is no longer crash-looping, and its backoff is reset. */
  steadyMs: 5000,
  /**
   * After a crash, the new process counts as ready only once it has stayed up this much longer than the one
   * that crashed.
   */
  probationMarginMs: 1000,
  /** How long all processes have to stay ready before `up` says that they are. */
  readyHoldMs: 300,
  /** Node's usual inspector port, which `up --inspect` takes if it is free. */
  inspectPort: 9229,
  /**
   * Under `up --inspect`, all processes share a clock that stops at a limit. These set how often, and by how
   * much, the inspected process advances that limit. The advance is shorter than any timeout.
   */
  inspectAdvanceMs: 10,
  inspectLeadMs: 40,
  /** An inspected process that stays paused for this long during a shutdown is killed. */
  inspectStopMs: 2_000,
  /** File changes this close together are one change for `--watch`. */
  watchDebounceMs: 100,
  /** How many services `up --watch` restarts at once. With more, a start could exceed `readyWaitMaxMs`. */
  watchRestartsPerCore: 3,
  /** How long work in flight may delay a reload by `serve --watch`. */
  reloadDrainMaxMs: 2_000,
  /** How long a connection waits for `serve --watch` to have running code, and the backlog of its port. */
  reloadWaitMaxMs: 60_000,
  reloadBacklog: 4_096,
  /** How long `serve --watch` lets `db types` run. No reload waits for it. */
  reloadTableTypesMaxMs: 300_000,
  /** How long `up` may take to check a process's files before it restarts the process. */
  sourceCheckMaxMs: 30_000,
  /** How long a process may drain before it is killed, unless it reports a longer wait for requests. */
  drainMaxMs: 12_000,
  /** The time that a process gets to close after the wait that it has reported. */
  drainClosingMs: 5_000,
  /** How long `up` waits for its last log lines to be exported. */
  ownLogsLeaveMaxMs: 500,
  /** How long `up` waits for all processes to be ready before it reports those that are not. */
  readyWaitMaxMs: 15_000,
  /** How much longer `up` delays its status table for processes that are slow to start but not failing. */
  slowStartMaxMs: 60_000,
  /** The maximum number of slow processes that `up` names. */
  slowNamedMax: 3,
  /** How long a restarted instance waits to be listed by the registry. */
  listedWaitMaxMs: 5000,
  /** Time for a registry change to reach its watchers, before the next instance is stopped. */
  watchPropagationMs: 200,
  /** The total time that a command waits for all the instances that it starts or stops. */
  actionMaxMs: 30 * 60_000,
  /** How long the other processes wait for the registry at startup. */
  registryWaitMaxMs: 3000,
  /**
   * The longest that the collector and the console delay their start, to let the other processes start first.
   */
  watchersDelayMaxMs: 5000,
  /** How long ports held by the orphans of a killed `up` are waited for. */
  orphansWaitMaxMs: 3000,
  /** How much of the end of another program's standard error a message quotes. */
  quotedErrorLengthMax: 2000,
  /** The maximum size of the manifest, and of the checksums, in a backup. */
  manifestBytesMax: 1 << 20,
  /** An archive is read and written in pieces of this size. Smaller ones cause more full collections. */
  archiveChunkBytes: 1 << 22,
  portPollMs: 50,
  /**
   * Free ports are chosen below the ephemeral range. The system could give an ephemeral port to another
   * socket while its instance starts or restarts.
   */
  freePortMin: 20_000,
  freePortMax: 29_999,
  freePortTriesMax: 100,
  /** How long the last output of a dead process is waited for before its end is reported. */
  lastOutputWaitMs: 50,
  /** Timeout for deregistering an instance that has exited. */
  registryNoticeMaxMs: 500,

  /** Bytes of one line of output; the rest of a longer one is cut off. */
  lineBytesMax: 64 * 1024,
  /** The last lines of each process that are kept for its crash report. */
  lastLinesMax: 40,
  logFileBytesMax: 10 * 1024 * 1024,
  /** How often an unwritable log file is retried, and a removed one is detected. */
  logCheckMs: 1000,
  /** Output buffered for a slow terminal. Any excess goes only to the log files. */
  outputQueueBytesMax: 1024 * 1024,
  logLinesDefault: 100,
  /** Bytes at the end of a log file that are searched first for its last lines. */
  logTailBytesMax: 1024 * 1024,
  logPollMs: 150,

  /** The minimum interval between redraws of a progress bar, and its width in characters. */
  progressPeriodMs: 100,
  progressWidth: 30,
  /** The minimum width of a table's last column. With less, its text continues below the row. */
  lastColumnMin: 18,

  /** Timeout of a request to the control server, unless the request waits for processes. */
  controlTimeoutMs: 3000,
  /**
   * The maximum size of a request body at the control server. The largest is a drill's verdict, with several
   * minutes of samples.
   */
  controlBodyBytesMax: 512 * 1024,
  controlConnectionsMax: 256,
  /** The maximum number of unauthenticated connections. Beyond it, a new connection closes the oldest. */
  controlUnauthenticatedMax: 32,
  /** How often connections are checked for an incomplete request. */
  controlCheckMs: 500,
  /** How long another `up` may take from claiming the data folder to responding. */
  claimSettleMaxMs: 3000,
  /** How often a running `up` checks that its pid file, `up.json`, still exists. */
  recordCheckMs: 1000,
  /** How long other commands wait for `up` to repair its pid file, `up.json`, if that is unreadable. */
  recordHealMaxMs: 2500,

  /** Timeout for an instance to acknowledge its ejection. */
  ejectionTimeoutMs: 5000,
  /** Timeout for an instance to acknowledge a fault. */
  faultTimeoutMs: 3000,
  /** Timeout for all instances to be ready again after a drill. */
  healMaxMs: 30_000,
  /** A drill that is silent for this long counts as hung, and is ended. */
  drillSilenceMaxMs: 15_000,
  /** Events of a drill that are kept for late subscribers. */
  drillEventsMax: 4096,
  /** Unread bytes at which a subscriber is disconnected. */
  followerBytesMax: 1024 * 1024,

  /** Operator actions and crashes that are kept for later queries. */
  eventsMax: 50,

  /** How often the parent process is checked. */
  parentPollMs: 500,
  parentsMax: 8,
  /** How many lines of starting processes `up` remembers, to recognize a repeated error. */
  startLinesRememberedMax: 5_000,
  /** How often a backup looks for a moment at which the files in use, and the SQLite databases, are still. */
  liveCopyAttemptsMax: 100,
  sqliteMomentAttemptsMax: 10_000,
  sqliteCopyPages: 10_000,
  /** A smaller dump is written and loaded without a word about its progress. */
  progressBytesMin: 1 << 20,
  /** How often progress without a known end is printed, where it cannot be redrawn. */
  progressLinePeriodMs: 5_000,
  /** Linux advances the times of files only once in each tick, which lasts up to 10 ms. */
  fileTimeResolutionMs: 12,
  /**
   * How many times the watchdog process that cleans up after a killed `up` is replaced, if it is killed
   * itself.
   */
  guardsMax: 10,
  /** How long killed processes are waited for before `up` ends. */
  killWaitMaxMs: 1000,
  /** How long the help command waits for the config to load before it prints without it. */
  helpConfigWaitMaxMs: 2000,
  /** Timeout for a process to report its upstreams. */
  explainTimeoutMs: 3000,
  /** How long `holdfast db` waits for a program to reach `runService`, and how much stderr it shows. */
  databaseStartMs: 20_000,
  /** Timeout for a query of `holdfast logs` to a deployment's collector. */
  collectorTimeoutMs: 30_000,
  databaseErrorLengthMax: 2000,
  /** A worker of `holdfast simulate` is replaced after this many seeds. */
  seedsPerWorker: 1_000,
  /** A migration, a start or a seed that still runs this long after `--budget` is cut off. */
  budgetGraceMs: 5_000,
  /** How often `holdfast simulate` says what an exploration is doing. */
  explorationProgressMs: 5_000,
  /** Fewer seeds do not repay the start of a further worker. */
  seedsPerWorkerMin: 10,
  /** A worker is expected to grow to this many times its memory after the system's first start. */
  workerMemoryGrowth: 4,
} as const;
