/** Timeouts of the tests. Only a failing test takes this long. */
export const limits = {
  /** The timeout for starting a process, with slack for a busy machine. */
  startMs: 60_000,
  waitMs: 60_000,
} as const;
