export const limits = {
  /** Timeout for a response, or for messages to be stored. */
  requestMs: 10_000,
  /** The retry delay: its initial value, which doubles, and its maximum. */
  pauseFirstMs: 125,
  pauseLastMs: 8_000,
  /** Length of the message prefix that serves as its id, which is the longest id that chat accepts. */
  messageIdLength: 64,
  /** How far back the dashboard's generated sample data goes. */
  historyDays: 42,
  /** The days before today that have real bookings. The invented history ends before them. */
  bookedPastDays: 2,
} as const;
