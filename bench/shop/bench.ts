import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { must } from 'holdfast/std';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { median, runBenchmarkRounds, throughputSummaryRows } from '../measure/rounds.ts';
import { shopLoadClientCount } from './customers.ts';
import type { ShopOverloadBenchResult } from './overload.ts';
import {
  cpuUsOfAll,
  measureShopOrderThroughput,
  memoryMibOfAll,
  type RunningShop,
  type ShopStorageConfig,
  type ShopThroughputSample,
  startComparisonShop,
  startPostgres,
  startShopInOneProcess,
  startShopUnderSupervisor,
} from './shops.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 3);
const released = process.env.BASELINE;
const firstOrders = 1_000;
const warmUpOrders = 5_000;
const warmUpOrdersPerTurn = 500;
const ordersPerRound = 2_000;
const idleS = { before: 10, measured: 30 };
const overloadS = 10;
const buyerCount = 200;
const metricsToken = randomUUID();
const serveEnv = { HOLDFAST_METRICS_TOKEN: metricsToken };

const plain = 'one transaction';
const onSqlite = 'serve on SQLite';
const withQueue = 'graphile-worker';

const starters: Readonly<Record<string, (place: ShopStorageConfig) => Promise<RunningShop>>> = {
  [plain]: (place) => startComparisonShop(place, 'plain'),
  [withQueue]: (place) => startComparisonShop(place, 'graphile-worker'),
  DBOS: (place) => startComparisonShop(place, 'dbos'),
  serve: (place) => startShopInOneProcess(place, serveEnv),
  [onSqlite]: (place) => startShopInOneProcess({ ...place, postgres: undefined }, serveEnv),
  ...(released && { 'serve of BASELINE': (place) => startShopInOneProcess(place, serveEnv, released) }),
  up: startShopUnderSupervisor,
};

type Samples = ReadonlyMap<string, readonly ShopThroughputSample[]>;

interface Idle {
  readonly memoryMib: number;
  readonly cpuShare: number;
}

/**
 * Compares the shop project that `holdfast init` generates with the same shop on plain SQL, on
 * graphile-worker and on DBOS.
 */
export async function benchShop(): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const folder = stack.use(fs.mkdtempDisposableSync(path.join(tmpdir(), 'holdfast-bench-shop-'))).path;
  const postgres = stack.adopt(await startPostgres(), (cluster) => cluster.remove());

  const shops = new Map<string, RunningShop>();
  for (const [name, start] of Object.entries(starters)) {
    shops.set(name, stack.use(await start({ folder, postgres, name: `shop_${shops.size}` })));
  }
  const shopOf = (name: string): RunningShop => must(shops.get(name), 'a shop');
  const idle = await measureIdle(shops);

  const served = shopOf('serve');
  const first = await measureShopOrderThroughput(served, firstOrders, postgres);
  const retryCount = await retriesOf(served);

  await warmUpInTurns([...shops.values()]);
  const samples = await runBenchmarkRounds([...shops.keys()], rounds, (name) =>
    measureShopOrderThroughput(shopOf(name), ordersPerRound, name === onSqlite ? undefined : postgres),
  );

  const peakPerS = median(must(samples.get('serve'), 'samples').map(({ perS }) => perS));
  const buyers = await Promise.all(
    Array.from({ length: buyerCount }, () => served.customers.place(randomUUID(), 'the one vase')),
  );
  const overload = await overloadOf(served, 10 * peakPerS);
  const goodShare = (overload.countByStatus[200] ?? 0) / overload.seconds / peakPerS;
  const buyersByStatus = [...Map.groupBy(buyers, ({ status }) => status)].map(([status, all]) => [
    status,
    all.length,
  ]);

  const pressure = [
    `- Its first ${firstOrders} orders run at ${(first.perS / peakPerS).toFixed(2)} of its later speed.`,
    `- Of ${buyerCount} simultaneous buyers of one item, ${statusText(Object.fromEntries(buyersByStatus))}.`,
    `- Of ${overload.sentCount} orders in ${overloadS} s, ${statusText(overload.countByStatus)}.`,
  ];
  writeBenchmarkReport('shop', [
    { title: 'An order', lines: ordersTable(samples, idle) },
    { title: '`serve` when it is new, and under pressure', lines: pressure },
    {
      title: 'Summary',
      lines: keyFigures(samples, must(idle.get('serve'), 'serve'), retryCount, goodShare),
    },
    { title: 'Method', lines: method },
  ]);
}

/** Takes turns, so that no shop has rested much longer than another when the first round begins. */
async function warmUpInTurns(shops: readonly RunningShop[]): Promise<void> {
  for (let ordered = 0; ordered < warmUpOrders; ordered += warmUpOrdersPerTurn) {
    for (const shop of shops) await shop.customers.order(warmUpOrdersPerTurn);
  }
}

async function measureIdle(shops: ReadonlyMap<string, RunningShop>): Promise<ReadonlyMap<string, Idle>> {
  await setTimeout(1_000 * idleS.before);
  const beforeUs = new Map([...shops].map(([name, { pids }]) => [name, cpuUsOfAll(pids)]));
  await setTimeout(1_000 * idleS.measured);

  const idleOf = (name: string, { pids }: RunningShop): Idle => ({
    memoryMib: memoryMibOfAll(pids),
    cpuShare: (cpuUsOfAll(pids) - (beforeUs.get(name) ?? 0)) / (1e6 * idleS.measured),
  });
  return new Map([...shops].map(([name, shop]) => [name, idleOf(name, shop)]));
}

/** Nothing else fails here, so every retry is for a serialization failure. */
async function retriesOf({ port }: RunningShop): Promise<number> {
  const headers = { authorization: `Bearer ${metricsToken}` };
  const text = await (await fetch(`http://127.0.0.1:${port}/metrics`, { headers })).text();
  const counts = [...text.matchAll(/^holdfast_db_retries_total\S* (\d+)$/gm)].map(([, count]) =>
    Number(count),
  );
  if (counts.length === 0) throw new Error('The metrics have no count of retries.');
  return counts.reduce((sum, count) => sum + count, 0);
}

async function overloadOf({ port }: RunningShop, perS: number): Promise<ShopOverloadBenchResult> {
  const args = [path.join(import.meta.dirname, 'overload.ts'), ...[port, perS, overloadS].map(String)];
  return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
}

const statusText = (countByStatus: Readonly<Record<string, number>>): string =>
  Object.entries(countByStatus)
    .map(([status, count]) => `${count} got ${status}`)
    .join(', ');

const ratioOf = (samples: Samples, name: string, peer: string): number =>
  throughputSummaryRows(samples, peer).find((row) => row.name === name)?.ratio ?? Number.NaN;

function ordersTable(samples: Samples, idle: ReadonlyMap<string, Idle>): string[] {
  const lines = throughputSummaryRows(samples, withQueue).map(({ name, perS, cpuUs, ratio }) => {
    const postgresUs = median(must(samples.get(name), 'samples').map(({ postgresCpuUs }) => postgresCpuUs));
    const { memoryMib, cpuShare } = must(idle.get(name), 'idle figures');
    const cells = [
      ...[name, perS.toFixed(0), ratio.toFixed(2), ratioOf(samples, name, 'DBOS').toFixed(2)],
      ...[(cpuUs - postgresUs).toFixed(0), postgresUs.toFixed(0)],
      ...[memoryMib.toFixed(0), `${(100 * cpuShare).toFixed(1)} %`],
    ];
    return `| ${cells.join(' | ')} |`;
  });
  return [
    '| | orders/s | / graphile-worker | / DBOS | Node CPU us | PostgreSQL CPU us | idle MiB | idle CPU |',
    `|---|${'---:|'.repeat(7)}`,
    ...lines,
  ];
}

function keyFigures(samples: Samples, idle: Idle, retryCount: number, goodShare: number): string[] {
  const against = (name: string, peer: string): string => {
    const ratio = ratioOf(samples, name, peer);
    return formatFigure(`\`${name}\`, throughput / ${peer}`, ratio.toFixed(2));
  };
  const { cpuRatio = Number.NaN } =
    throughputSummaryRows(samples, plain).find(({ name }) => name === 'serve') ?? {};
  const failures = `serialization failures in the first ${firstOrders} orders of \`serve\``;
  return [
    against('serve', 'DBOS'),
    against('serve', withQueue),
    formatFigure(`\`serve\`, CPU / ${plain}`, cpuRatio.toFixed(1)),
    against('up', 'DBOS'),
    formatFigure('idle memory of `serve`, in MiB', idle.memoryMib.toFixed(0)),
    formatFigure('idle share of a core under `serve`', `${(100 * idle.cpuShare).toFixed(1)} %`),
    formatFigure(failures, String(retryCount)),
    formatFigure('at ten times its capacity, the share of its peak that succeeds', goodShare.toFixed(2)),
  ];
}

const method = [
  '`npm run bench -- shop`. All shops run at once, and all but `serve on SQLite` share one PostgreSQL',
  'server with fsync on. SQLite is the default of `serve`.',
  `They are loaded in turn by ${shopLoadClientCount} customers in a closed loop.`,
  'The customers share the two cores.',
  `After ${warmUpOrders} orders, medians of ${rounds} rounds of ${ordersPerRound}.`,
  '`BASELINE` names an installed checkout, whose `serve` is measured too.',
  'A round ends when the last order has its mail.',
  `Idle figures are taken over ${idleS.measured} s, at least ${idleS.before} s after the start.`,
  '',
  '- `serve` and `up` run the `init` project with a rate limit above the load. An order is a saga with a',
  '  deduplicated call and an event, in serializable transactions.',
  '  `serve` keeps metrics and logs each order.',
  '  `up` has two instances of each service, and also exports traces to its collector.',
  '- One transaction: Fastify and three prepared statements in one transaction, as plain hand-written code',
  '  with one database would be. It has no saga, queue, gateway, log or metrics.',
  '- graphile-worker: Fastify, prepared statements, and a job of that queue for each mail, with batching. It',
  '  has no saga, so a crash can leave a customer charged, and it has no gateway, log or metrics.',
  '- DBOS: Fastify and one workflow of three steps, each a prepared statement, with no log or tracing.',
];
