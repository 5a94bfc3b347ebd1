import { setTimeout as pass } from 'node:timers/promises';
import { type LatencyPercentiles, latencyPercentilesOf } from '../measure/contest.ts';
import { createKeyValueBenchClient } from './client.ts';
import {
  benchKeyAtIndex,
  type KeyValueDataset,
  type StoreLoadTarget,
  verifiableValueForKey,
} from './wire.ts';

/** The concurrency limit. It applies separately to writes and to the readers that poll for them. */
export const visibilityProbesInFlightMax = 128;
/**
 * Only one in this many writes is polled for, because polling for all would mostly measure the load of the
 * polling reads.
 */
const watchedEvery = 4;
const lostAfterMs = 5_000;

export interface WriteVisibilityResult {
  readonly written: number;
  /** Writes that were skipped because too many were in flight. */
  readonly late: number;
  /** Writes whose visibility was not measured, because the limit on polling readers was reached. */
  readonly unwatched: number;
  /** Writes that the second server did not serve within 5 s. */
  readonly lost: number;
  readonly reads: number;
  readonly seen: number;
  readonly errors: Readonly<Record<string, number>>;
  readonly latencyUs: LatencyPercentiles;
}

/** Writes to the first server at a fixed rate, and polls the second until it serves the new values. */
export async function probeWriteVisibility(
  target: StoreLoadTarget,
  {
    keys,
    valueBytes,
    perS,
    durationMs,
  }: KeyValueDataset & { readonly perS: number; readonly durationMs: number },
): Promise<WriteVisibilityResult> {
  using writer = createKeyValueBenchClient(target, target.addresses[0] as string);
  using reader = createKeyValueBenchClient(target, target.addresses[1] as string);
  const counts = { written: 0, late: 0, unwatched: 0, lost: 0, reads: 0 };
  const errors: Record<string, number> = {};
  const tookUs: number[] = [];
  const [writes, watchers] = [new Set<Promise<void>>(), new Set<Promise<void>>()];
  const track = (pending: typeof writes, work: Promise<void>): void => {
    const tracked = work.catch(({ message }: Error) => {
      errors[message] = (errors[message] ?? 0) + 1;
    });
    pending.add(tracked);
    void tracked.then(() => pending.delete(tracked));
  };
  const watch = async (key: string, value: string): Promise<void> => {
    for (const fromMs = performance.now(); performance.now() - fromMs < lostAfterMs; await pass(1)) {
      counts.reads++;
      if ((await reader.send(key)) !== value) continue;
      tookUs.push((performance.now() - fromMs) * 1_000);
      return;
    }
    counts.lost++;
  };
  const write = async (index: number): Promise<void> => {
    const key = benchKeyAtIndex(target, index % keys);
    const value = verifiableValueForKey(key, valueBytes);
    counts.written++;
    await writer.send(key, value);
    if (index % watchedEvery !== 0) return;
    if (watchers.size < visibilityProbesInFlightMax) track(watchers, watch(key, value));
    else counts.unwatched++;
  };
  const startMs = performance.now();
  for (let index = 0; index < (perS * durationMs) / 1_000; index++) {
    while (performance.now() < startMs + (index * 1_000) / perS) await pass(1);
    if (writes.size < visibilityProbesInFlightMax) track(writes, write(index));
    else counts.late++;
  }
  await Promise.all(writes);
  await Promise.all(watchers);
  return { ...counts, seen: tookUs.length, errors, latencyUs: latencyPercentilesOf(tookUs) };
}
