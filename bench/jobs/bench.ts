import { setTimeout } from 'node:timers/promises';
import { must } from 'holdfast/std';
import { percentile } from '../measure/percentile.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import { runBenchmarkRounds, type ThroughputSample, throughputSummaryRows } from '../measure/rounds.ts';
import { type JobQueueCandidate, jobQueueCandidates } from './candidates.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 3);
const roundMs = Number(process.env.HOLDFAST_BENCH_ROUND_MS ?? 2_000);
const waitingCount = Number(process.env.HOLDFAST_BENCH_WAITING ?? 1_000_000);
const producers = 8;
const backlogMax = 5_000;
const drainMsMax = 120_000;
const peers = ['graphile-worker', 'pg-boss'];

/** Measures jobs from the call that enqueues them to the start of their handler. */
export async function benchJobs(): Promise<void> {
  const names = ['holdfast', ...peers, 'bullmq'];
  const sections: { title: string; lines: string[] }[] = [];
  const keyFigures: string[] = [];
  // Idle cost is measured first, before other candidates have left garbage for the process to collect.
  const idle = await withLoad('holdfast', (load) => load.idleShares());
  for (const size of [1, 100]) {
    const samples = await runBenchmarkRounds(Object.keys(jobQueueCandidates), rounds, (name) =>
      withLoad(name, (load) => load.throughput(size)),
    );
    const fastest = throughputSummaryRows(samples, 'holdfast')
      .filter(({ name }) => peers.includes(name))
      .sort((a, b) => b.perS - a.perS)[0];
    const reference = must(fastest, 'a peer').name;
    const measured = throughputSummaryRows(samples, reference);
    const { ratio } = must(
      measured.find(({ name }) => name === 'holdfast'),
      'our row',
    );
    const title = `${size} in each call`;
    sections.push({
      title,
      lines: formatThroughputTable(measured, reference).map((line) => line.replaceAll('request', 'job')),
    });
    keyFigures.push(formatFigure(`jobs/s relative to ${reference}, ${title}`, ratio.toFixed(2)));
  }
  const p50Ms: Record<string, number> = {};
  for (const name of names) p50Ms[name] = await withLoad(name, (load) => load.latencyMs());
  sections.push({
    title: 'Median start latency',
    lines: names.map((name) => `- ${name}: ${p50Ms[name]?.toFixed(1)} ms`),
  });
  const latency = Number(p50Ms.holdfast) / Math.min(...peers.map((name) => Number(p50Ms[name])));
  const ratio = await measureCrowdedRatio();
  const percent = (share: number): string => `${(share * 100).toFixed(2)} %`;
  keyFigures.push(
    formatFigure('latency / that of the quicker peer', latency.toFixed(2)),
    formatFigure(`share of the jobs/s that remains beside ${waitingCount} waiting jobs`, ratio.toFixed(2)),
    formatFigure(
      'share of a core when idle',
      `${percent(idle.service)}, and ${percent(idle.server)} in PostgreSQL`,
    ),
  );
  writeBenchmarkReport('jobs', [
    ...sections,
    { title: 'Summary', lines: keyFigures },
    { title: 'Method', lines: method },
  ]);
}

/**
 * Returns the throughput of a queue that holds many waiting jobs, as a fraction of the throughput of an empty
 * queue.
 */
async function measureCrowdedRatio(): Promise<number> {
  const crowded = await withLoad('holdfast', (empty) =>
    withLoad('holdfast', async (full) => {
      await full.addWaiting();
      return runBenchmarkRounds(['empty', 'crowded'], 2 * rounds, (kind) =>
        (kind === 'empty' ? empty : full).throughput(100),
      );
    }),
  );
  return must(throughputSummaryRows(crowded, 'empty').at(-1), 'a row').ratio;
}

const method = [
  '`npm run bench -- jobs`, with PostgreSQL at 127.0.0.1:5432 and Redis at 127.0.0.1:6379.',
  `${producers} producers enqueue for ${roundMs} ms, and the clock stops when the last job has started.`,
  `Medians of ${rounds} rounds. Producers and the worker share a process, whose CPU time is shown; the`,
  'handler is an empty effect. All on PostgreSQL commit durably. graphile-worker has the settings of its',
  'performance page, with a local queue of 500, and the summary refers to that. Holdfast and pg-boss take',
  '1,000 jobs at once, so graphile-worker is also shown with that many. pg-boss has LISTEN/NOTIFY, burst',
  'mode and two workers. Holdfast lets concurrent calls share a commit. BullMQ is only as durable as that',
  'Redis is configured to be. Latency is that of one job at a time. Holdfast wakes the instance that',
  'enqueued; another would find the job within a second. The waiting jobs are due a day later.',
  'The rows with `handle` run an empty handler in a transaction that also removes the job, which no peer',
  `does. Producers wait while over ${backlogMax} jobs have not started.`,
];

export async function withLoad<T>(
  name: string,
  measure: (load: ReturnType<typeof loadOn>) => Promise<T>,
  candidates = jobQueueCandidates,
): Promise<T> {
  const started = { count: 0, atMs: 0 };
  const candidate = await must(
    candidates[name],
    name,
  )(() => {
    started.count += 1;
    started.atMs = performance.now();
  });
  try {
    return await measure(loadOn(candidate, started));
  } finally {
    await candidate.stop();
  }
}

/** `started` says how many jobs have started, and when the last one did. */
function loadOn(
  { enqueue, serverCpuUs }: JobQueueCandidate,
  started: { readonly count: number; readonly atMs: number },
) {
  let count = 0;
  const send = (size: number) => enqueue(Array.from({ length: size }, () => ({ n: count++, item: 'tea' })));
  const drain = async (): Promise<void> => {
    for (const endMs = performance.now() + drainMsMax; started.count < count; await setTimeout(1))
      if (performance.now() > endMs) throw new Error('Not every job has started.');
  };
  const flood = async (size: number, durationMs: number): Promise<ThroughputSample> => {
    const [startMs, cpuBefore, before] = [performance.now(), process.cpuUsage(), count];
    const producer = async (): Promise<void> => {
      while (performance.now() < startMs + durationMs) {
        await (count - started.count > backlogMax ? setTimeout(1) : send(size));
      }
    };
    await Promise.all(Array.from({ length: producers }, producer)).then(drain);
    const [{ user, system }, sent] = [process.cpuUsage(cpuBefore), count - before];
    return { perS: (sent * 1_000) / (performance.now() - startMs), cpuUs: (user + system) / sent };
  };
  return {
    throughput: (size: number) => flood(size, roundMs / 2).then(() => flood(size, roundMs)),
    async latencyMs(): Promise<number> {
      const latenciesMs = [];
      for (let round = 0; round < 50; round++) {
        const sentMs = await setTimeout(20).then(() => performance.now());
        await send(1).then(drain);
        latenciesMs.push(started.atMs - sentMs);
      }
      return percentile(latenciesMs, 0.5);
    },
    async addWaiting(): Promise<void> {
      const payloads = Array.from({ length: 10_000 }, () => ({ n: -1, item: 'tea' }));
      for (let added = 0; added < waitingCount; added += payloads.length)
        await enqueue(payloads, 86_400_000);
    },
    async idleShares(): Promise<{ service: number; server: number }> {
      const [serverUs, periodMs] = [must(serverCpuUs, 'a server'), 7.5 * roundMs];
      // Wait until the worker releases its lease, which it does 10 s after the last job.
      await send(1).then(() => setTimeout(6 * roundMs));
      const [serverBefore, cpuBefore] = [await serverUs(), process.cpuUsage()];
      await setTimeout(periodMs);
      const { user, system } = process.cpuUsage(cpuBefore);
      const server = (await serverUs()) - serverBefore;
      return { service: (user + system) / periodMs / 1_000, server: server / periodMs / 1_000 };
    },
  };
}
