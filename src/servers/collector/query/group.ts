import { type BucketedHistogram, HistogramAccumulator } from '../core/distribution.ts';
import type { CounterIncrease, CumulativeMetricPoint } from '../core/growth.ts';
import type { ChartTimeSteps } from '../core/steps.ts';
import { limits } from '../limits.ts';
import type { MetricSeriesKind } from '../records.ts';
import type { MetricAggregation, MetricSeriesQuery } from './series-query.ts';

/** One time series for each measure, such as `rate` or `p99`. Time buckets without data are null. */
export interface MetricSeriesGroupResult {
  /** The attributes of the query's `by`, with this group's values. */
  readonly by: Readonly<Record<string, string>>;
  /**
   * A counter has `rate`. A histogram has `rate`, `mean` and quantiles such as `p99`. Other kinds of metric
   * have `value`.
   */
  readonly measures: Readonly<Record<string, readonly (number | null)[]>>;
}

/** A group of series that are aggregated into one. */
export class MetricSeriesGroup {
  readonly #values: readonly string[];
  readonly #steps: ChartTimeSteps;
  readonly #mixtures: (HistogramAccumulator | undefined)[] = [];
  /** The last value of each series in each time bucket. */
  readonly #last: number[][] = [];
  #firstMs = Number.POSITIVE_INFINITY;
  /** For each series, the time of its last point and the gap from the previous one, if any. */
  readonly #ends: { readonly lastMs: number; readonly gapMs: number | undefined }[] = [];

  /** `values` holds the attribute values that its series share, one for each name in `by`. */
  constructor(values: readonly string[], steps: ChartTimeSteps) {
    this.#values = values;
    this.#steps = steps;
  }

  /** Adds the increases of a cumulative series. */
  addGrowth(
    growth: Iterable<CounterIncrease<BucketedHistogram>>,
    readings: readonly CumulativeMetricPoint<unknown>[],
  ): void {
    this.#note(readings);
    for (const { fromMs, toMs, value } of growth) {
      this.#firstMs = Math.min(this.#firstMs, fromMs);
      this.#steps.spread(fromMs, toMs, (step, share) => {
        const mixture = this.#mixtures[step] ?? new HistogramAccumulator();
        this.#mixtures[step] = mixture;
        mixture.add(value, share);
      });
    }
  }

  /** Adds a gauge series. Each point holds until the next one is due, plus half a period. */
  addValues(readings: readonly CumulativeMetricPoint<BucketedHistogram>[]): void {
    const { startMs, stepMs, count } = this.#steps;
    const gapMs = this.#note(readings);
    let at = 0;
    for (let step = 0; step < count; step++) {
      const endMs = startMs + (step + 1) * stepMs;
      while ((readings[at + 1]?.timeMs ?? Number.POSITIVE_INFINITY) < endMs) at += 1;
      const reading = readings[at];
      if (reading === undefined || reading.timeMs >= endMs) continue;
      if (reading.timeMs + 1.5 * gapMs < endMs - stepMs) continue;
      const values = this.#last[step] ?? [];
      this.#last[step] = values;
      values.push(reading.value.sum);
    }
  }

  result(kind: MetricSeriesKind, { by, quantiles, combine }: MetricSeriesQuery): MetricSeriesGroupResult {
    const named = Object.fromEntries(by.map((name, index) => [name, this.#values[index] ?? '']));
    if (kind === 'gauge' || kind === 'total') {
      return { by: named, measures: { value: this.#each((step) => combined(this.#last[step], combine)) } };
    }
    const perSecond = 1_000 / this.#steps.stepMs;
    const { startMs, stepMs } = this.#steps;
    const reportedUntilMs = this.#reportedUntil();
    const isKnown = (step: number): boolean => {
      const endMs = startMs + (step + 1) * stepMs;
      return endMs > this.#firstMs && endMs <= reportedUntilMs;
    };
    const rate = this.#each((step) =>
      isKnown(step) ? (this.#mixtures[step]?.count ?? 0) * perSecond : undefined,
    );
    if (kind === 'counter') return { by: named, measures: { rate } };
    const measured = (measure: (mixture: HistogramAccumulator) => number | undefined) =>
      this.#each((step) => {
        const mixture = isKnown(step) ? this.#mixtures[step] : undefined;
        return mixture === undefined || mixture.count === 0 ? undefined : measure(mixture);
      });
    const shares = quantiles.map((share) => [
      `p${Number((share * 100).toFixed(3))}`,
      measured((mixture) => mixture.quantile(share)),
    ]);
    const mean = measured(({ sum, count }) => sum / count);
    return { by: named, measures: { rate, mean, ...Object.fromEntries(shares) } };
  }

  /**
   * Returns the time up to which all live series have reported. Later time buckets would show a false drop,
   * because their points have not arrived yet. A series that is overdue by half its period counts as ended,
   * and does not limit the result.
   */
  #reportedUntil(): number {
    let newestMs = 0;
    let usualGapMs: number = limits.pointGapMs;
    for (const { lastMs, gapMs } of this.#ends) {
      newestMs = Math.max(newestMs, lastMs);
      if (gapMs !== undefined) usualGapMs = Math.min(usualGapMs, gapMs);
    }
    let untilMs = newestMs;
    for (const { lastMs, gapMs = usualGapMs } of this.#ends) {
      if (lastMs + 1.5 * gapMs >= newestMs) untilMs = Math.min(untilMs, lastMs);
    }
    return untilMs;
  }

  /** Records where a series ends, and returns the interval between its points. */
  #note(readings: readonly CumulativeMetricPoint<unknown>[]): number {
    const lastMs = readings.at(-1)?.timeMs ?? 0;
    const before = readings.at(-2);
    const gapMs = before && Math.min(limits.pointGapMs, lastMs - before.timeMs);
    this.#ends.push({ lastMs, gapMs });
    return gapMs ?? limits.pointGapMs;
  }

  #each(value: (step: number) => number | undefined): (number | null)[] {
    return Array.from({ length: this.#steps.count }, (_, step) => value(step) ?? null);
  }
}

function combined(values: readonly number[] | undefined, how: MetricAggregation): number | undefined {
  if (values === undefined) return undefined;
  if (how === 'max') return Math.max(...values);
  if (how === 'min') return Math.min(...values);
  const sum = values.reduce((total, value) => total + value, 0);
  return how === 'sum' ? sum : sum / values.length;
}
