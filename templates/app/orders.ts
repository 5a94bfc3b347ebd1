import { implement, type Migrations } from 'holdfast';
import { checkout } from './checkout.ts';
import { OrderPaid, Orders, Payments } from './contracts.ts';
import type { Tables } from './orders.tables.ts';

const migrations: Migrations<Tables> = [
  'CREATE TABLE orders (id TEXT NOT NULL, email TEXT NOT NULL, cents BIGINT NOT NULL, item TEXT UNIQUE)',
];

export default implement(Orders, {
  uses: { payments: Payments },
  database: { migrations },
  publishes: [OrderPaid],
  sagas: { checkout },
  handlers: { place: async (order, { sagas }) => (await sagas.checkout.run(order, { key: order.id })).pay },
});
