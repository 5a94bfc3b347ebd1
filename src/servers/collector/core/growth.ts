/**
 * Computes the increase between the points of a cumulative series, following OpenTelemetry's metrics data
 * model, "Resets and gaps" and "Cumulative streams: inserting true reset points". A series that is reset, as
 * at every process restart, loses nothing that it has counted since.
 */
export interface CumulativeMetricPoint<Value> {
  readonly timeMs: number;
  /** The start time of the count, or 0 if it is not given. */
  readonly startMs: number;
  readonly value: Value;
}

/** The increase over an interval. */
export interface CounterIncrease<Value> {
  readonly fromMs: number;
  readonly toMs: number;
  readonly value: Value;
}

/**
 * Yields the increases of time-ordered points. With the same start time and no decrease, the increase is the
 * difference from the previous point. Another start time or a decrease is a reset: the whole value was added
 * since that start, or since the previous point. The first point counts in full if its start is at or after
 * `sinceMs`, and is otherwise only a baseline. `minus` returns undefined for a decrease.
 */
export function* counterIncreasesOf<Value>(
  readings: Iterable<CumulativeMetricPoint<Value>>,
  sinceMs: number,
  minus: (later: Value, earlier: Value) => Value | undefined,
): Generator<CounterIncrease<Value>> {
  let before: CumulativeMetricPoint<Value> | undefined;
  for (const reading of readings) {
    const { timeMs, startMs, value } = reading;
    if (before === undefined) {
      if (startMs > 0 && startMs >= sinceMs) yield { fromMs: startMs, toMs: timeMs, value };
    } else {
      const difference = startMs === before.startMs ? minus(value, before.value) : undefined;
      const fromMs = difference === undefined ? Math.max(startMs, before.timeMs) : before.timeMs;
      yield { fromMs, toMs: timeMs, value: difference ?? value };
    }
    before = reading;
  }
}
