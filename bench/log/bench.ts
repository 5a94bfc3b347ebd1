import { fillStore } from '../kvs/client.ts';
import {
  prepareStoreBenchEnvironment,
  stopStoreClusters,
  verifyStoreReadsAndWrites,
} from '../kvs/setting.ts';
import { startEtcd } from '../kvs/stores/etcd.ts';
import type { StoreServerCluster } from '../kvs/stores/store.ts';
import { type LoadMetricsByCandidate, type LoadRunMetrics, loadRunMetricsOf } from '../measure/contest.ts';
import { runBenchmarkRounds } from '../measure/rounds.ts';
import { findLeaderIndex, type ReplicatedLogCandidate, replicatedLogCandidates } from './candidates.ts';
import { startReplicatedLogCluster } from './log-store.ts';
import { writeReplicatedLogReport } from './results.ts';
import {
  logBenchConcurrencyLevels,
  logBenchKeyCount,
  logBenchRoundCount,
  logBenchValueBytes,
} from './settings.ts';

/**
 * Compares the write performance of the replicated log and etcd. Each has three replicas, and a write must be
 * durable on two.
 */
export async function benchReplicatedLog(): Promise<void> {
  const { folder, describe } = prepareStoreBenchEnvironment();
  const started: StoreServerCluster[] = [];
  try {
    const log = await startReplicatedLogCluster(folder);
    started.push(log.store);
    const etcd = await startEtcd(folder);
    started.push(etcd);
    const candidates = await replicatedLogCandidates(log, etcd);
    await fillBoth(log.store, etcd);
    // An unmeasured round lets the JIT compile the hot paths.
    for (const candidate of candidates)
      await measureLogWrites(candidate, Math.max(...logBenchConcurrencyLevels));
    const contests = new Map<number, LoadMetricsByCandidate>();
    for (const inFlight of logBenchConcurrencyLevels) {
      console.log(`${inFlight} in flight`);
      const run = (name: string): Promise<LoadRunMetrics> =>
        measureLogWrites(candidates.find((each) => each.name === name) as ReplicatedLogCandidate, inFlight);
      contests.set(
        inFlight,
        await runBenchmarkRounds(
          candidates.map(({ name }) => name),
          logBenchRoundCount,
          run,
        ),
      );
    }
    await mustBeThere(log.store, etcd);
    writeReplicatedLogReport(contests, describe());
  } finally {
    await stopStoreClusters(started);
  }
}

/** Writes every key first, so that the final reads can be checked. */
async function fillBoth(log: StoreServerCluster, etcd: StoreServerCluster): Promise<void> {
  const leader = log.addresses[await findLeaderIndex(log)] as string;
  await fillStore(
    { protocol: 'kvs', addresses: [leader] },
    { keys: logBenchKeyCount, valueBytes: logBenchValueBytes },
  );
  await fillStore(
    { protocol: 'etcd-grpc', addresses: etcd.addresses },
    { keys: logBenchKeyCount, valueBytes: logBenchValueBytes },
  );
}

export async function measureLogWrites(
  { store, put }: ReplicatedLogCandidate,
  inFlight: number,
): Promise<LoadRunMetrics> {
  let beforeUs = 0;
  const result = await put(inFlight, () => {
    beforeUs = store.cpuUs();
  });
  return loadRunMetricsOf(result, store.cpuUs() - beforeUs);
}

/**
 * Reads back from the leader the values written over HTTP, and one value written over the binary link
 * protocol.
 */
async function mustBeThere(log: StoreServerCluster, etcd: StoreServerCluster): Promise<void> {
  const leader = await findLeaderIndex(log);
  await verifyStoreReadsAndWrites(
    { protocol: 'kvs', addresses: [log.addresses[leader] as string] },
    logBenchValueBytes,
  );
  await verifyStoreReadsAndWrites({ protocol: 'etcd-grpc', addresses: etcd.addresses }, logBenchValueBytes);
  const value = await log.read(leader, 'link-0');
  if (value?.length !== logBenchValueBytes) throw new Error('What was written over link is not there.');
}
