// Under snapshot isolation, two doctors each see that the other is on call, and both sign off.
import assert from 'node:assert/strict';
import { defineApi, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';

const isFixed = process.env.FIXED === 'true';
const Rota = defineApi('rota', { signOff: { input: z.string(), output: z.boolean() } });

export default implement(Rota, {
  database: {
    migrations: [['CREATE TABLE on_call (name TEXT)', "INSERT INTO on_call VALUES ('ada'), ('bob')"]],
  },
  handlers: {
    signOff(name, { database }) {
      const transaction = database
        .transaction()
        .setIsolationLevel(isFixed ? 'serializable' : 'repeatable read');
      return transaction.execute(async (tx) => {
        const other = await tx
          .selectFrom('on_call')
          .select('name')
          .where('name', '!=', name)
          .executeTakeFirst();
        if (other) await tx.deleteFrom('on_call').where('name', '=', name).execute();
        return other !== undefined;
      });
    },
  },
});

export const scenario = defineScenario({
  workload: ({ client }) => Promise.allSettled([client(Rota).signOff('ada'), client(Rota).signOff('bob')]),
  async invariant({ database }) {
    assert.ok(
      await database('rota').selectFrom('on_call').selectAll().executeTakeFirst(),
      'No doctor is on call.',
    );
  },
});
