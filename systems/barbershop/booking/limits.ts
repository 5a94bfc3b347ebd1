/** Limits and defaults of the booking service. */
export const limits = {
  port: 8220,
  bodyBytesMax: 16 * 1024,
  /** How long a barber has to confirm. */
  confirmS: 86_400,
  confirmSMax: 365 * 86_400,
  /** How long the response to a booking waits for the booking's system message to be posted in the chat. */
  noticeWaitMs: 500,
  /** How long before an appointment its customer is reminded. */
  reminderMs: 86_400_000,
  /** How often a reminder checks whether a pending account deletion was cancelled. */
  reminderPauseMs: 600_000,
  appointmentsListedMax: 1_000,
} as const;
