/** Timeouts of tests. Only a broken system takes this long. */
export const limits = {
  /** The time that a process may need to start on a busy machine. */
  startMs: 60_000,
  requestMs: 15_000,
  waitMs: 60_000,
  pollMs: 20,
} as const;
