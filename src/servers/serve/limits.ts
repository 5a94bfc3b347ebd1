/**
 * Limits and intervals for the state that several `holdfast serve` processes share through their database.
 */
export const limits = {
  /**
   * How often a process polls for token revocations. The process that stores a revocation waits two such
   * intervals before it responds, so that all processes have read it.
   */
  revocationPollMs: 200,

  /**
   * How often a process with watchers polls for notifications, without and with PostgreSQL's LISTEN/NOTIFY.
   */
  notificationPollMs: 100,
  signalledNotificationPollMs: 1_000,
  /** A notification is deleted after this long. */
  notificationKeptMs: 60_000,
  /**
   * The maximum number of notification topics that wait to be stored, and the maximum number written in one
   * statement.
   */
  unsentTopicsMax: 10_000,
  topicsPerStatementMax: 500,

  /** A failure of the shared database is logged at most once in this time. */
  failureLogMs: 60_000,
  /** How long the background work of all services may take to end before they close. */
  finishWorkMs: 10_000,
} as const;
