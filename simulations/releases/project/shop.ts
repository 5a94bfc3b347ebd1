import { defineJob, defineSaga, implement } from 'holdfast';
import { z } from 'zod';
import { Order, Shop, Sold } from './contracts.ts';

const migrations = [
  'CREATE TABLE orders (id TEXT PRIMARY KEY, price INTEGER NOT NULL)',
  'CREATE TABLE receipts (id TEXT NOT NULL, cents INTEGER NOT NULL)',
];

const SendReceipt = defineJob('send-receipt', z.object({ id: z.string(), amount: z.number() }));

const purchase = defineSaga('purchase', Order)
  .local('store', {
    async run({ tx, input: { id, cents } }) {
      await tx.insertInto('orders').values({ id, price: cents }).execute();
    },
  })
  .sleep('cooling-off', 3_000)
  .local('confirm', {
    async run({ tx, input: { id, cents } }) {
      await tx.publish(Sold, { id, cents });
      await tx.enqueue(SendReceipt, { id, amount: cents }, { delayMs: 3_000 });
    },
  });

export default implement(Shop, {
  database: { migrations },
  publishes: [Sold],
  sagas: { purchase },
  jobs: {
    receipt: {
      on: SendReceipt,
      handle: ({ payload: { id, amount } }, { tx }) =>
        tx.insertInto('receipts').values({ id, cents: amount }).execute(),
    },
  },
  handlers: {
    async buy(order, { sagas }) {
      const id = await sagas.purchase.start(order, { key: order.id });
      await sagas.purchase.wait(id, { until: 'store' });
    },
    async list(_, { database }) {
      const rows = await database.selectFrom('orders').selectAll().orderBy('id').execute();
      return rows.map((row) => ({ id: row.id, cents: row.price }));
    },
  },
});
