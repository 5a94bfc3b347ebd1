/** Periods and bounds of the console. */
export const limits = {
  /** How often `holdfast up` is polled for the process list, so that a crash shows within half a second. */
  processesPeriodMs: 250,
  /** How often the metrics of each instance are scraped. */
  metricsPeriodMs: 1_000,
  /** The two periods once no request, drill event or change of a state has come for `attentionMs`. */
  unwatchedProcessesPeriodMs: 4_000,
  unwatchedMetricsPeriodMs: 60_000,
  attentionMs: 10_000,
  /** Caps the scrape rate: with more instances, the period grows. */
  scrapesPerSMax: 50,
  scrapesAtOnceMax: 16,
  instanceTimeoutMs: 1_500,
  metricsBytesMax: 8 * 1024 * 1024,
  /** Metrics older than this many periods are no longer shown as current. */
  metricsPeriodsMax: 4,
  controlTimeoutMs: 3_000,
  /** The timeout of an action, which is long because restarts are sequential and wait for requests. */
  actTimeoutMs: 600_000,
  drillStopTimeoutMs: 40_000,
  /** Delay before the console resubscribes to drill events after `holdfast up` has closed the connection. */
  followPauseMs: 1_000,

  /** Retention of the history that can be replayed. */
  historyMs: 15 * 60_000,
  /** Resolution of the history for instances and calls. Service metrics are kept at every poll. */
  historyStepMs: 5_000,
  historyBytesMax: 16 * 1024 * 1024,
  /** How many callers that have ejected or skipped an instance are listed. */
  doubtsMax: 4,
  marksMax: 200,
  drillEventsMax: 4_096,

  viewersMax: 64,
  /**
   * A browser client with this many unread bytes in its event stream is disconnected and has to resubscribe.
   */
  viewerUnreadBytesMax: 8 * 1024 * 1024,

  auditFileBytesMax: 4 * 1024 * 1024,
  reportsMax: 200,
  reportBytesMax: 16 * 1024 * 1024,
  telemetryTimeoutMs: 20_000,

  /** The timeout of a request sent from the APIs screen, unless its operation specifies a timeout. */
  sendTimeoutMs: 30_000,
  /** The response to a request sent from the APIs screen is truncated at this size. */
  sendResponseBytesMax: 256 * 1024,
  /** The maximum number of slow SQL statements that are shown for a service. */
  statementsMax: 10,
} as const;
