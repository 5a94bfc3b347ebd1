import { cpus } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { newSqlite } from 'holdfast/database/testing';
import { PostgresCluster } from '../../src/storage/database/testing/postgres/index.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import {
  runBenchmarkRounds,
  type ThroughputSample,
  type ThroughputSummaryRow,
  throughputSummaryRows,
} from '../measure/rounds.ts';
import {
  httpWorkflowCandidate,
  startDbos,
  startHoldfastWorkflowEngine,
  startRestate,
  type WorkflowEngineCandidate,
  workflowsInFlight,
} from './subjects.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 5);
const roundMs = 3_000;
const waitingCount = 100_000;
const idleMs = 10_000;

/** Measures durable workflows beside DBOS and Restate, and what waiting sagas cost. */
export async function benchTransactions(): Promise<void> {
  const waiting = await measureWaiting();
  const postgres = await onPostgres();
  const embedded = await onSqlite();
  const faster = (peer: string, measured: readonly ThroughputSummaryRow[]): string => {
    const ratio = measured.find(({ name }) => name === 'holdfast')?.ratio ?? Number.NaN;
    return formatFigure(`throughput / ${peer}`, ratio.toFixed(1));
  };
  writeBenchmarkReport('transactions', [
    { title: 'On the same PostgreSQL, called in process', lines: formatThroughputTable(postgres, 'DBOS') },
    { title: 'On SQLite, called over HTTP', lines: formatThroughputTable(embedded, 'Restate') },
    { title: 'Summary', lines: [faster('DBOS', postgres), faster('Restate', embedded), ...waiting] },
    { title: 'Method', lines: method },
  ]);
}

const method = [
  '`npm run bench -- transactions`. A request is one workflow of three empty steps, each durable before',
  `the next, with ${workflowsInFlight} in flight. Medians of ${rounds} rounds of ${roundMs} ms.`,
  'PostgreSQL is one server with fsync on, and the peers have their default settings. CPU time is that of',
  `the whole machine. The waiting sagas are measured for ${idleMs} ms, in this process alone.`,
];

export async function turnOnFsync(cluster: PostgresCluster): Promise<void> {
  await cluster.primary.ask('ALTER SYSTEM SET fsync = on');
  await cluster.primary.ask('SELECT pg_reload_conf()');
  await cluster.primary.until("current_setting('fsync') = 'on'");
}

async function onPostgres(): Promise<ThroughputSummaryRow[]> {
  const cluster = await PostgresCluster.start({ replicas: 0 });
  try {
    await turnOnFsync(cluster);
    return await compare({
      DBOS: await startDbos(cluster.primary.url),
      holdfast: await startHoldfastWorkflowEngine(cluster.env),
    });
  } finally {
    await cluster.remove();
  }
}

async function onSqlite(): Promise<ThroughputSummaryRow[]> {
  const place = await newSqlite();
  try {
    const { address, close } = await startHoldfastWorkflowEngine(place.env);
    return await compare({
      Restate: await startRestate(),
      holdfast: httpWorkflowCandidate(address, '/run', close),
    });
  } finally {
    await place.remove();
  }
}

/** Compares the workflow engines. The first one in the list is the reference. */
async function compare(
  subjects: Readonly<Record<string, WorkflowEngineCandidate>>,
): Promise<ThroughputSummaryRow[]> {
  const names = Object.keys(subjects);
  try {
    for (const subject of Object.values(subjects)) await measureWorkflows(subject);
    return throughputSummaryRows(
      await runBenchmarkRounds(names, rounds, (name) =>
        measureWorkflows(subjects[name] as WorkflowEngineCandidate),
      ),
      names[0] as string,
    );
  } finally {
    for (const subject of Object.values(subjects)) await subject.close();
  }
}

export const machineCpuBusyMs = (): number =>
  cpus().reduce((sum, { times }) => sum + times.user + times.sys + times.irq, 0);

export async function measureWorkflows(subject: WorkflowEngineCandidate): Promise<ThroughputSample> {
  const startMs = performance.now();
  const busyBeforeMs = machineCpuBusyMs();
  let done = 0;
  const client = async (): Promise<void> => {
    for (; performance.now() < startMs + roundMs; done++) await subject.run();
  };
  await Promise.all(Array.from({ length: workflowsInFlight }, client));
  return {
    perS: (done * 1_000) / (performance.now() - startMs),
    cpuUs: ((machineCpuBusyMs() - busyBeforeMs) * 1_000) / done,
  };
}

async function measureWaiting(): Promise<string[]> {
  setFlagsFromString('--expose-gc');
  const heapBytes = (): number => {
    runInNewContext('gc')();
    return process.memoryUsage().heapUsed;
  };
  const place = await newSqlite();
  const { sagas, close } = await startHoldfastWorkflowEngine(place.env);
  const start = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left -= 250) {
      await Promise.all(Array.from({ length: 250 }, () => sagas.month.start(1)));
    }
    await setTimeout(2_000);
  };
  try {
    // Garbage from the start-up would hide a growth of the heap.
    await start(2_000);
    heapBytes();
    await setTimeout(idleMs);
    const bytesBefore = heapBytes();
    await start(waitingCount);
    const cpuBefore = process.cpuUsage();
    await setTimeout(idleMs);
    const { user, system } = process.cpuUsage(cpuBefore);
    const percent = (user + system) / (10 * idleMs);
    const bytesEach = (heapBytes() - bytesBefore) / waitingCount;
    const about = `${waitingCount.toLocaleString('en')} waiting sagas take`;
    return [
      formatFigure(`${about} this share of a core`, `${percent.toFixed(2)} %`),
      formatFigure(`${about} this much memory`, `${bytesEach.toFixed(1)} bytes of heap each`),
    ];
  } finally {
    await close();
    await place.remove();
  }
}
