import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** Does the work once, and returns its time in milliseconds. */
export type Trial = () => Promise<number>;

/** Sets up the work at one size. What it adds to `cleanup` is disposed of after the last trial. */
export type Prepare = (size: number, cleanup: AsyncDisposableStack) => Promise<Trial>;

/** A path to time. In its process, `holdfast` and the working directory are the measured checkout. */
export interface Subject {
  readonly name: string;
  /** What a size counts. */
  readonly unit: string;
  readonly sizes: readonly number[];
  readonly prepare: Prepare;
  readonly peer?: { readonly name: string; readonly prepare: Prepare };
}

export function temporaryFolder(cleanup: AsyncDisposableStack): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-bench-scale-'));
  cleanup.defer(() => rmSync(folder, { recursive: true }));
  return folder;
}

export async function elapsedMsOf(work: () => unknown): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

/** Returns the user and system time of this process so far, in all its threads. */
export function ownCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

const cpuTrialMs = 200;

/** Repeats the work for a moment, and returns the CPU time of one repetition. */
export function cpuTrialOf(
  work: () => unknown,
  readCpuMs: () => number | Promise<number> = ownCpuMs,
): Trial {
  return async () => {
    const beforeMs = await readCpuMs();
    const endMs = performance.now() + cpuTrialMs;
    let count = 0;
    for (; performance.now() < endMs; count++) await work();
    return ((await readCpuMs()) - beforeMs) / count;
  };
}

export const listOf = <Item>(length: number, itemAt: (index: number) => Item): Item[] =>
  Array.from({ length }, (_, index) => itemAt(index));

/** Returns the lines of an order, as a typical JSON value. */
export const orderLinesOf = (count: number): { sku: string; quantity: number; tags: string[] }[] =>
  listOf(count, (index) => ({ sku: `SKU-${index}`, quantity: 1 + index, tags: ['gift', 'fragile'] }));
