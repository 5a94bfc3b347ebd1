import type { Meter } from '../../foundation/telemetry/index.ts';
import type { Cache } from '../cache/index.ts';

/** Registers the metrics of a cache. `name` distinguishes it from others in the process. */
export function watchCache(meter: Meter, name: string, cache: Pick<Cache<unknown>, 'statistics'>): void {
  const attributes = ['holdfast.cache'];
  const total = (what: 'hits' | 'misses' | 'loads' | 'voided' | 'evicted', description: string): void =>
    meter.total({ name: `holdfast.cache.${what}`, unit: `{${what}}`, description }, attributes, (report) =>
      report(cache.statistics[what], name),
    );

  total('hits', 'Reads that were served from the cache.');
  total('misses', 'Reads that had to be loaded.');
  total('loads', 'Loads; fewer than misses where several reads shared one.');
  total('voided', 'Loads that were not kept, since something had changed meanwhile.');
  total('evicted', 'Entries that were evicted to free capacity for others.');
  meter.gauge(
    { name: 'holdfast.cache.entries', unit: '{entry}', description: 'What is kept now.' },
    attributes,
    (report) => {
      const { existing, absent } = cache.statistics;
      report(existing + absent, name);
    },
  );
}
