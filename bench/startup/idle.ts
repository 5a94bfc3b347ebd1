import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { findBaseline } from '../measure/baseline.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { type RunningTopology, withTopology } from '../measure/topology.ts';
import { cpuMsOf, sumOverDescendants } from './process-tree.ts';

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
 * Compares the idle CPU of `npm start` with that of the installed checkout in `BASELINE`. They run at the
 * same time, because the speed of a shared machine drifts by more than they differ.
 */
export async function benchIdleTopology(): Promise<void> {
  const baseline = findBaseline();
  if (baseline === undefined) return;

  const [baselinePercent = 0, ownPercent = 0] = await withIsolatedTopology(baseline.root, (released) =>
    withIsolatedTopology(path.resolve(import.meta.dirname, '../..'), (own) =>
      Promise.all([released, own].map(measureIdlePercent)),
    ),
  );

  const figures = [
    formatFigure('idle CPU of all processes', `${ownPercent.toFixed(0)} % of a core`),
    formatFigure(`relative to ${baseline.version}`, (ownPercent / baselinePercent).toFixed(2)),
  ];
  const method = [
    '`BASELINE=<checkout> npm run bench -- idle` runs the default topology of both checkouts at once,',
    `with no page open. CPU is measured for ${idleMs / 1_000} s,`,
    `from ${settleMs / 1_000} s after both are ready.`,
  ];
  writeBenchmarkReport('idle', [
    { title: 'Results', lines: figures },
    { title: 'Method', lines: method },
  ]);
}

function withIsolatedTopology(
  root: string,
  use: (running: RunningTopology) => Promise<number[]>,
): Promise<number[]> {
  return withTopology(use, root, root, inOwnNetwork);
}

async function measureIdlePercent({ pid }: RunningTopology): Promise<number> {
  const usedMs = (): number => cpuMsOf(String(pid)) + sumOverDescendants(cpuMsOf, pid);
  await setTimeout(settleMs);

  const beforeMs = usedMs();
  await setTimeout(idleMs);
  return (100 * (usedMs() - beforeMs)) / idleMs;
}
