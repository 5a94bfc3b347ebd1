import { until } from 'holdfast/service/testing';
import { must } from 'holdfast/std';
import type { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { expectedCatalogProduct, failoverBenchRoundCount } from './settings.ts';

const settledWithinMs = 30_000;

/**
 * Measures the milliseconds from a kill -9 of the leader until the response to an order sent at that moment.
 * Each round waits until the killed replica is back and has all orders.
 */
export async function measureFailover(store: ToystoreUnderTest): Promise<readonly number[]> {
  const tookMs: number[] = [];
  await mustSell(store);
  while (tookMs.length < failoverBenchRoundCount) {
    const leader = must(await store.leader(), 'the leader');
    const fromMs = performance.now();
    const killed = leader.kill();
    await mustSell(store);
    tookMs.push(performance.now() - fromMs);
    await killed;
    await leader.start();
    await until(async () => (await store.leader()) !== undefined, 'there is a leader', settledWithinMs);
    await store.exports();
    if (tookMs.length % 10 === 0) console.log(`${tookMs.length} leaders killed`);
  }
  return tookMs.sort((one, other) => one - other);
}

async function mustSell(store: ToystoreUnderTest): Promise<void> {
  const { status, text } = await store.order(expectedCatalogProduct.name);
  if (status !== 200) throw new Error(`An order was answered ${status}: ${text}`);
}
