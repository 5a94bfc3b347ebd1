export const limits = {
  /** How long `up` waits for the end of a server that another command runs on the same data. */
  otherServerWaitMs: 60_000,
  otherServerPollMs: 200,
} as const;
