import {
  type BucketedHistogram,
  type HistogramBucket,
  subtractDistribution,
} from '../../collector/core/distribution.ts';
import { type PrometheusSample, parsePrometheusSamples } from './samples.ts';

/** Request counts and their latency distribution, in seconds. */
export interface RequestStats {
  readonly durations: BucketedHistogram;
  readonly errors: number;
}

/** An instance's counters. Its served requests include HTTP, gRPC and messages. */
interface Counters extends RequestStats {
  /** The instance's outgoing call attempts, by upstream name. */
  readonly calls: ReadonlyMap<string, RequestStats>;
  readonly shed: number;
  readonly cpuS: number;
  /** Retry counts, by upstream service. */
  readonly retries: ReadonlyMap<string, number>;
}

/** A snapshot of an instance's metrics: cumulative counters and current gauges. */
export interface MetricsSnapshot extends Counters {
  readonly atMs: number;
  readonly memoryBytes: number | null;
  readonly loopDelayMs: number | null;
  readonly protocol: Readonly<Record<string, number>>;
}

/** An instance's activity between two snapshots. */
export type InstanceMetricsDelta = Counters & { readonly forMs: number };

const durationNames = [
  'http_server_request_duration_seconds',
  'rpc_server_call_duration_seconds',
  'holdfast_message_duration_seconds',
];
const callNames = ['http_client_request_duration_seconds', 'rpc_client_call_duration_seconds'];
const protocolName = /^holdfast_(store|log|db|api|events|jobs|transactions)_/;
const prefixes = [
  ...durationNames,
  ...callNames,
  ...['holdfast_server_shed', 'holdfast_call_retries_total', 'process_cpu_time', 'process_memory_usage'],
  ...['nodejs_eventloop_delay_p99', 'holdfast_store_', 'holdfast_log_', 'holdfast_db_'],
  ...['holdfast_api_operations', 'holdfast_events_retained', 'holdfast_events_parked'],
  ...['holdfast_transactions_stuck', 'holdfast_transactions_lock_age', 'holdfast_jobs_age'],
];

/**
 * Returns undefined if the text has none of Holdfast's metrics, as when a third-party program returns its own
 * metrics or an HTML page.
 */
export function parseMetricsSnapshot(text: string, atMs: number): MetricsSnapshot | undefined {
  let isKnown = false;
  const served = new HistogramSum();
  const calls = new Map<string, HistogramSum>();
  const retries = new Map<string, number>();
  const protocol: Record<string, number> = {};
  let shed = 0;
  let cpuS = 0;
  let memoryBytes: number | null = null;
  let loopDelayMs: number | null = null;
  for (const { name, labels, value } of parsePrometheusSamples(text, prefixes)) {
    isKnown = true;
    if (name.includes('_duration_seconds_')) {
      const { server_address: called } = labels;
      if (called === undefined) served.add(name, labels, value);
      else {
        const known = calls.get(called) ?? new HistogramSum();
        known.add(name, labels, value);
        calls.set(called, known);
      }
    } else if (name.startsWith('holdfast_server_shed')) shed += value;
    else if (name.startsWith('holdfast_call_retries'))
      addTo(retries, labels.holdfast_upstream ?? '', value);
    else if (name.startsWith('process_cpu_time')) cpuS += value;
    else if (name.startsWith('process_memory_usage')) memoryBytes = value;
    else if (name.startsWith('nodejs_eventloop')) loopDelayMs = value * 1_000;
    else if (protocolName.test(name)) {
      const key = name.replace(protocolName, '$1.').replace(/_(total|ratio)$/, '');
      const { holdfast_peer, holdfast_life, holdfast_db_server, holdfast_db_role } = labels;
      const parts = [key, holdfast_peer, holdfast_life, holdfast_db_server, holdfast_db_role];
      protocol[parts.filter((part) => part !== undefined).join(' ')] = value;
    }
  }
  if (!isKnown) return undefined;
  return {
    ...{ atMs, ...served.all(), shed, cpuS, retries, memoryBytes, loopDelayMs, protocol },
    calls: new Map([...calls].map(([service, histogram]) => [service, histogram.all()])),
  };
}

/** The series of one histogram, added up. */
class HistogramSum {
  /** Cumulative bucket counts, by upper bound. */
  readonly #cumulative = new Map<number, number>();
  #errors = 0;

  add(name: string, { le, error_type: error }: PrometheusSample['labels'], value: number): void {
    if (name.endsWith('_bucket')) {
      const upper = le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le);
      addTo(this.#cumulative, upper, value);
    } else if (name.endsWith('_count')) {
      // A cancelled request or an attempt that was no longer needed is not an error.
      if (error !== undefined && error !== 'cancelled' && error !== 'abandoned') this.#errors += value;
    }
  }

  all(): RequestStats {
    return { durations: distributionOf(this.#cumulative), errors: this.#errors };
  }
}

function statsBetween(earlier: RequestStats | undefined, later: RequestStats): RequestStats | undefined {
  if (earlier === undefined) return later;
  const durations = subtractDistribution(later.durations, earlier.durations);
  return durations && { durations, errors: later.errors - earlier.errors };
}

/** Returns undefined if the counters were reset in between, since the interval is then unknown. */
export function diffMetricsSnapshots(
  earlier: MetricsSnapshot,
  later: MetricsSnapshot,
): InstanceMetricsDelta | undefined {
  const served = statsBetween(earlier, later);
  if (served === undefined || later.cpuS < earlier.cpuS || later.atMs <= earlier.atMs) return undefined;
  const calls = [...later.calls].flatMap(([service, each]) => {
    const made = statsBetween(earlier.calls.get(service), each);
    return made === undefined ? [] : [[service, made] as const];
  });
  const retries = new Map(
    [...later.retries].map(([service, count]) => [service, count - (earlier.retries.get(service) ?? 0)]),
  );
  return {
    forMs: later.atMs - earlier.atMs,
    ...served,
    calls: new Map(calls),
    shed: later.shed - earlier.shed,
    cpuS: later.cpuS - earlier.cpuS,
    retries,
  };
}

function distributionOf(cumulative: ReadonlyMap<number, number>): BucketedHistogram {
  let lower = 0;
  let below = 0;
  const buckets = [...cumulative]
    .toSorted(([a], [b]) => a - b)
    .map(([upper, upTo]): HistogramBucket => {
      const bucket = { lower, upper, count: upTo - below };
      lower = upper;
      below = upTo;
      return bucket;
    });
  return { count: below, sum: 0, buckets };
}

function addTo<Key>(counts: Map<Key, number>, key: Key, value: number): void {
  counts.set(key, (counts.get(key) ?? 0) + value);
}
