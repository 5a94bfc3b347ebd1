import type { LogViolation } from 'holdfast/checkers';
import { compareCacheModes } from './comparison.ts';
import type { CustomerLatencies } from './customers.ts';
import type { ViolationCounter } from './history.ts';
import type { ReplicaKill } from './killer.ts';
import type { LatencySummary } from './samples.ts';

export type RoundSummary = Readonly<Record<'lookups' | 'orders' | 'queries', LatencySummary>>;

/** The results of one order probability and front end. All phases of a run take turns. */
export interface LoadTestPhase extends CustomerLatencies {
  readonly chance: number;
  readonly cache: CacheMode;
  readonly startMs: number;
  readonly endMs: number;
  readonly rounds: readonly RoundSummary[];
}

/** Whether the front end's cache was on. `as it is` means an external front end, whose setting is unknown. */
export type CacheMode = 'on' | 'off' | 'as it is';

/** The results of a load run. Times are on this process's clock. */
export interface ToystoreLoadTestResults {
  readonly startMs: number;
  readonly parts: readonly LoadTestPhase[];
  readonly kills: readonly ReplicaKill[];
  /** The CPU time that the load generator itself used during the phases. */
  readonly clientCpuMs: number;
  readonly errors: ViolationCounter;
  readonly mismatches: ViolationCounter;
  /** The violation found in the order log, from the clients' history and the replicas' contents. */
  readonly violation: LogViolation | undefined;
  /** Set if the log's only flaw is orders that no client of the test made. */
  readonly otherClients?: 'seen' | 'possible';
  /** The number of orders that were read back, including those of the warm-up. */
  readonly ordersRead: number;
  /** The number of replicas whose orders were compared, in each store. */
  readonly replicas: number;
  /** The number of stores that were loaded. */
  readonly stores: number;
}

export function hasLoadTestPassed({ errors, mismatches, violation }: ToystoreLoadTestResults): boolean {
  return errors.count === 0 && mismatches.count === 0 && violation === undefined;
}

/** Returns the results for export: times in seconds from the start, latencies in milliseconds. */
export function exportableMetricsOf(results: ToystoreLoadTestResults, at: Date): unknown {
  const { startMs, parts, kills, errors, mismatches, violation, replicas } = results;
  const sinceStartS = (ms: number): number => Math.round(ms - startMs) / 1_000;
  return {
    at: at.toISOString(),
    ok: hasLoadTestPassed(results),
    parts: parts.map((part) => ({
      prob: part.chance,
      cache: part.cache,
      startS: sinceStartS(part.startMs),
      endS: sinceStartS(part.endMs),
      lookups: rounded(part.lookups.summary),
      hits: rounded(part.hits.summary),
      misses: rounded(part.misses.summary),
      orders: rounded(part.orders.summary),
      orderQueries: rounded(part.queries.summary),
      soldOut: part.soldOut,
    })),
    cacheComparisons: compareCacheModes(parts),
    clientCpuMs: Math.round(results.clientCpuMs),
    kills: kills.map(({ atMs, instance, wasLeader }) => ({ atS: sinceStartS(atMs), instance, wasLeader })),
    errors: errors.count,
    firstErrors: errors.first,
    mismatches: mismatches.count,
    firstMismatches: mismatches.first,
    violation: violation ?? null,
    otherClients: results.otherClients,
    replicasCompared: replicas,
  };
}

function rounded(summary: LatencySummary): LatencySummary {
  const entries = Object.entries(summary).map(([name, value]: [string, number | null]) => [
    name,
    value === null ? null : Math.round(value * 1_000) / 1_000,
  ]);
  return Object.fromEntries(entries) as LatencySummary;
}
