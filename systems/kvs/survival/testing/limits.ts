/** Bounds of what these tests wait for, on a machine that does other things as well. */
export const limits = {
  /** A process that is started, a namespace that is made. */
  startMs: 60_000,
  /** The timeout of one request. Any response arrives sooner. */
  requestMs: 15_000,
  /** What must come about in the end. */
  waitMs: 60_000,
  pollMs: 25,
} as const;
