import path from 'node:path';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { must } from 'holdfast/std';
import { findBaseline } from '../measure/baseline.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { runBenchmarkRounds, type ThroughputSample, throughputSummaryRows } from '../measure/rounds.ts';
import { measureWorkflows } from '../transactions/bench.ts';
import { withLoad } from './bench.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 5);

type Measure = (root: string) => Promise<ThroughputSample>;

const jobs =
  (candidate: string, size: number): Measure =>
  async (root) => {
    const { jobQueueCandidates }: typeof import('./candidates.ts') = await import(
      `${root}/bench/jobs/candidates.ts`
    );
    return withLoad(candidate, (load) => load.throughput(size), jobQueueCandidates);
  };

const sagas: Measure = async (root) => {
  const subjects: typeof import('../transactions/subjects.ts') = await import(
    `${root}/bench/transactions/subjects.ts`
  );
  await using cleanUp = new AsyncDisposableStack();
  const { env } = cleanUp.adopt(await newPostgres(), (place) => place.remove());
  const engine = await subjects.startHoldfastWorkflowEngine(env);
  cleanUp.defer(async () => void (await engine.close()));

  // For five seconds after a migration has altered a table, statements are sent unprepared.
  for (let round = 0; round < 2; round++) await measureWorkflows(engine);
  return await measureWorkflows(engine);
};

const contests: Readonly<Record<string, Measure>> = {
  'jobs, 1 in each call': jobs('holdfast', 1),
  'jobs, 100 in each call': jobs('holdfast', 100),
  'jobs with handle, 100 in each call': jobs('holdfast, handle', 100),
  sagas,
};

/** Compares jobs and sagas with those of the installed checkout in `BASELINE`. */
export async function benchBackgroundAgainstRelease(): Promise<void> {
  const baseline = findBaseline();
  if (baseline === undefined) return;

  const roots: Record<string, string> = {
    now: path.resolve(import.meta.dirname, '../..'),
    baseline: baseline.root,
  };
  const table = [`| | throughput / ${baseline.version} | CPU / ${baseline.version} |`, '|---|---:|---:|'];
  const ratios: number[] = [];

  for (const [title, measure] of Object.entries(contests)) {
    const samples = await runBenchmarkRounds(Object.keys(roots), rounds, (name) =>
      measure(must(roots[name], name)),
    );
    const { ratio, cpuRatio } = must(throughputSummaryRows(samples, 'baseline')[0], 'a result');
    ratios.push(ratio);
    table.push(`| ${title} | ${ratio.toFixed(2)} | ${cpuRatio.toFixed(2)} |`);
  }

  const method = [
    '`BASELINE=<checkout> npm run bench -- background-release` gives both checkouts the load of the',
    '[jobs](jobs.md) and [transactions](transactions.md) benchmarks in turns, on the local PostgreSQL.',
    `Each figure is the median of the ratios in ${rounds} rounds (\`HOLDFAST_BENCH_ROUNDS\`).`,
  ];
  const lowest = formatFigure(
    'the lowest share of the throughput of the release',
    Math.min(...ratios).toFixed(2),
  );
  writeBenchmarkReport('background-release', [
    { title: 'Results', lines: table },
    { title: 'Summary', lines: [lowest] },
    { title: 'Method', lines: method },
  ]);
}
