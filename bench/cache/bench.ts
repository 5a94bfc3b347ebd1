import { report } from '../measure/report.ts';
import { measurePublications, publicationsMethod } from './publications.ts';
import { measureReads, readsMethod } from './reads.ts';

/** Measures the cost of a cached read against a Map, and the latency of invalidation. */
export async function benchCache(): Promise<void> {
  const reads = await measureReads();
  const publications = await measurePublications();
  report('cache', [
    { title: 'Nanoseconds of processor time a read', lines: reads },
    { title: 'From a publication until every cache has dropped the key', lines: publications },
    {
      title: 'Method',
      lines: ['`npm run bench -- cache`.', ...readsMethod, ...publicationsMethod],
    },
  ]);
}
