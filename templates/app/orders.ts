import { implement } from 'holdfast/api';
import { OrderPaid, Orders, Payments } from './contracts.ts';

export default implement(Orders, {
  uses: { payments: Payments },
  database: { migrations: ['CREATE TABLE orders (id TEXT PRIMARY KEY, email TEXT, cents INTEGER)'] },
  publishes: [OrderPaid],
  handlers: {
    async place(order, { payments, database }) {
      const receipt = await payments.charge(order);
      await database.transaction().execute(async (tx) => {
        const insert = tx.insertInto('orders').values(order).returning('id');
        const isNew = await insert.onConflict((repeated) => repeated.doNothing()).executeTakeFirst();
        if (isNew) await tx.publish(OrderPaid, order);
      });
      return receipt;
    },
  },
});
