import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ToystoreUnderTest } from './testing/toystore.ts';

// The store was written by 0.5.0, which sold 2 Tux (with the key "first"), 5 Lego and 1 Tux, and was killed.
const archive = path.join(import.meta.dirname, 'testdata/0.5.0.tgz');
let store: ToystoreUnderTest;

beforeAll(async () => {
  store = await ToystoreUnderTest.start({ archive, toys: { Tux: 100, 'Red Fox': 40 } });
});

afterAll(() => store?.stop());

const read = async (target) => (await store.frontEnd.ask('GET', target)).body.data;

async function restartCatalogWith(rows) {
  const file = path.join(store.catalog.folder, 'toys.csv');
  await store.catalog.kill();
  await (rows === undefined ? rm(file) : writeFile(file, `name,price,quantity\n${rows}`));
  await store.catalog.start();
}

it('keeps the stock, orders and idempotency keys of 0.5.0', async () => {
  expect(await read('/products/Tux')).toEqual({ name: 'Tux', price: 15.99, quantity: 97 });
  expect(await read('/orders/1')).toEqual({ number: 1, name: 'Lego', quantity: 5 });
  expect((await store.order('Tux', 2, { 'idempotency-key': 'first' })).body.data).toEqual({
    order_number: 0,
  });
});

it('adds the new toys of the file, and keeps those that it no longer has', async () => {
  expect(await read('/products/Red%20Fox')).toEqual({ name: 'Red Fox', price: 15.99, quantity: 40 });
  expect(await read('/products/Lego')).toEqual({ name: 'Lego', price: 49.99, quantity: 95 });
  await store.catalog.line(/toy added.*Red Fox.*toys\.csv/);
});

it.each([
  ['/orders?Red%20Fox?1', undefined, 200],
  ['/orders/?Red+Fox?2/', undefined, 200],
  ['/orders', { toy_name: 'Red Fox', quantity: 3 }, 200],
  ['/orders', { toy_name: 'Red Fox', quantity: -1 }, 400],
  ['/orders?Red+Fox?35', undefined, 400],
  ['/orders?Red+Fox?0', undefined, 400],
  ['/orders?Red+Fox?1.5', undefined, 400],
  ['/orders?Red+Fox?1?1', undefined, 400],
  ['/orders?%zz?1', undefined, 400],
  ['/orders?Nothing?1', undefined, 404],
])('the catalog responds to the direct take %s %j with %i', async (target, body, status) => {
  expect((await store.catalog.ask('POST', target, body)).status).toBe(status);
});

it('a direct take invalidates the cache', async () => {
  expect(await read('/products/Red%20Fox')).toMatchObject({ quantity: 34 });
});

it('applies a changed price to later orders only, and keeps the stock', async () => {
  await store.order('Tux');
  expect(await read('/products/Tux')).toMatchObject({ price: 15.99 });

  await restartCatalogWith('Tux,20.5,7');
  await store.catalog.line(/price changed.*Tux.*15\.99.*20\.5/);
  await expect.poll(() => read('/products/Tux')).toEqual({ name: 'Tux', price: 20.5, quantity: 96 });

  await store.order('Tux');
  expect([await read('/orders/3'), await read('/orders/4')]).toMatchObject([
    { price: 15.99 },
    { price: 20.5 },
  ]);
});

it.each([
  ['faulty', 'Tux,1,1\nDrum,cheap,1', /WARN.*toys\.csv.*line 3/],
  ['missing', undefined, /WARN.*cannot be read.*toys\.csv/],
])('warns of a %s file, and starts unchanged', async (_what, rows, warning) => {
  await restartCatalogWith(rows);

  await store.catalog.line(warning);
  const { body } = await store.catalog.ask('GET', '/products/Tux');
  expect(body.data).toEqual({ name: 'Tux', price: 20.5, quantity: 95 });
});

it('counts direct takes apart from orders, also after a restart', async () => {
  const accounts = await store.catalog.accounts();
  expect(accounts.at(-1)).toMatchObject({ name: 'Red Fox', taken: 0, withdrawn: 6, left: 34 });
});
