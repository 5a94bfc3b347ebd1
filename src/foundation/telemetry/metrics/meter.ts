import { limits } from '../limits.ts';
import { mergeMetrics } from './merge.ts';
import type { Metric, MetricInfo, MetricValuePoint } from './metric.ts';
import { type AttributeValue, Counter, Family, Histogram, metricAttributesOf } from './series.ts';

/**
 * Histogram bounds in seconds. They extend OpenTelemetry's bounds for request durations with finer ones below
 * its first bucket, where most responses fall, and just above 1 s, so that a call that reaches the default
 * deadline is not reported as 2.5 s.
 */
export const durationBounds: readonly number[] = [
  0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 1.1, 1.5, 2.5, 5, 7.5,
  10,
];

/** Reports one value, with the metric's attribute values in order. */
export type ReportValue = (value: number, ...attributes: readonly AttributeValue[]) => void;

/** Reads a value that is kept elsewhere, at each collection. */
export type Reading = (report: ReportValue) => void;

/** Access to the metrics of the other threads that serve the same port. */
export interface PeerThreadMetrics {
  /** The name of this thread. */
  readonly own: string;
  /** Collects the other threads' metrics, by thread name. */
  ask(): Promise<ReadonlyMap<string, readonly Metric[]>>;
}

/**
 * The metrics of a service. Counters and histograms are plain numbers; gauges are read at collection.
 * Registering an existing metric returns or extends the same one.
 */
export class Meter {
  readonly #metrics = new Map<string, { readonly owned?: unknown; readonly read: () => Metric }>();
  /** The other threads, if the service has several. */
  others: PeerThreadMetrics | undefined;
  readonly #readings = new Map<string, Reading[]>();

  counter(info: MetricInfo, attributes: readonly string[] = []): Family<Counter> {
    return this.#family(
      info,
      attributes,
      () => new Counter(),
      (family) => ({
        ...info,
        kind: 'counter',
        points: family.all().map(([each, { value }]) => ({ attributes: each, value })),
      }),
    );
  }

  /** `bounds` are the ascending upper bounds of the buckets, in the metric's unit. */
  histogram(
    info: MetricInfo,
    attributes: readonly string[] = [],
    bounds: readonly number[] = durationBounds,
  ): Family<Histogram> {
    return this.#family(
      info,
      attributes,
      () => new Histogram(bounds),
      (family) => ({
        ...info,
        kind: 'histogram',
        bounds,
        points: family
          .all()
          .map(([each, { buckets, sum }]) => ({ attributes: each, buckets: [...buckets], sum })),
      }),
    );
  }

  /** A value that goes up and down. */
  gauge(info: MetricInfo, attributes: readonly string[], read: Reading): void {
    this.#observe('gauge', info, attributes, read);
  }

  /** A count that is kept elsewhere and only ever grows. */
  total(info: MetricInfo, attributes: readonly string[], read: Reading): void {
    this.#observe('counter', info, attributes, read);
  }

  /** All metrics that have a value, as they are now. */
  collect(): Metric[] {
    const all = [...this.#metrics.values()].map(({ read }) => read());
    return all.filter(({ points }) => points.length > 0);
  }

  /** Like `collect`, but merges the metrics of all threads. */
  async collectAll(): Promise<Metric[]> {
    const { others } = this;
    if (others === undefined) return this.collect();
    return mergeMetrics(new Map([[others.own, this.collect()], ...(await others.ask())]));
  }

  #family<Series>(
    { name }: MetricInfo,
    attributes: readonly string[],
    make: () => Series,
    read: (family: Family<Series>) => Metric,
  ): Family<Series> {
    const known = this.#metrics.get(name);
    if (known !== undefined) return known.owned as Family<Series>;
    const family = new Family(attributes, make);
    this.#metrics.set(name, { owned: family, read: () => read(family) });
    return family;
  }

  #observe(kind: 'counter' | 'gauge', info: MetricInfo, names: readonly string[], read: Reading): void {
    const readings = this.#readings.get(info.name);
    if (readings !== undefined) {
      readings.push(read);
      return;
    }
    const all = [read];
    this.#readings.set(info.name, all);
    this.#metrics.set(info.name, { read: () => ({ ...info, kind, points: pointsOf(all, names) }) });
  }
}

function pointsOf(readings: readonly Reading[], names: readonly string[]): MetricValuePoint[] {
  const points: MetricValuePoint[] = [];
  const report: ReportValue = (value, ...values) => {
    if (Number.isFinite(value) && points.length < limits.seriesMax) {
      points.push({ attributes: metricAttributesOf(names, values), value });
    }
  };
  for (const read of readings) read(report);
  return points;
}
