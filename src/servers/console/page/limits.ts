/** Intervals and limits of the console's browser app. */
export const limits = {
  pastMs: 15 * 60_000,
  /**
   * The interval between stored full snapshots. A snapshot is also stored at each state change, and service
   * metrics are stored at every update.
   */
  momentStepMs: 5_000,
  /** The longest and the shortest time range of a chart. */
  chartMs: 5 * 60_000,
  chartMinMs: 60_000,
  /** The shortest time range of a drill's charts. */
  drillChartMinMs: 15_000,
  /** The minimum zoom when the map is fitted to its container. */
  legibleZoomMin: 0.7,
  /** Data older than this is marked as stale. */
  oldMs: 5_000,
  noticeMs: 8_000,
  /** The maximum number of live-tail log lines that stay displayed. */
  tailLinesMax: 500,
  pollMs: 5_000,
  /** The same for the front page, where a visitor waits for a mail or a state. */
  frontPagePollMs: 2_000,
  facetValues: 14,
  logLines: 200,
  traces: 50,
  /** How often an open trace is reloaded. */
  traceAgainMs: 1_000,
  /** Reloading stops this long after the trace's last span ended, when all its spans have been exported. */
  traceGrowsMs: 5_000,
  searchPauseMs: 250,
  /** The period over which the reads of a database are counted. */
  databaseReadsMs: 10_000,
  /** A replica's lag is highlighted at or above this value. */
  databaseLagMs: 1_000,
} as const;
