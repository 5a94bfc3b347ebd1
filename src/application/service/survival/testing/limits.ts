/** Bounds of what these tests start and wait for. */
export const limits = {
  /** The wait for a process to start or reply. A busy machine takes seconds. */
  messageWaitMs: 45_000,
  /** Lines of a program's output that are reported when it fails. */
  linesKept: 20,
  /** How often the load looks at what is due. */
  loadTickMs: 2,
  /** How often a condition is looked at, and for how long. */
  pollMs: 10,
  pollMsMax: 30_000,
} as const;
