import { until } from 'holdfast/service/testing';
import { must } from 'holdfast/std';
import type { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { expectedCatalogProduct, failoverBenchRoundCount } from './settings.ts';

const settledWithinMs = 30_000;
const ordersBeforeKill = 20;

/** Returns the times of many failovers in ascending order. */
export async function measureFailover(store: ToystoreUnderTest): Promise<readonly number[]> {
  const tookMs: number[] = [];
  while (tookMs.length < failoverBenchRoundCount) {
    tookMs.push(await measureOneFailover(store));
    if (tookMs.length % 10 === 0) console.log(`${tookMs.length} leaders killed`);
  }
  return tookMs.sort((one, other) => one - other);
}

/**
 * Measures the milliseconds from a kill -9 of the leader until the response to an order sent at that moment.
 * It then waits until the killed replica is back, has all orders, and leads again.
 */
export async function measureOneFailover(store: ToystoreUnderTest): Promise<number> {
  // These orders give the front end time to open its link to the leader.
  for (let order = 0; order < ordersBeforeKill; order++) await mustSell(store);

  const leader = must(await store.leader(), 'the leader');
  const fromMs = performance.now();
  const killed = leader.kill();
  await mustSell(store);
  const tookMs = performance.now() - fromMs;

  await killed;
  await leader.start();
  const preferred = store.replicas.at(-1);
  await until(async () => (await store.leader()) === preferred, 'the last replica leads', settledWithinMs);
  await store.exports();
  return tookMs;
}

async function mustSell(store: ToystoreUnderTest): Promise<void> {
  const { status, text } = await store.order(expectedCatalogProduct.name);
  if (status !== 200) throw new Error(`An order was answered ${status}: ${text}`);
}
