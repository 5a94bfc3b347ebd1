/** Timeouts of the tests. Only a failing test takes this long. */
export const limits = {
  /** Timeout for an order that no client waits for to be abandoned and its stock released. */
  givenUpMs: 60_000,
  /** Timeout for a partition of a replica to take effect, and to heal. */
  cutMs: 30_000,
} as const;
