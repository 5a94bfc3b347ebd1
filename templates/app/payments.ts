import { implement, type Migrations } from 'holdfast';
import { Payments } from './contracts.ts';
import type { Tables } from './payments.tables.ts';

const migrations: Migrations<Tables> = [
  'CREATE TABLE charges (payment {id}, id TEXT NOT NULL UNIQUE, cents BIGINT NOT NULL)',
];

export default implement(Payments, {
  database: { migrations },
  handlers: {
    async charge({ id, cents }, { tx, fail }) {
      // An id that was refunded or charged before gets no receipt. A failure rolls the insert back.
      const insert = tx.insertInto('charges').values({ id, cents }).returning('payment');
      const receipt = await insert.onConflict((known) => known.doNothing()).executeTakeFirst();
      if (!receipt || cents > 10_000) throw fail('declined', { limit: 10_000 });
      return receipt;
    },
    // A refund leaves a row with 0 cents, because a delayed charge can arrive after it.
    async refund({ id }, { tx }) {
      const insert = tx.insertInto('charges').values({ id, cents: 0 });
      await insert.onConflict((charged) => charged.column('id').doUpdateSet({ cents: 0 })).execute();
    },
  },
});
