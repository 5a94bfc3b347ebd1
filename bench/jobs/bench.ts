import { setTimeout } from 'node:timers/promises';
import { must } from 'holdfast/std';
import { percentile } from '../measure/percentile.ts';
import { report, table, target } from '../measure/report.ts';
import { inRounds, rows, type Sample } from '../measure/rounds.ts';
import { candidates, type Payload } from './candidates.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 3);
const roundMs = Number(process.env.HOLDFAST_BENCH_ROUND_MS ?? 2_000);
const waitingCount = Number(process.env.HOLDFAST_BENCH_WAITING ?? 1_000_000);
const producers = 8;
const drainMsMax = 120_000;
const peers = ['graphile-worker', 'pg-boss'];

/** Measures jobs from the call that enqueues them to the start of their handler. */
export async function benchJobs(): Promise<void> {
  const names = Object.keys(candidates);
  const [sections, targets] = [[], []] as [{ title: string; lines: string[] }[], string[]];
  for (const size of [1, 100]) {
    const samples = await inRounds(names, rounds, (name) =>
      withLoad(name, (load) => load.throughput(size)),
    );
    const fastest = rows(samples, 'holdfast')
      .filter(({ name }) => peers.includes(name))
      .sort((a, b) => b.perS - a.perS)[0];
    const reference = must(fastest, 'a peer').name;
    const measured = rows(samples, reference);
    const { ratio } = must(
      measured.find(({ name }) => name === 'holdfast'),
      'our row',
    );
    const title = `${size} in each call`;
    sections.push({
      title,
      lines: table(measured, reference).map((line) => line.replaceAll('request', 'job')),
    });
    targets.push(target(`1.5 times the jobs/s of ${reference}, ${title}`, ratio >= 1.5, ratio.toFixed(2)));
  }
  const p50Ms: Record<string, number> = {};
  for (const name of names) p50Ms[name] = await withLoad(name, (load) => load.latencyMs());
  sections.push({
    title: 'Median start latency',
    lines: names.map((name) => `- ${name}: ${p50Ms[name]?.toFixed(1)} ms`),
  });
  const latency = Number(p50Ms.holdfast) / Math.min(...peers.map((name) => Number(p50Ms[name])));
  const crowded = await inRounds(['empty', 'crowded'], rounds, (kind) =>
    withLoad('holdfast', async (load) => {
      if (kind === 'crowded') await load.addWaiting();
      return load.throughput(100);
    }),
  );
  const { ratio } = must(rows(crowded, 'empty').at(-1), 'a row');
  const idle = await withLoad('holdfast', (load) => load.idleShare());
  targets.push(
    target('at most twice the latency of the quicker peer', latency <= 2, latency.toFixed(2)),
    target(`over 0.8 of the jobs/s beside ${waitingCount} waiting jobs`, ratio > 0.8, ratio.toFixed(2)),
    target('under 1 % of a core when idle', idle < 0.01, `${(idle * 100).toFixed(2)} %`),
  );
  report('jobs', [...sections, { title: 'Targets', lines: targets }, { title: 'Method', lines: method }]);
}

const method = [
  '`npm run bench -- jobs`, with PostgreSQL at 127.0.0.1:5432 and Redis at 127.0.0.1:6379.',
  `${producers} producers enqueue for ${roundMs} ms, and the clock stops when the last job has started.`,
  `Medians of ${rounds} rounds. Producers and the worker share a process, whose CPU time is shown; the`,
  'handler is an empty effect. All on PostgreSQL take batches of 500: graphile-worker with its local queue',
  'and batched completions, pg-boss with LISTEN/NOTIFY and burst mode. BullMQ is only as durable as that',
  'Redis is configured to be. Latency is that of one job at a time. Holdfast wakes the instance that',
  'enqueued; another would find the job within 500 ms.',
];

async function withLoad<T>(
  name: string,
  measure: (load: ReturnType<typeof loadOn>) => Promise<T>,
): Promise<T> {
  const startedMs = new Map<number, number>();
  const candidate = await must(candidates[name], name)(({ n }) => void startedMs.set(n, performance.now()));
  try {
    return await measure(loadOn(candidate.enqueue, startedMs));
  } finally {
    await candidate.stop();
  }
}

function loadOn(
  enqueue: (payloads: readonly Payload[], delayMs?: number) => Promise<unknown>,
  startedMs: ReadonlyMap<number, number>,
) {
  let count = 0;
  const send = (size: number) => enqueue(Array.from({ length: size }, () => ({ n: count++, item: 'tea' })));
  const drain = async (): Promise<void> => {
    for (const endMs = performance.now() + drainMsMax; startedMs.size < count; await setTimeout(1))
      if (performance.now() > endMs) throw new Error('Not every job has started.');
  };
  const flood = async (size: number, durationMs: number): Promise<Sample> => {
    const [startMs, cpuBefore, before] = [performance.now(), process.cpuUsage(), count];
    const producer = async (): Promise<void> => {
      while (performance.now() < startMs + durationMs) await send(size);
    };
    await Promise.all(Array.from({ length: producers }, producer)).then(drain);
    const [{ user, system }, sent] = [process.cpuUsage(cpuBefore), count - before];
    return { perS: (sent * 1_000) / (performance.now() - startMs), cpuUs: (user + system) / sent };
  };
  return {
    throughput: (size: number) => flood(size, roundMs / 4).then(() => flood(size, roundMs)),
    async latencyMs(): Promise<number> {
      const latenciesMs = [];
      for (let round = 0; round < 50; round++) {
        const sentMs = await setTimeout(20).then(() => performance.now());
        await send(1).then(drain);
        latenciesMs.push(Number(startedMs.get(count - 1)) - sentMs);
      }
      return percentile(latenciesMs, 0.5);
    },
    async addWaiting(): Promise<void> {
      const payloads = Array.from({ length: 10_000 }, () => ({ n: -1, item: 'tea' }));
      for (let added = 0; added < waitingCount; added += payloads.length)
        await enqueue(payloads, 86_400_000);
    },
    async idleShare(): Promise<number> {
      await setTimeout(roundMs);
      const cpuBefore = process.cpuUsage();
      await setTimeout(5 * roundMs);
      const { user, system } = process.cpuUsage(cpuBefore);
      return (user + system) / (5 * roundMs * 1_000);
    },
  };
}
