import type { SeriesKind } from '../records.ts';
import type { Archive } from './archive.ts';

/** An instance that has sent telemetry. */
export interface KnownInstance {
  readonly service: string;
  readonly instance: string;
  /** Attributes of its latest start. */
  readonly resource: unknown;
  /** When the collector first and last received telemetry from the instance. */
  readonly firstMs: number;
  readonly lastMs: number;
}

export function findInstances(archive: Archive, sinceMs: number): KnownInstance[] {
  const found = new Map<string, KnownInstance>();
  const sql = 'SELECT * FROM sources WHERE last >= ? ORDER BY last DESC';
  for (const rows of archive.query((slice) => slice.all(sql, sinceMs))) {
    for (const row of rows) {
      const { service, instance } = row;
      const key = JSON.stringify([service, instance]);
      // The slices are read latest first.
      const known = found.get(key);
      found.set(key, {
        service: String(service),
        instance: String(instance),
        resource: known?.resource ?? JSON.parse(String(row.resource)),
        firstMs: Math.min(known?.firstMs ?? Number.POSITIVE_INFINITY, Number(row.first)),
        lastMs: known?.lastMs ?? Number(row.last),
      });
    }
  }
  return [...found.values()].toSorted((a, b) =>
    a.service === b.service ? order(a.instance, b.instance) : order(a.service, b.service),
  );
}

export interface KnownMetric {
  readonly name: string;
  readonly unit: string;
  readonly kind: SeriesKind;
}

/** Lists the known metrics by name. */
export function findMetrics(archive: Archive): KnownMetric[] {
  const found = new Map<string, KnownMetric>();
  for (const rows of archive.query((slice) => slice.all('SELECT DISTINCT name, unit, kind FROM series'))) {
    for (const { name, unit, kind } of rows) {
      found.set(JSON.stringify([name, unit, kind]), {
        name: String(name),
        unit: String(unit),
        kind: kind as SeriesKind,
      });
    }
  }
  return [...found.values()].toSorted((a, b) => order(a.name, b.name));
}

function order(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
