import { implement } from 'holdfast/api';
import { Payments } from './contracts.ts';

export default implement(Payments, {
  database: { migrations: ['CREATE TABLE charges (payment {id}, order_id TEXT, cents INTEGER)'] },
  handlers: {
    charge({ id, cents }, { tx, fail }) {
      if (cents > 10_000) throw fail('declined', { limit: 10_000 });
      const insert = tx.insertInto('charges').values({ order_id: id, cents });
      return insert.returning('payment').executeTakeFirstOrThrow();
    },
  },
});
