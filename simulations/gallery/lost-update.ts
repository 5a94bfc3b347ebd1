// A balance is read, changed in JavaScript and written back, in a transaction that is not serializable.
import assert from 'node:assert/strict';
import { defineApi, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';

const isFixed = process.env.FIXED === 'true';
const Bank = defineApi('bank', { deposit: { input: z.int() } });

export default implement(Bank, {
  database: { migrations: [['CREATE TABLE account (cents INTEGER)', 'INSERT INTO account VALUES (0)']] },
  handlers: {
    async deposit(amount, { database }) {
      const transaction = database
        .transaction()
        .setIsolationLevel(isFixed ? 'serializable' : 'read committed');
      await transaction.execute(async (tx) => {
        const { cents } = await tx.selectFrom('account').select('cents').executeTakeFirstOrThrow();
        await tx
          .updateTable('account')
          .set({ cents: cents + amount })
          .execute();
      });
    },
  },
});

export const scenario = defineScenario({
  workload: ({ client }) =>
    Promise.allSettled([100, 100, 100].map((amount) => client(Bank).deposit(amount))),
  async invariant({ database, result }) {
    const { cents } = await database('bank')
      .selectFrom('account')
      .select('cents')
      .executeTakeFirstOrThrow();
    assert.ok(
      cents >= 100 * result.filter(({ status }) => status === 'fulfilled').length,
      'A deposit was lost.',
    );
  },
});
