import { implement } from 'holdfast/api';
import { checkout } from './checkout.ts';
import { OrderPaid, Orders, Payments } from './contracts.ts';

export default implement(Orders, {
  uses: { payments: Payments },
  database: { migrations: ['CREATE TABLE orders (id TEXT, email TEXT, cents INTEGER, item TEXT UNIQUE)'] },
  publishes: [OrderPaid],
  sagas: { checkout },
  handlers: { place: async (order, { sagas }) => (await sagas.checkout.run(order, { key: order.id })).pay },
});
