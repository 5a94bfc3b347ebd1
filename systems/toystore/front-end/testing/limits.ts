/** Timeouts of the tests. Only a failing test takes this long. */
export const limits = {
  /** How long a fake service that is stopping drains requests in flight before it aborts them. */
  drainMs: 100,
  /** Timeout for the web page to show a change. It detects some changes only after several seconds. */
  pageMs: 60_000,
} as const;
