import { defineSaga, HoldfastError, type Scope } from 'holdfast';
import { Order, OrderPaid, type Payments } from './contracts.ts';
import type { Tables } from './orders.tables.ts';

// If a step refuses, the earlier ones are compensated. After a crash, another instance continues.
export const checkout = defineSaga('checkout', Order)
  .using<Scope<{ payments: typeof Payments }, Tables>>()
  .step('pay', {
    run: ({ payments, input }) => payments.charge(input),
    compensate: ({ payments, input }) => payments.refund(input),
  })
  .local('finish', {
    async run({ tx, input }) {
      // An item is one of a kind, and its column is unique.
      const insert = tx.insertInto('orders').values(input).returning('id');
      const isStored = await insert.onConflict((sold) => sold.doNothing()).executeTakeFirst();
      if (!isStored) throw new HoldfastError('already_exists', 'This item is sold.');
      await tx.publish(OrderPaid, input);
    },
  });
