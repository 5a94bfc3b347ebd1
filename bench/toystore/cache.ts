import { must } from 'holdfast/std';
import type { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { createBenchDataFolder } from '../kvs/disk.ts';
import { requireProgram, wrk } from '../measure/programs.ts';
import { writeBenchmarkReport } from '../measure/report.ts';
import { median, runBenchmarkRounds, type ThroughputSample } from '../measure/rounds.ts';
import { orderWrkScriptPath } from './orders.ts';
import { expectedCatalogProduct } from './settings.ts';
import { cpuTimesOf, startToystore } from './store.ts';

const roundCount = 7;
const runSeconds = 1;
const warmUpSeconds = 5;

interface Job {
  readonly name: string;
  readonly path: string;
  readonly script?: string;
  readonly connections: number;
}

interface Sample extends ThroughputSample {
  readonly p50Ms: number;
}

const lookupPath = `/products/${expectedCatalogProduct.name}`;
const jobs: readonly Job[] = [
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
      for (const store of stores.values()) await run(store, job, warmUpSeconds);
      const samples = await runBenchmarkRounds([...stores.keys()], roundCount, (cache) =>
        run(must(stores.get(cache), 'a store'), job, runSeconds),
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

async function run(store: ToystoreUnderTest, job: Job, seconds: number): Promise<Sample> {
  const { name, path, ...options } = job;
  const beforeUs = await totalCpuUsOf(store);
  const { perS, p50Ms, requests, errors } = wrk(`${store.frontEnd.url}${path}`, { ...options, seconds });
  if (errors > 0) throw new Error(`${errors} requests for ${name} failed.`);
  return { perS, p50Ms, cpuUs: ((await totalCpuUsOf(store)) - beforeUs) / requests };
}

async function totalCpuUsOf(store: ToystoreUnderTest): Promise<number> {
  const times = await cpuTimesOf(store);
  const secondFollowerUs = times.get('each follower') ?? 0;
  return [...times.values()].reduce((sum, us) => sum + us, secondFollowerUs);
}

function rowOf({ name, connections }: Job, on: readonly Sample[], off: readonly Sample[]): string {
  const ratios = on.map(({ p50Ms }, round) => p50Ms / must(off[round], 'a round').p50Ms);
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  const latencies = [on, off].map((samples) => median(samples.map(({ p50Ms }) => p50Ms)).toFixed(2));
  const cpuTimes = [on, off].map((samples) => median(samples.map(({ cpuUs }) => cpuUs)).toFixed(0));
  const cells = [name, connections, ...latencies, median(ratios).toFixed(2), range, ...cpuTimes];
  return `| ${cells.join(' | ')} |`;
}
