import type { Attributes, Metric } from '../metrics/metric.ts';
import { attributesJson, unixNano } from './values.ts';

/** AGGREGATION_TEMPORALITY_CUMULATIVE, with which the next export makes up for a lost one. */
const cumulative = 2;

/** Serialises the metrics as comma-separated JSON objects. */
export function metricsJson(
  metrics: readonly Metric[],
  { startedAtMs, nowMs }: { readonly startedAtMs: number; readonly nowMs: number },
): string {
  const times = { startTimeUnixNano: unixNano(startedAtMs), timeUnixNano: unixNano(nowMs) };
  const textOf = (metric: Metric): string => {
    const { name, unit, description } = metric;
    return `${JSON.stringify({ name, unit, description }).slice(0, -1)},${dataText(metric, times)}}`;
  };
  return metrics.map(textOf).join();
}

function dataText(metric: Metric, times: { readonly timeUnixNano: string }): string {
  const point = (attributes: Attributes, values: object): string =>
    `{"attributes":${attributesJson(attributes)},${JSON.stringify({ ...times, ...values }).slice(1)}`;
  if (metric.kind === 'histogram') {
    const points = metric.points.map(({ attributes, buckets, sum }) =>
      point(attributes, {
        count: String(buckets.reduce((count, each) => count + each, 0)),
        sum,
        bucketCounts: buckets.map(String),
        explicitBounds: metric.bounds,
      }),
    );
    return `"histogram":{"aggregationTemporality":${cumulative},"dataPoints":[${points.join()}]}`;
  }
  const points = metric.points.map(({ attributes, value }) => point(attributes, { asDouble: value }));
  if (metric.kind === 'gauge') return `"gauge":{"dataPoints":[${points.join()}]}`;
  return `"sum":{"aggregationTemporality":${cumulative},"isMonotonic":true,"dataPoints":[${points.join()}]}`;
}
