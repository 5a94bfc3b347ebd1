/** Bounds of what these tests start and wait for. */
export const limits = {
  /** The wait for a process to start or reply. A busy machine takes seconds. */
  messageWaitMs: 45_000,
  /** Lines of a program's output that are reported when it fails. */
  linesKept: 20,
  /** How often the load generator sends the calls that are due. */
  loadTickMs: 2,
  /** The polling interval and the timeout for a condition. */
  pollMs: 10,
  pollMsMax: 30_000,
} as const;
