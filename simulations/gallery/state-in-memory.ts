// A webhook deduplicates deliveries in an in-memory variable, which the instances do not share.
import assert from 'node:assert/strict';
import { defineApi, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';

const isFixed = process.env.FIXED === 'true';
const Hooks = defineApi('hooks', { paid: { input: z.string(), idempotent: true } });
const seen = new Set<string>();

export default implement(Hooks, {
  database: { migrations: ['CREATE TABLE payouts (id TEXT)'] },
  handlers: {
    paid: (id, { database }) =>
      database.transaction().execute(async (tx) => {
        const stored = tx.selectFrom('payouts').select('id').where('id', '=', id);
        if (isFixed ? await stored.executeTakeFirst() : seen.has(id)) return;
        seen.add(id);
        await tx.insertInto('payouts').values({ id }).execute();
      }),
  },
});

export const scenario = defineScenario({
  workload: ({ client }) => Promise.allSettled(['p1', 'p2', 'p3'].map((id) => client(Hooks).paid(id))),
  async invariant({ database }) {
    const payouts = await database('hooks').selectFrom('payouts').select('id').execute();
    assert.equal(
      payouts.length,
      new Set(payouts.map(({ id }) => id)).size,
      'A payment was paid out twice.',
    );
  },
});
