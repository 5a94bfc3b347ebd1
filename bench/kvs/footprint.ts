import { setTimeout as pass } from 'node:timers/promises';
import { median } from '../measure/rounds.ts';
import { fillStore } from './client.ts';
import type { StoreServerCluster } from './stores/store.ts';
import type { StoreLoadTarget } from './wire.ts';

/** Time for writes to be replicated, stored and garbage-collected. */
const settleMs = 5_000;

/** What a key costs each server, in bytes: the median of the servers. */
export interface StorageFootprintPerKey {
  readonly fillPerS: number;
  /** Resident memory above that of an empty server, after the fill and including uncollected garbage. */
  readonly memoryBytes: number;
  readonly diskBytes: number;
}

export async function measureStorageFootprint(
  store: StoreServerCluster,
  target: StoreLoadTarget,
  keys: number,
): Promise<StorageFootprintPerKey> {
  const before = { memory: store.memoryMib(), disk: store.diskBytes() };
  const fromMs = performance.now();
  await fillStore(target, { keys, valueBytes: 100 }, 256);
  const fillPerS = (1_000 * keys) / (performance.now() - fromMs);
  await pass(settleMs);
  const perKey = (after: readonly number[], from: readonly number[]): number =>
    median(after.map((value, at) => value - (from[at] as number))) / keys;
  return {
    fillPerS,
    memoryBytes: perKey(store.memoryMib(), before.memory) * 2 ** 20,
    diskBytes: perKey(store.diskBytes(), before.disk),
  };
}
