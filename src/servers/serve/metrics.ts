import type { Metric } from '../../foundation/telemetry/index.ts';

/** Joins the metrics of several services into one list, in which each series names its service. */
export function mergeMetricsWithServiceLabel(metricsBy: ReadonlyMap<string, readonly Metric[]>): Metric[] {
  const joined = new Map<string, Metric>();

  for (const [service, metrics] of metricsBy) {
    for (const metric of metrics) {
      const points = metric.points.map((point) => ({
        ...point,
        attributes: { ...point.attributes, 'service.name': service },
      }));

      const first = joined.get(metric.name);
      // A metric whose kind or buckets differ from an earlier one of the same name is prefixed with its
      // service, because the two cannot be merged.
      const name =
        first === undefined || haveSameShape(first, metric) ? metric.name : `${service}.${metric.name}`;
      const earlier = joined.get(name)?.points ?? [];
      joined.set(name, { ...metric, name, points: [...earlier, ...points] } as Metric);
    }
  }
  return [...joined.values()];
}

function haveSameShape(one: Metric, other: Metric): boolean {
  const boundsOf = (metric: Metric): string => (metric.kind === 'histogram' ? metric.bounds.join() : '');
  return one.kind === other.kind && one.unit === other.unit && boundsOf(one) === boundsOf(other);
}
