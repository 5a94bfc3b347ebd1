/** Timeouts of the tests. Only a failing test takes this long. */
export const limits = {
  /** Timeouts for starting a process and for a whole test, with slack for a busy machine. */
  startMs: 60_000,
  testMs: 120_000,
  waitMs: 20_000,
} as const;
