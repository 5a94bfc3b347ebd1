import type { MetricSeries } from '../records.ts';
import type { TelemetryFileSetReader } from './archive.ts';

/** An instance that has sent telemetry. */
export interface TelemetrySenderInstance {
  readonly service: string;
  readonly instance: string;
  /** The OpenTelemetry resource attributes from the instance's latest start. */
  readonly resource: unknown;
  /** When the collector first and last received telemetry from the instance. */
  readonly firstMs: number;
  readonly lastMs: number;
}

export function findTelemetrySenders(
  archive: TelemetryFileSetReader,
  sinceMs: number,
): TelemetrySenderInstance[] {
  const found = new Map<string, TelemetrySenderInstance>();
  const sql = `SELECT service, instance, resource, first AS firstMs, last AS lastMs FROM sources
    WHERE last >= ? ORDER BY last DESC`;
  // The rows are read latest first.
  for (const row of [
    ...archive.query((slice) => slice.all<TelemetrySenderInstance>(sql, sinceMs)),
  ].flat()) {
    const key = JSON.stringify([row.service, row.instance]);
    const latest = found.get(key) ?? { ...row, resource: JSON.parse(String(row.resource)) };
    found.set(key, { ...latest, firstMs: Math.min(latest.firstMs, row.firstMs) });
  }
  return [...found.values()].toSorted((a, b) =>
    a.service === b.service ? order(a.instance, b.instance) : order(a.service, b.service),
  );
}

export type StoredMetricDescriptor = Pick<MetricSeries, 'name' | 'unit' | 'kind'>;

/** Lists the known metrics by name. */
export function listStoredMetrics(archive: TelemetryFileSetReader): StoredMetricDescriptor[] {
  const sql = 'SELECT DISTINCT name, unit, kind FROM series';
  const rows = [...archive.query((slice) => slice.all<StoredMetricDescriptor>(sql))].flat();
  const found = new Map(rows.map((row) => [JSON.stringify(row), row]));
  return [...found.values()].toSorted((a, b) => order(a.name, b.name));
}

function order(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
