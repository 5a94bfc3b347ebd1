import { cpus, loadavg } from 'node:os';
import { setTimeout as pass } from 'node:timers/promises';
import { countCorruptKeys } from './client.ts';
import { createBenchDataFolder, fileSystemOf, measureFsyncLatencyUs } from './disk.ts';
import type { StoreServerCluster } from './stores/store.ts';
import type { StoreLoadTarget } from './wire.ts';

const attemptsMax = 50;
const betweenAttemptsMs = 200;
const checkedKeys = 1_000;
const busy =
  '**Other work took most of the machine during this run**: all were slower; who has more threads got more.';

/** The environment that the store benchmarks share. */
export interface StoreBenchEnvironment {
  readonly folder: string;
  /** Describes the disk and the machine's load for the report. */
  readonly describe: () => readonly string[];
}

export function prepareStoreBenchEnvironment(): StoreBenchEnvironment {
  // Exit on a signal, so that the started servers are stopped with this process.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
  const folder = createBenchDataFolder();
  const disk = fileSystemOf(folder);
  const atStart = loadavg()[0] as number;
  const beforeUs = measureFsyncLatencyUs(folder);
  const describe = (): readonly string[] => [
    `All data is under \`.holdfast\` of the checkout: ${disk}. 256 bytes appended and made durable with`,
    `fdatasync, one after the other, took ${(beforeUs / 1_000).toFixed(2)} ms before and`,
    `${(measureFsyncLatencyUs(folder) / 1_000).toFixed(2)} ms after (medians). ` +
      'Load average over a minute, on',
    `${cpus().length} processors: ${atStart.toFixed(1)} before and ${(loadavg()[0] as number).toFixed(1)} at`,
    'the end, servers and load generator included.',
    ...(atStart > cpus().length ? [busy] : []),
  ];
  return { folder, describe };
}

/**
 * Verifies that the measured operations take effect: reads keys, rewrites them and reads them back from the
 * same server. It retries, because a replica may still be catching up.
 */
export async function verifyStoreReadsAndWrites(
  target: StoreLoadTarget,
  valueBytes: number,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const wrong = await countCorruptKeys(target, { keys: checkedKeys, valueBytes });
    if (wrong === 0) return;
    if (attempt === attemptsMax)
      throw new Error(`${wrong} of ${checkedKeys} keys are not as they were written (${target.protocol}).`);
    await pass(betweenAttemptsMs);
  }
}

export async function stopStoreClusters(stores: readonly StoreServerCluster[]): Promise<void> {
  await Promise.all(stores.map((store) => store.stop()));
}
