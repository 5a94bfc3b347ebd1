import path from 'node:path';
import { must } from 'holdfast/std';
import type { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { createBenchDataFolder } from '../kvs/disk.ts';
import { findBaseline } from '../measure/baseline.ts';
import { requireProgram } from '../measure/programs.ts';
import { writeBenchmarkReport } from '../measure/report.ts';
import { median, medianRatio, runBenchmarkRounds, runRotatingRounds } from '../measure/rounds.ts';
import { measureOneFailover } from './failover.ts';
import { runJob, type ToystoreJob, type ToystoreJobSample } from './jobs.ts';
import { orderWrkScriptPath } from './orders.ts';
import { startToystore } from './store.ts';

const roundCount = 15;
const runSeconds = 2;
/** V8 optimizes a function after a number of calls, so a warm-up of a fixed time is short on a slow disk. */
const warmUpRequests = 30_000;
const failoverCount = 20;

const missScriptPath = path.join(import.meta.dirname, 'misses.lua');
const jobs: readonly ToystoreJob[] = [
  { name: 'an order', path: '', script: orderWrkScriptPath, connections: 5 },
  { name: 'an order', path: '', script: orderWrkScriptPath, connections: 1 },
  { name: 'a cache miss', path: '', script: missScriptPath, connections: 5 },
  { name: 'a cache miss', path: '', script: missScriptPath, connections: 1 },
];

type Stores = ReadonlyMap<string, ToystoreUnderTest>;

const method = [
  '`BASELINE=<checkout> npm run bench -- toystore-release`. A whole store of each checkout runs from its',
  'sources, with a cache of one toy. Orders, misses and failovers each get new stores.',
  'wrk loads one store at a time, on loopback.',
  `Medians of ${roundCount} alternating rounds of ${runSeconds} s,`,
  `after ${warmUpRequests} requests to each store to warm up.`,
  'Ratios are within a round. CPU is that of all five processes.',
  `Failover is the time from \`kill -9\` of the leader to the next order,`,
  `${failoverCount} times at each store.`,
];

/** Compares the toy store with that of the installed checkout in `BASELINE`. */
export async function benchToystoreAgainstRelease(): Promise<void> {
  const baseline = findBaseline();
  if (baseline === undefined) return;
  requireProgram('wrk', 'wrk');

  const { version } = baseline;
  const figures = ['CPU us', 'p50 ms', 'p99 ms'].flatMap((figure) => [figure, `in ${version}`]);
  const lines = [
    `| job | clients | CPU / ${version} | p99 / ${version} | ${figures.join(' | ')} |`,
    `|---|${'---:|'.repeat(9)}`,
  ];
  for (const sameRequests of Map.groupBy(jobs, ({ name }) => name).values()) {
    await withStores(baseline.root, async (stores) => {
      await warmUpInTurns(must(sameRequests[0], 'a job'), stores);
      for (const job of sameRequests) lines.push(await compareJob(job, stores));
    });
  }
  const failoverLines = await withStores(baseline.root, (stores) => compareFailover(stores, version));

  writeBenchmarkReport('toystore-release', [
    { title: 'Requests', lines },
    { title: 'Failover', lines: failoverLines },
    { title: 'Method', lines: method },
  ]);
}

/** Runs a new store of each checkout for as long as `use` runs. */
async function withStores<Result>(
  baselineRoot: string,
  use: (stores: Stores) => Promise<Result>,
): Promise<Result> {
  await using cleanUp = new AsyncDisposableStack();
  const folder = createBenchDataFolder();

  const stores = new Map<string, ToystoreUnderTest>();
  for (const [name, root] of Object.entries({ now: '', baseline: baselineRoot })) {
    const store = await startToystore(folder, { CACHE_SIZE: '1', HOLDFAST_BUILD: 'off' }, root);
    stores.set(
      name,
      cleanUp.adopt(store, (each) => each.stop()),
    );
  }
  return await use(stores);
}

async function warmUpInTurns(job: ToystoreJob, stores: Stores): Promise<void> {
  let requestsOfSlowest = 0;
  while (requestsOfSlowest < warmUpRequests) {
    const ratesPerS: number[] = [];
    for (const store of stores.values()) ratesPerS.push((await runJob(store, job, runSeconds)).perS);
    requestsOfSlowest += runSeconds * Math.min(...ratesPerS);
  }
}

async function compareJob(job: ToystoreJob, stores: Stores): Promise<string> {
  const samples = await runBenchmarkRounds([...stores.keys()], roundCount, (name) =>
    runJob(must(stores.get(name), 'a store'), job, runSeconds),
  );

  const now = samples.get('now') ?? [];
  const before = samples.get('baseline') ?? [];
  const ratio = (figure: keyof ToystoreJobSample): string =>
    medianRatio(now, before, (sample) => sample[figure]).toFixed(2);
  const both = (figure: keyof ToystoreJobSample, digits: number): string[] =>
    [now, before].map((each) => median(each.map((sample) => sample[figure])).toFixed(digits));

  const figures = [...both('cpuUs', 0), ...both('p50Ms', 2), ...both('p99Ms', 2)];
  return `| ${[job.name, job.connections, ratio('cpuUs'), ratio('p99Ms'), ...figures].join(' | ')} |`;
}

async function compareFailover(stores: Stores, version: string): Promise<string[]> {
  const timesMs = await runRotatingRounds([...stores.keys()], failoverCount, (name) =>
    measureOneFailover(must(stores.get(name), 'a store')),
  );

  const rows = [...timesMs].map(([name, times]) => {
    const label = name === 'now' ? 'now' : version;
    return `| ${label} | ${median(times).toFixed(0)} | ${Math.max(...times).toFixed(0)} |`;
  });
  return ['| | median ms | longest ms |', '|---|---:|---:|', ...rows];
}
