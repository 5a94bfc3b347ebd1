import { implement, type Migrations } from 'holdfast';
import { Payments } from './contracts.ts';
import type { Tables } from './payments.tables.ts';

const migrations: Migrations<Tables> = [
  'CREATE TABLE charges (payment {id}, id TEXT NOT NULL, cents BIGINT NOT NULL)',
  'CREATE INDEX charges_by_id ON charges (id)',
];

export default implement(Payments, {
  database: { migrations },
  handlers: {
    async charge({ id, cents }, { tx, fail }) {
      // A refund leaves a row with 0 cents, because a delayed charge can arrive after it.
      const refund = tx.selectFrom('charges').select('id').where('id', '=', id).where('cents', '=', 0);
      if (cents > 10_000 || (await refund.executeTakeFirst())) throw fail('declined', { limit: 10_000 });
      return tx.insertInto('charges').values({ id, cents }).returning('payment').executeTakeFirstOrThrow();
    },
    async refund({ id }, { tx }) {
      await tx.deleteFrom('charges').where('id', '=', id).execute();
      await tx.insertInto('charges').values({ id, cents: 0 }).execute();
    },
  },
});
