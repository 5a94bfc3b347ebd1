/** Periods and bounds of the page. */
export const limits = {
  pastMs: 15 * 60_000,
  /**
   * Interval of full snapshots, which are also kept at each state change. Service metrics are always kept.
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
  /** Lines of a live tail that stay on the page. */
  tailLinesMax: 500,
  pollMs: 5_000,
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
