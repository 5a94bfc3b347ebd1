import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'holdfast/simulate';
import { Orders } from './contracts.ts';
import mail from './mail.ts';
import orders from './orders.ts';
import payments from './payments.ts';

// Each seed chooses other crashes, stalls and lost messages. To see this test fail, remove the
// compensation in checkout.ts, or the idempotency key of charge in contracts.ts.
test('whatever fails, exactly the stored orders are charged and confirmed, once each', async () => {
  await simulate({
    services: [orders, payments, mail],
    seeds: 30,
    settleMs: 30_000,
    workload({ client }) {
      const order = (id: string, item: string) => ({ id, item, email: 'ada@example.com', cents: 250 });
      const placed = [order('o1', 'vase'), order('o2', 'vase'), order('o3', 'lamp'), order('o4', 'rug')];
      return Promise.allSettled(placed.map((each) => client(Orders).place(each)));
    },
    async invariant({ database }) {
      const ids = async (service: string, table: string) => {
        const rows = database(service).selectFrom(table).select('id').where('cents', '>', 0).orderBy('id');
        return (await rows.execute()).map(({ id }) => id).join();
      };
      const stored = await ids('orders', 'orders');
      assert.notEqual(stored, '', 'No order was stored.');
      assert.equal(await ids('payments', 'charges'), stored);
      assert.equal(await ids('mail', 'mails'), stored);
    },
  });
});
