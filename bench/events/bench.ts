import { setTimeout } from 'node:timers/promises';
import { must } from 'holdfast/std';
import { percentile } from '../measure/percentile.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import {
  median,
  runBenchmarkRounds,
  type ThroughputSample,
  type ThroughputSummaryRow,
  throughputSummaryRows,
} from '../measure/rounds.ts';
import { batchedEventsCandidateName, eventBusCandidates } from './candidates.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 3);
const roundMs = Number(process.env.HOLDFAST_BENCH_ROUND_MS ?? 2_000);
const publishers = 8;
const backlogMax = 3_000;
const drainMsMax = 120_000;

interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/** Measures events from the start of their transaction to their handler, on the local PostgreSQL. */
export async function benchEvents(): Promise<void> {
  const sections = [];
  const keyFigures = [];
  for (const size of [1, 100]) {
    const measured = throughputSummaryRows(
      await runBenchmarkRounds(Object.keys(eventBusCandidates), rounds, (name) => measure(name, size)),
      'pg-boss',
    );
    const atHalf = new Map<ThroughputSummaryRow, Latency>();
    for (const row of measured) atHalf.set(row, await latencyOf(row, size));
    const latencies = [...atHalf].map(
      ([{ name }, { p50Ms, p99Ms }]) =>
        `- ${name} at half its load: p50 ${p50Ms.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms`,
    );
    const title = `${size} in each transaction`;
    sections.push({
      title,
      lines: [
        ...formatThroughputTable(measured, 'pg-boss').map((line) => line.replaceAll('request', 'event')),
        '',
        ...latencies,
      ],
    });
    const [{ ratio }, { p50Ms, p99Ms }] = must(
      [...atHalf].find(([{ name }]) => name === batchedEventsCandidateName),
      'our row',
    );
    const ofPeer =
      p50Ms /
      must(
        [...atHalf].find(([{ name }]) => name === 'pg-boss'),
        'their row',
      )[1].p50Ms;
    keyFigures.push(
      formatFigure(`median latency at half load / pg-boss's, ${title}`, ofPeer.toFixed(2)),
      formatFigure(`events/s relative to pg-boss, ${title}`, ratio.toFixed(2)),
      formatFigure(`p99 at half load, ${title}`, `${p99Ms.toFixed(1)} ms`),
    );
  }
  writeBenchmarkReport('events', [
    ...sections,
    { title: 'Summary', lines: keyFigures },
    { title: 'Method', lines: method },
  ]);
}

const method = [
  `\`npm run bench -- events\`, with PostgreSQL at 127.0.0.1:5432. ${publishers} publishers commit`,
  `read-committed transactions for ${roundMs} ms, and the clock stops when the last event is handled.`,
  `Publishers wait while over ${backlogMax} events are unhandled. Medians of ${rounds} rounds. By default`,
  'Holdfast commits a transaction for each event. The summary refers to `shareTransaction`, which batches.',
  'Publishers and the consumer share a process, whose CPU time is shown; the handler is empty. pg-boss has',
  'one worker with batches of 500, LISTEN/NOTIFY and burst mode. It keeps no order for each key, and its',
  'handler runs outside a transaction. Latency counts from when an event was due to be published.',
];

async function latencyOf({ name, perS }: ThroughputSummaryRow, size: number): Promise<Latency> {
  const all: Latency[] = [];
  while (all.length < rounds) all.push(await measure(name, size, perS / 2));
  return { p50Ms: median(all.map(({ p50Ms }) => p50Ms)), p99Ms: median(all.map(({ p99Ms }) => p99Ms)) };
}

/** Publishes as fast as possible, or at `perS`. */
async function measure(
  name: string,
  size: number,
  perS = Number.POSITIVE_INFINITY,
): Promise<ThroughputSample & Latency> {
  const dueMs: number[] = [];
  const latenciesMs = new Map<number, number>();
  const candidate = await must(
    eventBusCandidates[name],
    name,
  )(({ n }) => {
    latenciesMs.set(n, performance.now() - must(dueMs[n], 'a published event'));
  });
  const isBacklogFull = (): boolean => dueMs.length - latenciesMs.size > backlogMax;
  const run = async (durationMs: number): Promise<void> => {
    const [startMs, first] = [performance.now(), dueMs.length];
    const publisher = async (): Promise<void> => {
      while (performance.now() < startMs + durationMs) {
        const atMs = startMs + ((dueMs.length - first) * 1_000) / perS;
        const payloads = Array.from({ length: size }, () => ({ n: dueMs.push(atMs) - 1, item: 'tea' }));
        if (atMs > performance.now()) await setTimeout(atMs - performance.now());
        await candidate.publish(payloads);
        while (isBacklogFull() && performance.now() < startMs + durationMs) await setTimeout(1);
      }
    };
    await Promise.all(Array.from({ length: publishers }, publisher));
    while (latenciesMs.size < dueMs.length) {
      if (performance.now() > startMs + drainMsMax)
        throw new Error(`${name} has not delivered every event.`);
      await setTimeout(1);
    }
  };
  try {
    await run(roundMs / 4);
    const [startMs, cpuBefore, warm] = [performance.now(), process.cpuUsage(), dueMs.length];
    await run(roundMs);
    const [tookMs, { user, system }] = [performance.now() - startMs, process.cpuUsage(cpuBefore)];
    const all = [...latenciesMs].flatMap(([n, latencyMs]) => (n < warm ? [] : latencyMs));
    const latency = { p50Ms: percentile(all, 0.5), p99Ms: percentile(all, 0.99) };
    return { perS: (all.length * 1_000) / tookMs, cpuUs: (user + system) / all.length, ...latency };
  } finally {
    await candidate.stop();
  }
}
