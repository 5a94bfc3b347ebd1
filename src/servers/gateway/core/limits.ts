/** Bounds and constants of the gateway's decisions. */
export const limits = {
  /** The number of clients tracked across all rate limits, at 25 bytes each. */
  rateClientsMax: 131_072,
  /** The window in which requests are counted. An instance gets at most one load alert per window. */
  loadWindowMs: 1_000,

  /** The initial value of an adaptive concurrency limit, and its minimum. */
  concurrencyFirst: 100,
  concurrencyMin: 4,
  /** The limit is updated once per window, if the window has this many responses. */
  latencyWindowMs: 100,
  latencySamplesMin: 10,
  latencyNoiseMs: 5,
  /**
   * The baseline latency is a moving average over this many windows. The first `usualLatencyFirst` windows
   * are weighted equally.
   */
  usualLatencyWindows: 6_000,
  usualLatencyFirst: 10,
  /**
   * The amount by which each update tries to raise the concurrency limit, and the smoothing factor applied to
   * each change.
   */
  concurrencyHeadroom: 4,
  concurrencySmoothing: 0.2,
  /**
   * The smallest factor by which one update multiplies the concurrency limit, and the fraction of the limit
   * that must be in use for it to grow.
   */
  gradientMin: 0.5,
  concurrencyUsedMin: 0.5,
} as const;
