/** Timeouts and limits of a drill. */
export const limits = {
  /** Duration of the warm-up and the cool-down, which show the baseline without faults. */
  calmMs: 2000,
  /** Duration of a fault that does not recover by itself. */
  brokenMs: 6000,
  /** Longer than the lease TTL (6 s), so that callers cannot rely on unexpired leases. */
  outageMs: 9000,
  /** Pause between the faults of two successive instances. */
  betweenMs: 1000,
  /** Timeout for a service to elect a leader. */
  leaderWaitMaxMs: 10_000,
  pollMs: 100,
  /** The pause between two runs of a scenario's workload. */
  roundPauseMs: 50,
  /** Timeout for PostgreSQL or Redis to fail over, or for one of their nodes to rejoin. */
  engineWaitMaxMs: 50_000,
  enginePollMs: 300,
  /**
   * The locks of prepared transactions must be released within this time after the coordinator and
   * participants have recovered.
   */
  releaseMaxMs: 10_000,
  /** Participants sample the age of their oldest lock about this often. */
  lockSampleMs: 1_200,
  /**
   * A lock of at least this age is assumed to belong to a prepared transaction that is waiting for another
   * participant's vote.
   */
  preparedMs: 100,
  metricsTimeoutMs: 2_000,
  /** Timeout for a container to be healthy again: the `start_period` of its health check. */
  containerHealthyMaxMs: 120_000,
  containerPollMs: 1_000,

  slowLinkMs: 150,
  /** A lossy link alternates between dropping and passing all traffic, for this long each. */
  lossMs: 250,
  soundMs: 500,
  clockJumpMs: 60 * 60_000,

  /** Timeout for the setup of the clients. */
  clientsStartMaxMs: 30_000,
  /**
   * Timeout of each step of a drill. It applies per step because the number of steps grows with the number of
   * instances. `up` has its own timeout for the final recovery.
   */
  stepMaxMs: 60_000,
  /** Timeout for the clients to wait for the system to settle, and to run their checks. */
  checksMaxMs: 180_000,
  /** Timeout for the clients to remove their test data. */
  cleanUpMaxMs: 60_000,
  /** The clean-up timeout of a stopped drill, which is shorter because a user may be waiting. */
  leaveMaxMs: 30_000,

  samplePeriodMs: 500,
  /** Heartbeat period during the checks, well below the silence after which `up` ends a drill as hung. */
  heartbeatPeriodMs: 5_000,
  /** The number of errors that are shown. All errors are counted. */
  errorsShownMax: 5,
  errorCharactersMax: 300,
  /** The maximum number of lines of a counterexample that are shown. */
  linesShownMax: 40,
  lineCharactersMax: 1_000,
} as const;
