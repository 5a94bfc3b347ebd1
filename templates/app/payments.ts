import { implement, type Migrations } from 'holdfast';
import { Payments } from './contracts.ts';
import type { Tables } from './payments.tables.ts';

const migrations: Migrations<Tables> = [
  'CREATE TABLE charges (payment {id}, id TEXT NOT NULL UNIQUE, cents BIGINT NOT NULL)',
];

const limit = 10_000;

export default implement(Payments, {
  database: { migrations },
  handlers: {
    async charge({ id, cents }, { tx, fail }) {
      if (cents > limit) throw fail('declined', { limit });

      // An id that was refunded or charged before is declined.
      const insert = tx.insertInto('charges').values({ id, cents }).returning('payment');
      const receipt = await insert.onConflict((known) => known.doNothing()).executeTakeFirst();
      if (!receipt) throw fail('declined', { limit });
      return receipt;
    },
    // A refund leaves a row with 0 cents, because a delayed charge can arrive after it.
    async refund({ id }, { tx }) {
      const insert = tx.insertInto('charges').values({ id, cents: 0 });
      await insert.onConflict((charged) => charged.column('id').doUpdateSet({ cents: 0 })).execute();
    },
  },
});
