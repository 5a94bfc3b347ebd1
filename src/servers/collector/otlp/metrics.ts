import {
  AggregationTemporality,
  type ExponentialHistogramDataPoint,
  type ExportMetricsServiceRequest,
  type HistogramDataPoint,
  type Metric,
  type NumberDataPoint,
} from '../gen/otlp_pb.js';
import { limits } from '../limits.ts';
import type { MetricPointRecord, MetricSeries, MetricSeriesKind, TelemetrySource } from '../records.ts';
import {
  type TelemetryRejectionCounts,
  type TelemetryRejectionReason,
  timestampRejectionReason,
} from '../refusals.ts';
import { explicitHistogramBuckets, exponentialHistogramBuckets } from './buckets.ts';
import type { DecodedSizeBudget } from './budget.ts';
import {
  boundedJson,
  nanosecondsToMs,
  sortedKeysJson,
  telemetrySourceOf,
  toJsonAttributes,
} from './values.ts';

/** The flag of a data point that marks a gap. Such a point is not stored. */
const noValueFlag = 1;

/** The points of a request that can be stored; the others are counted in `refused`. */
export function readOtlpMetricPoints(
  request: ExportMetricsServiceRequest,
  refused: TelemetryRejectionCounts,
  nowMs: number,
  budget: DecodedSizeBudget,
): MetricPointRecord[] {
  const records: MetricPointRecord[] = [];
  chargePoints(request, budget);
  for (const { resource, scopeMetrics } of request.resourceMetrics) {
    const source = telemetrySourceOf(resource, budget);
    for (const metric of scopeMetrics.flatMap(({ metrics }) => metrics)) {
      const common = seriesOf(metric, source);
      for (const point of metric.data.value?.dataPoints ?? []) {
        if ((point.flags & noValueFlag) !== 0) continue;
        const timeMs = nanosecondsToMs(point.timeUnixNano);
        const measured = measuredOf(point);
        const wrong = typeof measured === 'string' ? measured : timestampRejectionReason(timeMs, nowMs);
        if (typeof measured === 'string' || wrong !== undefined) {
          refused.add(wrong ?? 'no-value');
          continue;
        }
        const series = { ...common, fields: sortedKeysJson(toJsonAttributes(point.attributes)) };
        budget.addChars(series.fields.length);
        records.push({ series, timeMs, startMs: nanosecondsToMs(point.startTimeUnixNano), ...measured });
      }
    }
  }
  return records;
}

/**
 * Counts the whole request against the size budget before the first histogram bucket is formatted, which is
 * the costly part.
 */
function chargePoints({ resourceMetrics }: ExportMetricsServiceRequest, budget: DecodedSizeBudget): void {
  for (const { metrics } of resourceMetrics.flatMap(({ scopeMetrics }) => scopeMetrics)) {
    for (const { name, unit, data } of metrics) {
      const points = data.value?.dataPoints ?? [];
      if (points.length === 0) continue;
      budget.addRecords(points.length);
      // Name and unit count against the size budget for every data point, because they are part of the key by
      // which its series is looked up.
      budget.addChars(points.length * boundedJson([name, unit]).length);
      for (const point of points) {
        for (const list of 'zeroCount' in point ? [point.positive, point.negative] : [point]) {
          const counts = list !== undefined && 'bucketCounts' in list ? list.bucketCounts : [];
          budget.addChars(
            counts.reduce((chars, count) => chars + (count === 0n ? 0 : limits.bucketChars), 0),
          );
        }
      }
    }
  }
}

type Measured = Pick<MetricPointRecord, 'value' | 'count' | 'buckets'>;

/** Returns a point's value, or the reason why it cannot be stored. */
function measuredOf(
  point: NonNullable<Metric['data']['value']>['dataPoints'][number],
): Measured | TelemetryRejectionReason {
  if ('value' in point) return numberOf(point);
  if ('explicitBounds' in point) return histogramOf(point);
  if ('zeroCount' in point) return exponentialOf(point);
  // A summary's quantiles cannot be aggregated across processes, so only its count and sum are kept.
  return { ...totalsOf(point), buckets: '[]' };
}

function numberOf({ value }: NumberDataPoint): Measured | TelemetryRejectionReason {
  const number = Number(value.value);
  return Number.isFinite(number) ? { value: number, count: 0, buckets: null } : 'no-value';
}

function histogramOf(point: HistogramDataPoint): Measured | TelemetryRejectionReason {
  if (point.bucketCounts.length > limits.bucketsMax) return 'too-large';
  const buckets = explicitHistogramBuckets(point);
  return buckets === undefined ? 'no-value' : { ...totalsOf(point), buckets: JSON.stringify(buckets) };
}

function exponentialOf(point: ExponentialHistogramDataPoint): Measured | TelemetryRejectionReason {
  const { positive, negative } = point;
  const count = (positive?.bucketCounts.length ?? 0) + (negative?.bucketCounts.length ?? 0);
  if (count > limits.bucketsMax) return 'too-large';
  return { ...totalsOf(point), buckets: JSON.stringify(exponentialHistogramBuckets(point)) };
}

function totalsOf(point: { readonly sum?: number | undefined; readonly count: bigint }) {
  const { sum = 0, count } = point;
  return { value: Number.isFinite(sum) ? sum : 0, count: Number(count) };
}

function seriesOf({ name, unit, data }: Metric, source: TelemetrySource): Omit<MetricSeries, 'fields'> {
  const isDelta =
    data.value !== undefined &&
    'aggregationTemporality' in data.value &&
    data.value.aggregationTemporality === AggregationTemporality.DELTA;
  return { source, name, unit, kind: kindOf(data), isDelta };
}

function kindOf(data: Metric['data']): MetricSeriesKind {
  if (data.case === 'gauge') return 'gauge';
  if (data.case === 'sum') return data.value.isMonotonic ? 'counter' : 'total';
  return 'histogram';
}
