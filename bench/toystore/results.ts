import type { LineChart } from 'holdfast/telemetry';
import { fileSystemOf } from '../kvs/disk.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import type { ThroughputSummaryRow } from '../measure/rounds.ts';
import type { OrderLoadTestResult } from './orders.ts';
import { productReadCandidateNames } from './products.ts';
import * as settings from './settings.ts';

export interface ToystoreBenchResults {
  readonly orders: readonly OrderLoadTestResult[];
  readonly products: readonly ThroughputSummaryRow[];
  /** Failover times in ascending order. */
  readonly failoverMs: readonly number[];
  /** The data folder. */
  readonly folder: string;
}

export function writeToystoreReport({ orders, products, failoverMs, folder }: ToystoreBenchResults): void {
  writeBenchmarkReport('toystore', [
    { title: 'Orders, end to end', lines: ordersTable(orders) },
    {
      title: 'GET /products/<name>',
      lines: formatThroughputTable([...products], productReadCandidateNames.fastify),
    },
    { title: 'Failover', lines: failoverLines(failoverMs) },
    { title: 'Summary', lines: summaryLines(products, failoverMs) },
    { title: 'Method', lines: method(folder) },
  ]);
}

function ordersTable(orders: readonly OrderLoadTestResult[]): readonly string[] {
  const parts = [...(orders[0]?.cpuUs.keys() ?? [])];
  const head = ['clients', 'orders/s', 'p50 ms', 'p99 ms', 'failed', ...parts.map((part) => `${part}, us`)];
  return [
    'Microseconds are processor time for an order.',
    '',
    `| ${head.join(' | ')} |`,
    `|${'---:|'.repeat(head.length)}`,
    ...orders.map(({ clients, perS, p50Ms, p99Ms, errors, cpuUs }) => {
      const latencies = [p50Ms.toFixed(2), p99Ms.toFixed(2)];
      const spent = parts.map((part) => (cpuUs.get(part) ?? 0).toFixed(0));
      const cells = [clients, Math.round(perS).toLocaleString('en'), ...latencies, errors, ...spent];
      return `| ${cells.join(' | ')} |`;
    }),
  ];
}

function failoverLines(sortedMs: readonly number[]): readonly string[] {
  const shares = [0, 0.25, 0.5, 0.75, 0.9, 1];
  return [
    'From `kill -9` of the order leader to the response to an order that was sent at that moment.',
    '',
    '| | min | p25 | p50 | p75 | p90 | max |',
    '|---|---:|---:|---:|---:|---:|---:|',
    `| ms | ${shares.map((share) => at(sortedMs, share).toFixed(0)).join(' | ')} |`,
    '',
    '![How many took how long](toystore-failover.svg)',
  ];
}

/** Returns a percentile of sorted values. */
function at(sorted: readonly number[], share: number): number {
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? Number.NaN;
}

export function failoverChart(sortedMs: readonly number[]): LineChart {
  const shares = Array.from({ length: 11 }, (_, tenths) => tenths / 10);
  return {
    title: 'Toy store: from the death of the order leader to the next order',
    description: `Milliseconds that a share of ${sortedMs.length} failovers did not exceed.`,
    rows: [
      {
        yLabel: 'ms',
        series: ['until an order is acknowledged'],
        hasOneScale: true,
        panels: [
          {
            xLabel: 'share of the failovers that took no longer',
            places: shares.map((share) => `${Math.round(share * 100)} %`),
            values: [shares.map((share) => at(sortedMs, share))],
          },
        ],
      },
    ],
  };
}

function summaryLines(
  products: readonly ThroughputSummaryRow[],
  failoverMs: readonly number[],
): readonly string[] {
  const ratio = products.find(({ name }) => name === productReadCandidateNames.cached)?.ratio ?? Number.NaN;
  const medianMs = at(failoverMs, 0.5);
  return [
    formatFigure(`GET /products/<name>, cache on, throughput / bare Fastify`, ratio.toFixed(2)),
    formatFigure(`median failover`, `${medianMs.toFixed(0)} ms of ${failoverMs.length}`),
  ];
}

function method(folder: string): readonly string[] {
  const {
    orderBenchRoundCount,
    orderBenchRunSeconds,
    productReadConnections,
    productReadRoundCount,
    productReadBenchSeconds,
  } = settings;
  return [
    '`npm run bench -- toystore`. The whole store, each part a process of its own with its defaults: front',
    'end, catalog, three order replicas; load from wrk, one thread, keep-alive connections, all on loopback',
    `of this machine. Data is on ${fileSystemOf(folder)}; an order is on the disks of two replicas and of`,
    'the catalog before it is acknowledged.',
    'Orders: one piece of a random toy, each client waiting for its order before the next;',
    `${orderBenchRoundCount} rounds of ${orderBenchRunSeconds} s after one to warm up; ` +
      'medians. Processor time is user and',
    'system time of each process.',
    `Products: ${productReadConnections} connections, ` +
      `${productReadRoundCount} rounds of ${productReadBenchSeconds} s after one to warm up, each`,
    'beginning with the next server; medians, and ratios within a round. Fastify returns the same JSON from',
    'an object that it has at hand, logging off.',
    'Failover: no other client orders. Before the next leader is killed, the last one is back and has',
    'all orders.',
  ];
}
