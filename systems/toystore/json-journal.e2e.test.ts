import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ToystoreUnderTest } from './testing/toystore.ts';

// The store was written by 0.11.0, whose catalog has JSON records, and was killed. It sold 2 Tux (with the
// key "first"), 5 Lego and 1 Pokémon ("last"), refused 500 Tux ("refused"), and had 3 Tux taken directly.
const archive = path.join(import.meta.dirname, 'testdata/0.11.0.tgz');

it('keeps the stock, verdicts, orders and idempotency keys of 0.11.0', async () => {
  const store = await ToystoreUnderTest.start({ archive, toys: { Tux: 100 } });
  onTestFinished(() => store.stop());
  const order = async (name, quantity, key) =>
    (await store.order(name, quantity, { 'idempotency-key': key })).body.data;

  expect(await store.catalog.accounts()).toEqual([
    { name: 'Tux', initial: 100, restocked: 0, taken: 2, released: 0, withdrawn: 3, left: 95 },
    { name: 'Lego', initial: 50, restocked: 0, taken: 5, released: 0, withdrawn: 0, left: 45 },
    { name: 'Pokémon', initial: 20, restocked: 0, taken: 5, released: 4, withdrawn: 0, left: 19 },
  ]);
  expect((await store.catalog.take('returned', 'Pokémon', 4)).status).toBe(409);
  expect((await store.catalog.take('never-taken', 'Pokémon', 1)).status).toBe(409);
  expect((await store.catalog.take('too-many', 'Pokémon', 1)).status).toBe(400);

  const { body } = await store.frontEnd.ask('GET', '/orders/1');
  expect(body.data).toEqual({ number: 1, name: 'Lego', quantity: 5, price: 15.99 });
  expect(await order('Tux', 2, 'first')).toEqual({ order_number: 0 });
  expect(await order('Pokémon', 1, 'last')).toEqual({ order_number: 2 });
  expect(await order('Tux', 1, 'refused')).toEqual({ order_number: 3 });
});
