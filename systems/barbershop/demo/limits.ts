export const limits = {
  /** Timeout for a response, or for messages to be stored. */
  requestMs: 10_000,
  /** The retry delay: its initial value, which doubles, and its maximum. */
  pauseFirstMs: 125,
  pauseLastMs: 8_000,
  /** Length of the message prefix that serves as its id, which is the longest id that chat accepts. */
  messageIdLength: 64,
  /** How far the invented visits reach into the past and the future. */
  historyDays: 42,
  bookedDaysAhead: 4,
  inboxMailsMax: 30,
} as const;
