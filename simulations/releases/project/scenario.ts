import assert from 'node:assert/strict';
import { defineScenario } from 'holdfast/testing';
import { Shop } from './contracts.ts';

export default defineScenario({
  settleMs: 40_000,

  async workload({ client, sleep }) {
    const prices = new Map<string, number>();
    for (const cents of [100, 200, 300, 400, 500]) {
      const id = crypto.randomUUID();
      prices.set(id, cents);
      await client(Shop)
        .buy.result({ id, cents })
        .catch(() => {});
      await sleep(1_500);
    }
    return prices;
  },

  // Each stored order has the requested price, and has exactly one booking and one receipt.
  async invariant({ client, database, result: prices }) {
    const orders = await client(Shop).list();
    for (const { id, cents } of orders) assert.equal(cents, prices.get(id), 'An order has another price.');

    for (const [service, table] of Object.entries({ books: 'ledger', shop: 'receipts' })) {
      const rows = await database(service)
        .selectFrom(table)
        .select(['id', 'cents'])
        .orderBy('id')
        .execute();
      assert.deepEqual(
        rows.map((row) => ({ ...row })),
        orders,
        `The ${table} and the orders differ.`,
      );
    }
  },
});
