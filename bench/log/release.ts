import path from 'node:path';
import { must } from 'holdfast/std';
import type { KeyValueStoreCandidate } from '../kvs/candidates.ts';
import { fillStore } from '../kvs/client.ts';
import { createBenchDataFolder } from '../kvs/disk.ts';
import { measureThroughput, throughputDataset, throughputRoundCount } from '../kvs/throughput.ts';
import { findBaseline } from '../measure/baseline.ts';
import type { LoadMetricsByCandidate } from '../measure/contest.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { runSimultaneousRounds, throughputSummaryRows } from '../measure/rounds.ts';
import { measureLogWrites } from './bench.ts';
import { ownLogCandidates, type ReplicatedLogCandidate } from './candidates.ts';
import { logBenchConcurrencyLevels } from './settings.ts';

type Checkouts = Readonly<Record<'now' | 'baseline', string>>;
type Contest = readonly [title: string, figures: LoadMetricsByCandidate];

/** Compares kvs and the replicated log with those of the installed checkout in `BASELINE`. */
export async function benchStoresAgainstRelease(): Promise<void> {
  const baseline = findBaseline();
  if (baseline === undefined) return;

  const checkouts = { now: path.resolve(import.meta.dirname, '../..'), baseline: baseline.root };
  const contests = [...(await compareKvs(checkouts)), ...(await compareLog(checkouts))];
  const rows = contests.map(([title, figures]) => ({
    ...must(throughputSummaryRows(figures, 'baseline')[0], 'a result'),
    title,
  }));

  const table = [
    `| | operations/s / ${baseline.version} | CPU / ${baseline.version} |`,
    '|---|---:|---:|',
    ...rows.map(
      ({ title, ratio, cpuRatio }) => `| ${title} | ${ratio.toFixed(2)} | ${cpuRatio.toFixed(2)} |`,
    ),
  ];
  const worst = Math.min(...rows.map(({ ratio }) => ratio));
  const method = [
    '`BASELINE=<checkout> npm run bench -- stores-release` starts three replicas of each checkout, and gives',
    'them the load of the [kvs](kvs.md) and [log](log.md) benchmarks at the same time.',
    'A PUT waits for two disks.',
    `Each figure is the median of the ratios in ${throughputRoundCount} rounds (\`HOLDFAST_BENCH_ROUNDS\`).`,
  ];
  writeBenchmarkReport('stores-release', [
    { title: 'Results', lines: table },
    {
      title: 'Summary',
      lines: [formatFigure('the lowest share of the throughput of the release', worst.toFixed(2))],
    },
    { title: 'Method', lines: method },
  ]);
}

async function compareKvs(checkouts: Checkouts): Promise<Contest[]> {
  await using cleanup = new AsyncDisposableStack();
  const candidates: KeyValueStoreCandidate[] = [];

  for (const [name, root] of Object.entries(checkouts)) {
    const { startKvs }: typeof import('../kvs/stores/kvs.ts') = await import(
      `${root}/bench/kvs/stores/kvs.ts`
    );
    const store = await startKvs(createBenchDataFolder());
    cleanup.defer(() => store.stop());

    const target = { protocol: 'kvs', addresses: store.addresses } as const;
    await fillStore(target, throughputDataset);
    candidates.push({ name, store, target: { ...target, copies: 2 }, operations: ['put'] });
    candidates.push({ name, store, target, operations: ['get'] });
  }

  return (await measureThroughput(candidates, runSimultaneousRounds)).map(
    ({ operation, inFlight, figures }) => [
      `kvs, ${operation.toUpperCase()}, ${inFlight} in flight`,
      figures,
    ],
  );
}

async function compareLog(checkouts: Checkouts): Promise<Contest[]> {
  await using cleanup = new AsyncDisposableStack();
  const candidates: [checkout: string, candidate: ReplicatedLogCandidate][] = [];

  for (const [name, root] of Object.entries(checkouts)) {
    const stores: typeof import('./log-store.ts') = await import(`${root}/bench/log/log-store.ts`);
    const cluster = await stores.startReplicatedLogCluster(createBenchDataFolder());
    cleanup.defer(() => cluster.store.stop());

    for (const candidate of ownLogCandidates(cluster)) {
      // An unmeasured run lets the JIT compile the hot paths.
      await measureLogWrites(candidate, Math.max(...logBenchConcurrencyLevels));
      candidates.push([name, candidate]);
    }
  }

  const contests: Contest[] = [];
  for (const [title, pair] of Map.groupBy(candidates, ([, { name }]) => name)) {
    const byCheckout = new Map(pair);
    for (const inFlight of logBenchConcurrencyLevels) {
      const figures = await runSimultaneousRounds([...byCheckout.keys()], throughputRoundCount, (name) =>
        measureLogWrites(must(byCheckout.get(name), 'a candidate'), inFlight),
      );
      contests.push([`${title}, ${inFlight} in flight`, figures]);
    }
  }
  return contests;
}
