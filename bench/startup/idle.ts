import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { findBaseline } from '../measure/baseline.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { type RunningTopology, withTopology } from '../measure/topology.ts';
import { cpuMsOf, privateMibOf, sumOverDescendants } from './process-tree.ts';

const settleMs = 30_000;
const idleMs = 120_000;

/** Both topologies listen on the same ports, so each gets a network namespace. */
const inOwnNetwork = [
  'unshare',
  '--map-root-user',
  '--net',
  'sh',
  '-c',
  'ip link set lo up && exec "$@"',
  'sh',
];

/**
 * Compares the idle CPU and memory of `npm start` with that of the installed checkout in `BASELINE`. They
 * run at the same time, because the speed of a shared machine drifts by more than they differ.
 */
export async function benchIdleTopology(): Promise<void> {
  const baseline = findBaseline();
  if (baseline === undefined) return;

  const [released, own] = await withIsolatedTopology(baseline.root, (first) =>
    withIsolatedTopology(path.resolve(import.meta.dirname, '../..'), (second) =>
      Promise.all([measureIdleUse(first), measureIdleUse(second)]),
    ),
  );

  const figures = [
    formatFigure('idle CPU of all processes', `${own.cpuPercent.toFixed(0)} % of a core`),
    formatFigure(`CPU / ${baseline.version}`, (own.cpuPercent / released.cpuPercent).toFixed(2)),
    formatFigure('private memory of all processes', `${own.privateMib.toFixed(0)} MiB`),
    formatFigure(`memory / ${baseline.version}`, (own.privateMib / released.privateMib).toFixed(2)),
  ];
  const method = [
    '`BASELINE=<checkout> npm run bench -- idle` runs the default topology of both checkouts at once,',
    `with no page open. CPU is measured for ${idleMs / 1_000} s,`,
    `from ${settleMs / 1_000} s after both are ready, and memory at the end.`,
  ];
  writeBenchmarkReport('idle', [
    { title: 'Results', lines: figures },
    { title: 'Method', lines: method },
  ]);
}

function withIsolatedTopology<Result>(
  root: string,
  use: (running: RunningTopology) => Promise<Result>,
): Promise<Result> {
  return withTopology(use, root, root, inOwnNetwork);
}

async function measureIdleUse({
  pid,
}: RunningTopology): Promise<{ cpuPercent: number; privateMib: number }> {
  const sumOf = (measure: (pid: string) => number): number =>
    measure(String(pid)) + sumOverDescendants(measure, pid);
  await setTimeout(settleMs);

  const beforeMs = sumOf(cpuMsOf);
  await setTimeout(idleMs);
  return { cpuPercent: (100 * (sumOf(cpuMsOf) - beforeMs)) / idleMs, privateMib: sumOf(privateMibOf) };
}
