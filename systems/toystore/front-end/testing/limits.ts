/** Timeouts of the tests. Only a failure takes this long. */
export const limits = {
  /** Timeout of a whole test that starts processes. */
  testMs: 60_000,
  /** How long a stopping stand-in drains requests in flight before it aborts them. */
  drainMs: 100,
  /** Timeout for the page to show a change. It notices some only after seconds. */
  pageMs: 15_000,
} as const;
