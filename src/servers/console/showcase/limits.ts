/** Periods and bounds of the front page's experiments. */
export const limits = {
  /**
   * A browser opens six connections to a host. Each experiment keeps one, the console keeps one, and the
   * buttons need another.
   */
  sessionsMax: 4,
  /** The pause between two readings of the picture. */
  observePauseMs: 400,
  /** A status route that takes longer is shown as silent, so that the rest of the picture stays live. */
  readTimeoutMs: 1_500,
  requestTimeoutMs: 20_000,
  waitMaxMs: 60_000,
  pollMs: 100,

  /** `holdfast up` ends a drill that is silent for 15 s. */
  heartbeatMs: 3_000,
  /** How long a first fault waits for processes that are about to be ready. */
  drillWaitMaxMs: 5_000,

  /** A replay includes what follows its action for this long, such as the copies of a write. */
  replayTailMs: 400,
  /** A message that has not arrived this long after the end of its replay is lost. */
  lostAfterMs: 1_000,
  replayEventsMax: 20_000,
  /** The pause before another attempt to read the messages of a process that is down. */
  reconnectPauseMs: 200,
  gapsMax: 200,

  exchangesMax: 30,
  responseLengthMax: 2_000,
  logTailBytes: 8 * 1024,
} as const;
