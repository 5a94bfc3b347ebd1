import type { LatencyPercentiles } from '../measure/contest.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { median, rotateCandidatesForRound } from '../measure/rounds.ts';
import { fillStore } from './client.ts';
import { probeWriteVisibility, visibilityProbesInFlightMax, type WriteVisibilityResult } from './probe.ts';
import { prepareStoreBenchEnvironment, stopStoreClusters, verifyStoreReadsAndWrites } from './setting.ts';
import { startEtcd } from './stores/etcd.ts';
import { startKvs } from './stores/kvs.ts';
import type { StoreLoadTarget } from './wire.ts';

const rounds = 3;
const writesPerS = 1_000;
const dataset = { keys: 10_000, valueBytes: 100 };
const warmupMs = 1_000;
const measuredMs = 20_000;

const ours = 'kvs, copies 1';

/** How long after one replica acknowledged a write another one serves it. */
export async function benchKvsReplicationLag(): Promise<void> {
  const { folder, describe } = prepareStoreBenchEnvironment();
  const kvs = await startKvs(folder);
  const etcd = await startEtcd(folder);
  try {
    const targets: Readonly<Record<string, StoreLoadTarget>> = {
      [ours]: { protocol: 'kvs', addresses: kvs.addresses.slice(0, 2) },
      'kvs, copies 2': {
        protocol: 'kvs',
        addresses: kvs.addresses.slice(0, 2),
        copies: 2,
      },
      'etcd, gRPC': { protocol: 'etcd-grpc', addresses: etcd.addresses.slice(0, 2) },
    };
    const results = new Map<string, WriteVisibilityResult[]>(
      Object.keys(targets).map((name) => [name, []]),
    );
    for (const to of Object.values(targets)) {
      await fillStore(to, dataset);
      await verifyStoreReadsAndWrites(to, dataset.valueBytes);
    }
    for (let round = 1; round <= rounds; round++) {
      for (const [name, to] of rotateCandidatesForRound(round, Object.entries(targets))) {
        const probe = (durationMs: number) =>
          probeWriteVisibility(to, { ...dataset, perS: writesPerS, durationMs });
        await probe(warmupMs);
        const result = await probe(measuredMs);
        results.get(name)?.push(result);
        console.log(
          `round ${round} ${name.padEnd(16)} p99 ${(result.latencyUs.p99 / 1_000).toFixed(2)} ms`,
        );
      }
    }
    write(results, describe());
  } finally {
    await stopStoreClusters([kvs, etcd]);
  }
}

function write(
  results: ReadonlyMap<string, readonly WriteVisibilityResult[]>,
  setting: readonly string[],
): void {
  writeBenchmarkReport('kvs-visibility', [
    {
      title: `From the acknowledgement of a write until another replica serves it`,
      lines: tableOf(results),
    },
    {
      title: 'Summary',
      lines: [formatReplicationLagSummary(results.get(ours) ?? [])],
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- kvs-visibility`. Three replicas of each store run throughout. A Node client',
        `writes unique values to the first at`,
        `${writesPerS}/s, cycling through ${dataset.keys} keys. After every`,
        'fourth acknowledgement it reads that key from the second replica, at once and then after pauses',
        'of 1 ms, until it gets the value. The time between the two responses overstates the delay by up to',
        "one pause and one read. etcd's reads are serializable, so the member serves its local state.",
        `${rounds} rounds of ${warmupMs / 1_000} s warm-up`,
        `and ${measuredMs / 1_000} s measurement each start`,
        'with a different candidate; the table shows medians of the rounds and the overall maximum. A write',
        `is late if ${visibilityProbesInFlightMax} writes were in flight when it was due, ` +
          'unwatched if as many were being',
        'watched, and lost if it was not served within 5 s.',
        ...setting,
      ],
    },
  ]);
}

/** A round that saw no writes has a latency of zero, which must not be reported as a result. */
export function formatReplicationLagSummary(own: readonly WriteVisibilityResult[]): string {
  const p99Ms = latencyMs(own, 'p99');
  const sum = (of: (result: WriteVisibilityResult) => number): number =>
    own.reduce((total, result) => total + of(result), 0);
  const missing = sum(({ late, unwatched }) => late + unwatched) / sum(({ written }) => written);
  const seen = sum((result) => result.seen);
  const lost = sum((result) => result.lost);
  const errors = sum(errorsOf);

  const title = `p99 at ${writesPerS} writes/s (${ours})`;
  const isMeasured = own.length > 0 && own.every((result) => result.seen > 0);
  if (!isMeasured) return formatFigure(title, 'not measured, because a round saw no write');

  return formatFigure(
    title,
    `${p99Ms.toFixed(2)} ms of ${seen.toLocaleString('en')} seen, ${lost} lost, ${errors} errors, ` +
      `${(missing * 100).toFixed(2)} % not made or not watched`,
  );
}

function errorsOf({ errors }: WriteVisibilityResult): number {
  return Object.values(errors).reduce((total, count) => total + count, 0);
}

function tableOf(results: ReadonlyMap<string, readonly WriteVisibilityResult[]>): readonly string[] {
  const head = ['p50 ms', 'p99 ms', 'p99.9 ms', 'max ms', 'watched', 'late', 'unwatched', 'lost', 'errors'];
  const lines = [`| | ${head.join(' | ')} |`, `|---|${'---:|'.repeat(head.length)}`];
  for (const [name, all] of results) {
    const sum = (of: (result: WriteVisibilityResult) => number): string =>
      all.reduce((total, result) => total + of(result), 0).toLocaleString('en');
    const cells = [
      ...(['p50', 'p99', 'p999'] as const).map((share) => latencyMs(all, share).toFixed(2)),
      (Math.max(...all.map(({ latencyUs }) => latencyUs.max)) / 1_000).toFixed(2),
      sum(({ seen }) => seen),
      sum(({ late }) => late),
      sum(({ unwatched }) => unwatched),
      sum(({ lost }) => lost),
      sum(errorsOf),
    ];
    lines.push(`| ${name} | ${cells.join(' | ')} |`);
  }
  return lines;
}

function latencyMs(results: readonly WriteVisibilityResult[], share: keyof LatencyPercentiles): number {
  return median(results.map(({ latencyUs }) => latencyUs[share])) / 1_000;
}
