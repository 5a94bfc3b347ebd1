import type { Metric } from './metric.ts';

/** Merges the metrics of several threads. Each series names its thread in `holdfast.thread`. */
export function mergeMetrics(threads: ReadonlyMap<string, readonly Metric[]>): Metric[] {
  const merged = new Map<string, Metric>();
  for (const [thread, metrics] of threads) {
    for (const metric of metrics) {
      const own = metric.points.map((point) => ({
        ...point,
        attributes: { ...point.attributes, 'holdfast.thread': thread },
      }));
      const points = [...(merged.get(metric.name)?.points ?? []), ...own];
      // Metrics with the same name have the same kind, because the same code created them.
      merged.set(metric.name, { ...metric, points } as Metric);
    }
  }
  return [...merged.values()];
}
