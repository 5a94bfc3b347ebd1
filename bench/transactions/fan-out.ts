import { nodeHost } from 'holdfast/host/node';
import { defineService, startService } from 'holdfast/service';
import { must } from 'holdfast/std';
import { defineSaga, openCoordinator } from 'holdfast/transactions';
import pg from 'pg';
import { PostgresCluster } from '../../src/storage/database/testing/postgres/index.ts';
import { loadComparisonLibrary } from '../calls/peers.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import { runBenchmarkRounds, type ThroughputSample, throughputSummaryRows } from '../measure/rounds.ts';
import { machineCpuBusyMs, turnOnFsync } from './bench.ts';

/** Runs one workflow with this many children to its end. */
type FanOut = (count: number) => Promise<unknown>;

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 3);
const childCount = 1_000;
const concurrency = 50;
const tenfold = 'holdfast, 10,000 children';
const range = (count: number): number[] => [...Array(count).keys()];

/** Measures a workflow whose children each write a row, beside DBOS. */
export async function benchWorkflowFanOut(): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const cluster = cleanUp.adopt(await PostgresCluster.start({ replicas: 0 }), (each) => each.remove());
  await turnOnFsync(cluster);
  await cluster.primary.ask('CREATE TABLE files (n INTEGER)');

  const dbos = await startDbos(cluster.primary.url, cleanUp);
  const holdfast = await startHoldfast(cluster.env, cleanUp);
  for (const fanOut of [dbos, holdfast]) await fanOut(childCount);

  const samples = await runBenchmarkRounds(['DBOS', 'holdfast', tenfold], rounds, (name) =>
    measure(name === 'DBOS' ? dbos : holdfast, name === tenfold ? 10 * childCount : childCount),
  );
  const ratioOf = (name: string, reference: string): number =>
    must(
      throughputSummaryRows(samples, reference).find((row) => row.name === name),
      name,
    ).ratio;
  const speedUp = ratioOf('holdfast', 'DBOS');
  const growth = 10 / ratioOf(tenfold, 'holdfast');

  const lines = formatThroughputTable(throughputSummaryRows(samples, 'DBOS'), 'DBOS').map((line) =>
    line.replace('requests', 'children').replace('request', 'child'),
  );
  const keyFigures = [
    formatFigure('throughput / DBOS', speedUp.toFixed(2)),
    formatFigure('time with ten times the children / time before', growth.toFixed(1)),
  ];
  writeBenchmarkReport('fan-out', [
    { title: 'One workflow with 1,000 children', lines },
    { title: 'Summary', lines: keyFigures },
    { title: 'Method', lines: method },
  ]);
}

const method = [
  `\`npm run bench -- fan-out\`. Each child inserts a row, with up to ${concurrency} children at once, on`,
  `one PostgreSQL server with fsync on. Medians of ${rounds} rounds. DBOS starts its children directly,`,
  'which spares the polling of its queues, and inserts in a step, at least once. Holdfast inserts in a',
  'local step, exactly once. CPU time is that of the whole machine.',
];

async function measure(fanOut: FanOut, count: number): Promise<ThroughputSample> {
  const startMs = performance.now();
  const busyBeforeMs = machineCpuBusyMs();
  await fanOut(count);
  return {
    perS: (count * 1_000) / (performance.now() - startMs),
    cpuUs: ((machineCpuBusyMs() - busyBeforeMs) * 1_000) / count,
  };
}

async function startHoldfast(
  env: Readonly<Record<string, string>>,
  cleanUp: AsyncDisposableStack,
): Promise<FanOut> {
  const file = defineSaga<number>('file').local('write', {
    run: async ({ tx, input }) => void (await tx.insertInto('files').values({ n: input }).execute()),
  });
  const batch = defineSaga<number>('batch').each('files', {
    saga: file,
    items: ({ input }) => range(input),
    concurrency,
  });

  const { promise, resolve } = Promise.withResolvers<FanOut>();
  const definition = defineService({
    name: 'bench',
    database: { migrations: [] },
    async http(app, context) {
      const sagas = await openCoordinator(app, context, { batch });
      resolve((count) => sagas.batch.run(count, { timeoutMs: 300_000 }));
    },
  });
  const service = await startService(definition, {
    host: nodeHost({ faultsAllowed: false }),
    env: { ...env, HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'error' },
  });
  cleanUp.defer(() => service.drain());
  return promise;
}

async function startDbos(url: string, cleanUp: AsyncDisposableStack): Promise<FanOut> {
  const { DBOS } = loadComparisonLibrary('@dbos-inc/dbos-sdk');
  const pool = cleanUp.adopt(new pg.Pool({ connectionString: url }), (each) => each.end());
  pool.on('error', () => {});

  const write = async (n: number): Promise<void> =>
    void (await pool.query('INSERT INTO files VALUES ($1)', [n]));
  const file = DBOS.registerWorkflow((n: number) => DBOS.runStep(() => write(n), { name: 'write' }), {
    name: 'file',
  });

  // A workflow must start its children in a fixed order, so they run in groups.
  const runChildren = async (count: number): Promise<void> => {
    for (let first = 0; first < count; first += concurrency) {
      await Promise.all(range(concurrency).map((offset) => file(first + offset)));
    }
  };
  const batch = DBOS.registerWorkflow(runChildren, { name: 'batch' });

  DBOS.setConfig({ name: 'bench', systemDatabaseUrl: url, logLevel: 'error', runAdminServer: false });
  await DBOS.launch();
  cleanUp.defer(() => DBOS.shutdown());
  return batch;
}
