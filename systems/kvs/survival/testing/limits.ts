/** Timeouts of these tests, with slack for a busy machine. */
export const limits = {
  /** Timeout for starting a process or creating a network namespace. */
  startMs: 60_000,
  /** The timeout of one request. Every expected response arrives sooner. */
  requestMs: 15_000,
  /** Timeout for conditions that must eventually hold. */
  waitMs: 60_000,
  pollMs: 25,
} as const;
