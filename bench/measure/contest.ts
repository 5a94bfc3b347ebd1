import { percentile } from './percentile.ts';
import { median, type ThroughputSample, throughputSummaryRows } from './rounds.ts';

/** Latency percentiles in microseconds. */
export interface LatencyPercentiles {
  readonly p50: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
}

export function latencyPercentilesOf(tookUs: readonly number[]): LatencyPercentiles {
  const at = (share: number): number => percentile(tookUs, share);
  return { p50: at(0.5), p99: at(0.99), p999: at(0.999), max: at(1) };
}

/** A load generator's report of one run. */
export interface LoadGeneratorResult {
  readonly operations: number;
  readonly seconds: number;
  /** The user and system CPU time of the load generator itself. */
  readonly cpuUs: number;
  /** The count of each error status. */
  readonly errors: Readonly<Record<string, number>>;
  readonly latencyUs: LatencyPercentiles;
}

export interface LoadRunMetrics extends ThroughputSample {
  /** CPU of the load program, in microseconds per operation. */
  readonly loadCpuUs: number;
  readonly latencyUs: LatencyPercentiles;
  readonly errors: Readonly<Record<string, number>>;
}

/** The results of each round, by candidate. */
export type LoadMetricsByCandidate = ReadonlyMap<string, readonly LoadRunMetrics[]>;

/** `spentUs` is the servers' CPU time during the measurement. Failed operations are not counted. */
export function loadRunMetricsOf(result: LoadGeneratorResult, spentUs: number): LoadRunMetrics {
  const { operations, errors, seconds, cpuUs, latencyUs } = result;
  const failed = Object.values(errors).reduce((sum, count) => sum + count, 0);
  return {
    perS: (operations - failed) / seconds,
    cpuUs: spentUs / operations,
    loadCpuUs: cpuUs / operations,
    latencyUs,
    errors,
  };
}

/** The reference candidates of a table, by column name. */
export interface BaselineCandidatesByColumn {
  readonly throughput: Readonly<Record<string, string>>;
  readonly cpu: readonly [title: string, name: string];
}

export function formatComparisonTable(
  results: LoadMetricsByCandidate,
  { throughput, cpu }: BaselineCandidatesByColumn,
): readonly string[] {
  const head = [
    'operations/s',
    'p50 ms',
    'p99 ms',
    'p99.9 ms',
    'max ms',
    'CPU us/op, servers',
    'CPU us/op, load',
    'errors',
    ...Object.keys(throughput).map((title) => `/ ${title}`),
    `CPU / ${cpu[0]}`,
  ];
  const lines = [`| | ${head.join(' | ')} |`, `|---|${'---:|'.repeat(head.length)}`];
  for (const [name, own] of results) {
    const of = (read: (figures: LoadRunMetrics) => number): number => median(own.map(read));
    const latency = (share: keyof LatencyPercentiles): string =>
      (of(({ latencyUs }) => latencyUs[share]) / 1_000).toFixed(2);
    const cells = [
      Math.round(of(({ perS }) => perS)).toLocaleString('en'),
      ...(['p50', 'p99', 'p999', 'max'] as const).map(latency),
      of(({ cpuUs }) => cpuUs).toFixed(0),
      of(({ loadCpuUs }) => loadCpuUs).toFixed(1),
      errorsOf(own),
      ...Object.values(throughput).map((peer) => throughputRatioOf(results, name, peer).toFixed(2)),
      rowOf(results, name, cpu[1])?.cpuRatio.toFixed(2) ?? '-',
    ];
    lines.push(`| ${name} | ${cells.join(' | ')} |`);
  }
  return lines;
}

/** Returns the ratio of one candidate's throughput to another candidate's, compared within each round. */
export function throughputRatioOf(results: LoadMetricsByCandidate, name: string, peer: string): number {
  return rowOf(results, name, peer)?.ratio ?? Number.NaN;
}

const rowOf = (results: LoadMetricsByCandidate, name: string, peer: string) =>
  throughputSummaryRows(results, peer).find((row) => row.name === name);

/** Formats the error counts of all rounds by status, such as `503: 12`. */
function errorsOf(all: readonly LoadRunMetrics[]): string {
  const sums = new Map<string, number>();
  for (const { errors } of all) {
    for (const [status, count] of Object.entries(errors)) sums.set(status, (sums.get(status) ?? 0) + count);
  }
  return sums.size === 0 ? '0' : [...sums].map(([status, count]) => `${status}: ${count}`).join(', ');
}
