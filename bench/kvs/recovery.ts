import { must } from 'holdfast/std';
import type { StoreServerCluster } from './stores/store.ts';

const recoveredWithinMs = 120_000;

export interface StoreRestartTimes {
  /** Milliseconds to recover one server killed with -9 while the others keep running. */
  readonly oneMs: number;
  /** Milliseconds until the last server responds after all were killed at once. */
  readonly allMs: number;
}

/** Measures the time from a killed server's restart until it serves a key's earlier value. */
export async function measureStoreRestartTimes(
  store: StoreServerCluster,
  key: string,
): Promise<StoreRestartTimes> {
  const all = store.addresses.map((_, index) => index);
  const value = must(await store.read(0, key), 'the key was filled');
  const oneMs = await killAndWait(store, [must(all.at(-1), 'there is a server')], key, value);
  const allMs = await killAndWait(store, all, key, value);
  return { oneMs, allMs };
}

async function killAndWait(
  store: StoreServerCluster,
  indexes: readonly number[],
  key: string,
  value: string,
): Promise<number> {
  await Promise.all(indexes.map((index) => store.kill(index)));
  const fromMs = performance.now();
  for (const index of indexes) store.startAgain(index);
  const isThere = (index: number) => async () => (await store.read(index, key)) === value;
  await Promise.all(indexes.map((index) => store.until(index, isThere(index), recoveredWithinMs)));
  return performance.now() - fromMs;
}
