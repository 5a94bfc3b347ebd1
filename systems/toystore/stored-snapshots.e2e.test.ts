import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ToystoreUnderTest } from './testing/toystore.ts';

// The store was written by 0.6.0, with low thresholds for compaction: the catalog and replicas 2 and 3 have
// snapshots. It sold 2 Tux (with the key "first"), 20 single Lego and 1 Tux, had 3 Lego taken directly, and
// was killed.
const archive = path.join(import.meta.dirname, 'testdata/0.6.0.tgz');

it('keeps the stock, priced orders and idempotency keys of 0.6.0', async () => {
  const store = await ToystoreUnderTest.start({ archive });
  onTestFinished(() => store.stop());
  const read = async (target) => (await store.frontEnd.ask('GET', target)).body.data;

  expect(await read('/orders/1')).toEqual({ number: 1, name: 'Lego', quantity: 1, price: 49.99 });
  expect(await read('/orders/21')).toEqual({ number: 21, name: 'Tux', quantity: 1, price: 15.99 });
  expect(await store.catalog.accounts()).toContainEqual(
    expect.objectContaining({ name: 'Lego', taken: 20, withdrawn: 3, left: 77 }),
  );

  const repeated = await store.order('Tux', 2, { 'idempotency-key': 'first' });
  expect(repeated.body.data).toEqual({ order_number: 0 });
  expect((await store.order('Tux')).body.data).toEqual({ order_number: 22 });

  const [csv] = await store.exports();
  expect(csv.trim().split('\n')).toHaveLength(24);
});
