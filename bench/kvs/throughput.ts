import { type LoadMetricsByCandidate, type LoadRunMetrics, loadRunMetricsOf } from '../measure/contest.ts';
import { runBenchmarkRounds } from '../measure/rounds.ts';
import type { KeyValueOperation, KeyValueStoreCandidate } from './candidates.ts';
import { generateKeyValueLoad } from './load.ts';

export const throughputRoundCount = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 3);
export const kvsBenchConcurrencyLevels = [32, 256] as const;
export const throughputDataset = { keys: 10_000, valueBytes: 100 };
export const warmupSeconds = 4;
export const throughputRunSeconds = 2;

/** One table: the results for one operation and one number of requests in flight. */
export interface ThroughputComparison {
  readonly operation: KeyValueOperation;
  readonly inFlight: number;
  readonly figures: LoadMetricsByCandidate;
}

/** Measures every candidate once per round, for each operation and number of requests in flight. */
export async function measureThroughput(
  candidates: readonly KeyValueStoreCandidate[],
  runRounds: typeof runBenchmarkRounds = runBenchmarkRounds,
): Promise<readonly ThroughputComparison[]> {
  const contests: ThroughputComparison[] = [];
  for (const operation of ['put', 'get'] as const) {
    const able = candidates.filter(({ operations }) => operations.includes(operation));
    for (const { target, sharesConnections = false } of able) {
      await generateKeyValueLoad(target, {
        ...throughputDataset,
        operation,
        inFlight: 32,
        seconds: warmupSeconds,
        sharesConnections,
      });
    }
    for (const inFlight of kvsBenchConcurrencyLevels) {
      console.log(`${operation}, ${inFlight} in flight`);
      const figures = await runRounds(
        able.map(({ name }) => name),
        throughputRoundCount,
        (name) =>
          measureOne(
            able.find((each) => each.name === name) as KeyValueStoreCandidate,
            operation,
            inFlight,
          ),
      );
      contests.push({ operation, inFlight, figures });
    }
  }
  return contests;
}

async function measureOne(
  candidate: KeyValueStoreCandidate,
  operation: KeyValueOperation,
  inFlight: number,
): Promise<LoadRunMetrics> {
  const { store, target, sharesConnections = false } = candidate;
  let beforeUs = 0;
  const load = {
    ...throughputDataset,
    operation,
    inFlight,
    seconds: throughputRunSeconds,
    sharesConnections,
  };
  const result = await generateKeyValueLoad(target, load, () => {
    beforeUs = store.cpuUs();
  });
  return loadRunMetricsOf(result, store.cpuUs() - beforeUs);
}
