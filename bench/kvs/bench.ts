import { setTimeout as pass } from 'node:timers/promises';
import { type BenchmarkedStores, keyValueStoreCandidates, startBenchmarkedStores } from './candidates.ts';
import { fillStore } from './client.ts';
import { writeKvsThroughputReport } from './results.ts';
import { prepareStoreBenchEnvironment, stopStoreClusters, verifyStoreReadsAndWrites } from './setting.ts';
import { measureThroughput, throughputDataset } from './throughput.ts';

const idleMs = 3_000;

/** Compares the write and read performance of three kvs replicas, three etcd members and one Redis server. */
export async function benchKvs(): Promise<void> {
  const { folder, describe } = prepareStoreBenchEnvironment();
  const stores = await startBenchmarkedStores(folder);
  try {
    const candidates = keyValueStoreCandidates(stores);
    for (const target of new Map(candidates.map(({ store, target }) => [store, target])).values()) {
      await fillStore(target, throughputDataset);
    }
    for (const { target } of candidates)
      await verifyStoreReadsAndWrites(target, throughputDataset.valueBytes);
    const idle = await idleShares(stores);
    const contests = await measureThroughput(candidates);
    for (const { target } of candidates)
      await verifyStoreReadsAndWrites(target, throughputDataset.valueBytes);
    writeKvsThroughputReport(contests, idle, describe());
  } finally {
    await stopStoreClusters(Object.values(stores));
  }
}

/** The share of one core that each store uses while idle. All stores run throughout the benchmark. */
async function idleShares(stores: BenchmarkedStores): Promise<Readonly<Record<string, number>>> {
  const all = Object.entries(stores);
  const before = all.map(([, store]) => store.cpuUs());
  await pass(idleMs);
  return Object.fromEntries(
    all.map(([name, store], at) => [name, (store.cpuUs() - (before[at] as number)) / 1_000 / idleMs]),
  );
}
