import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { loadCharts } from 'holdfast/telemetry';
import type { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { createBenchDataFolder } from '../kvs/disk.ts';
import { requireProgram } from '../measure/programs.ts';
import { measureFailover } from './failover.ts';
import { measureToystoreOrderLoad } from './orders.ts';
import { measureProductReadThroughput } from './products.ts';
import { failoverChart, writeToystoreReport } from './results.ts';
import { startToystore } from './store.ts';

const picture = path.resolve(import.meta.dirname, '../results/toystore-failover.svg');

/**
 * Measures the toy store end to end: order throughput, product lookups compared with
 * Fastify, and failover.
 */
export async function benchToystore(): Promise<void> {
  requireProgram('wrk', 'wrk');
  const folder = createBenchDataFolder();
  const { orders, products } = await withStore(folder, async (store) => ({
    orders: await measureToystoreOrderLoad(store),
    products: await measureProductReadThroughput(store),
  }));
  const failoverMs = await withStore(folder, measureFailover);
  const { drawLineChart } = await loadCharts();
  writeFileSync(picture, drawLineChart(failoverChart(failoverMs)));
  writeToystoreReport({ orders, products, failoverMs, folder });
}

async function withStore<Result>(
  folder: string,
  use: (store: ToystoreUnderTest) => Promise<Result>,
): Promise<Result> {
  const store = await startToystore(folder);
  try {
    return await use(store);
  } finally {
    await store.stop();
  }
}
