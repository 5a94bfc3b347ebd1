/**
 * Computes the increase between the points of a cumulative series, following OpenTelemetry's metrics data
 * model, "Resets and gaps" and "Cumulative streams: inserting true reset points". A series that is reset, as
 * at every process restart, loses nothing that it has counted since.
 */
export interface Reading<Value> {
  readonly timeMs: number;
  /** The start time of the count, or 0 if it is not given. */
  readonly startMs: number;
  readonly value: Value;
}

/** The increase over an interval. */
export interface Growth<Value> {
  readonly fromMs: number;
  readonly toMs: number;
  readonly value: Value;
}

/**
 * Of points in the order of their times:
 * - counted since the same start, and not fewer: the difference to the point before;
 * - another start, or fewer: it began again. All of it was added since that start, or since the point before;
 * - the first one: all of it since its start, when that lies at or after `sinceMs`; otherwise it only says
 *   where the next one begins.
 *
 * `minus` returns undefined when the earlier value is no part of the later one.
 */
export function* growthOf<Value>(
  readings: Iterable<Reading<Value>>,
  sinceMs: number,
  minus: (later: Value, earlier: Value) => Value | undefined,
): Generator<Growth<Value>> {
  let before: Reading<Value> | undefined;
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
