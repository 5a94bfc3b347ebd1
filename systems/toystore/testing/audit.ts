import { until } from 'holdfast/service/testing';
import type { Product } from '../product.ts';
import type { ConfirmedOrder, RecordingTestCustomers } from './customers.ts';
import type { ToystoreUnderTest } from './toystore.ts';

/**
 * Returns the violations found after all customers have finished. Exactly the acknowledged orders must exist,
 * all replicas must agree, and the reserved stock must equal the quantity ordered.
 */
export async function auditOrders(
  store: ToystoreUnderTest,
  { bought, puzzled }: RecordingTestCustomers,
): Promise<string[]> {
  const [csv = ''] = await store.exports();
  const given = [...bought].sort((one, other) => one.number - other.number);
  const expected = given.map(({ number, name, quantity }) => `${number},${name},${quantity}\n`).join('');
  const problems = puzzled.map((what) => `a customer was told: ${what}`);
  if (csv !== `number,name,quantity\n${expected}`) {
    const lines = csv.split('\n').length - 2;
    problems.push(`${lines} orders are not the ${given.length} that customers were given`);
  }
  return [...problems, ...(await lostOrders(store, given)), ...(await stockProblems(store, given))];
}

async function lostOrders(store: ToystoreUnderTest, bought: readonly ConfirmedOrder[]): Promise<string[]> {
  const problems: string[] = [];
  const { body: catalog } = await store.catalog.ask('GET', '/products');
  const prices = new Map((catalog.data as Product[]).map(({ name, price }) => [name, price]));
  for (const confirmed of bought) {
    const order = { ...confirmed, price: prices.get(confirmed.name) };
    const { body } = await store.frontEnd.ask('GET', `/orders/${order.number}`);
    const found = JSON.stringify(body.data);
    if (found !== JSON.stringify(order)) problems.push(`order ${JSON.stringify(order)} is ${found}`);
  }
  return problems;
}

/** The stock of abandoned orders may take a moment to be released. */
async function stockProblems(
  store: ToystoreUnderTest,
  bought: readonly ConfirmedOrder[],
): Promise<string[]> {
  let problems: string[] = [];
  const addsUp = async (): Promise<boolean> => {
    problems = [];
    for (const { name, taken, released } of await store.catalog.accounts()) {
      const sold = bought
        .filter((order) => order.name === name)
        .reduce((sum, { quantity }) => sum + quantity, 0);
      if (taken - released !== sold)
        problems.push(`${taken - released} of ${name} are gone, ${sold} were sold`);
    }
    return problems.length === 0;
  };
  await until(addsUp, 'stock adds up').catch(() => {});
  return problems;
}
