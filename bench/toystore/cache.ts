import { must } from 'holdfast/std';
import type { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { createBenchDataFolder } from '../kvs/disk.ts';
import { requireProgram } from '../measure/programs.ts';
import { writeBenchmarkReport } from '../measure/report.ts';
import { median, runBenchmarkRounds } from '../measure/rounds.ts';
import { runJob, type ToystoreJob, type ToystoreJobSample } from './jobs.ts';
import { orderWrkScriptPath } from './orders.ts';
import { expectedCatalogProduct } from './settings.ts';
import { startToystore } from './store.ts';

const roundCount = 7;
const runSeconds = 1;
const warmUpSeconds = 5;

const lookupPath = `/products/${expectedCatalogProduct.name}`;
const jobs: readonly ToystoreJob[] = [
  { name: 'a lookup of one toy', path: lookupPath, connections: 1 },
  { name: 'an order', path: '', script: orderWrkScriptPath, connections: 1 },
  { name: 'an order', path: '', script: orderWrkScriptPath, connections: 5 },
];

const method = [
  '`npm run bench -- toystore-cache`. Two whole stores run side by side. One has `CACHE=off`, so its',
  'catalog has no cache to invalidate. wrk loads one at a time, on loopback. A lookup with the cache is',
  `always a hit. Medians of ${roundCount} rounds of ${runSeconds} s in alternating order, after`,
  `${warmUpSeconds} s to warm up. Ratios are within a round. CPU is that of all five processes.`,
];

/** Measures what the front end's cache saves a lookup, and what its invalidation adds to an order. */
export async function benchToystoreCache(): Promise<void> {
  requireProgram('wrk', 'wrk');
  const folder = createBenchDataFolder();
  const stores = new Map<string, ToystoreUnderTest>();
  const lines = [
    '| job | clients | p50 ms, cache on | off | on / off | its range | CPU us, on | off |',
    `|---|${'---:|'.repeat(7)}`,
  ];
  try {
    for (const cache of ['on', 'off']) stores.set(cache, await startToystore(folder, { CACHE: cache }));
    for (const job of jobs) {
      for (const store of stores.values()) await runJob(store, job, warmUpSeconds);
      const samples = await runBenchmarkRounds([...stores.keys()], roundCount, (cache) =>
        runJob(must(stores.get(cache), 'a store'), job, runSeconds),
      );
      lines.push(rowOf(job, samples.get('on') ?? [], samples.get('off') ?? []));
    }
  } finally {
    await Promise.all([...stores.values()].map((store) => store.stop()));
  }

  writeBenchmarkReport('toystore-cache', [
    { title: 'With and without the cache', lines },
    { title: 'Method', lines: method },
  ]);
}

function rowOf(
  { name, connections }: ToystoreJob,
  on: readonly ToystoreJobSample[],
  off: readonly ToystoreJobSample[],
): string {
  const ratios = on.map(({ p50Ms }, round) => p50Ms / must(off[round], 'a round').p50Ms);
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  const latencies = [on, off].map((samples) => median(samples.map(({ p50Ms }) => p50Ms)).toFixed(2));
  const cpuTimes = [on, off].map((samples) => median(samples.map(({ cpuUs }) => cpuUs)).toFixed(0));
  const cells = [name, connections, ...latencies, median(ratios).toFixed(2), range, ...cpuTimes];
  return `| ${cells.join(' | ')} |`;
}
