import assert from 'node:assert/strict';
import { defineScenario } from 'holdfast/testing';
import { Orders } from './contracts.ts';

// `npx holdfast simulate` runs this under crashes, stalls and lost messages, and `npx holdfast drill kill`
// against the running shop. To see it fail, remove the compensation in checkout.ts, or make the idempotency
// key of charge in contracts.ts random.
export default defineScenario({
  settleMs: 30_000,

  // One customer orders three items, and one of them twice.
  async workload({ client }) {
    const customer = crypto.randomUUID();
    const email = `${customer}@example.com`;
    const accepted: string[] = [];
    const place = async (item: string) => {
      const id = crypto.randomUUID();
      await client(Orders).place({ id, item: `${item} of ${customer}`, email, cents: 250 });
      accepted.push(id);
    };
    await Promise.allSettled(['vase', 'vase', 'lamp', 'rug'].map(place));
    return accepted;
  },

  // Every accepted order is stored, and exactly the stored orders are charged and confirmed, once each.
  async invariant({ database, result: accepted }) {
    const ids = async (service: string, table: string) => {
      const rows = await database(service).selectFrom(table).select('id').where('cents', '>', 0).execute();
      return rows.map(({ id }) => id).sort();
    };
    const stored = await ids('orders', 'orders');
    for (const id of accepted) assert.ok(stored.includes(id), `The accepted order ${id} is not stored.`);
    assert.deepEqual(await ids('payments', 'charges'), stored, 'The charges differ from the orders.');
    assert.deepEqual(await ids('mail', 'mails'), stored, 'The mails differ from the orders.');
  },
});
