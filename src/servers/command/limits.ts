/** Periods and bounds of the health checks and the shutdown of a command service. */
export const limits = {
  /** The interval between health checks while the program starts, and once it has been healthy. */
  startingPeriodMs: 100,
  checkPeriodMs: 2_000,
  checkTimeoutMs: 2_000,
  /** Consecutive failed checks that take an instance out of the registry. */
  failuresMax: 3,
  /** After this time without a passed check, the log explains what a starting program must serve. */
  hintAfterMs: 10_000,
  /** The delay between deregistering and sending SIGTERM, in which callers learn of the deregistration. */
  drainNoticeMs: 300,
} as const;
