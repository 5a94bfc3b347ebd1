// An order is stored, and its event is published afterwards. A crash in between loses the event.
import assert from 'node:assert/strict';
import { defineApi, defineEvent, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';

const isFixed = process.env.FIXED === 'true';
const Orders = defineApi('orders', { place: { input: z.string() } });
const Placed = defineEvent('orders.placed', z.string());

export default implement(Orders, {
  database: { migrations: ['CREATE TABLE orders (id TEXT)', 'CREATE TABLE parcels (id TEXT)'] },
  publishes: [Placed],
  consumers: {
    ship: {
      on: Placed,
      handle: ({ payload: id }, { tx }) => tx.insertInto('parcels').values({ id }).execute(),
    },
  },
  handlers: {
    async place(id, { database }) {
      await database.transaction().execute(async (tx) => {
        await tx.insertInto('orders').values({ id }).execute();
        if (isFixed) await tx.publish(Placed, id);
      });
      if (!isFixed) await database.transaction().execute((tx) => tx.publish(Placed, id));
    },
  },
});

export const scenario = defineScenario({
  workload: ({ client }) => Promise.allSettled(['o1', 'o2'].map((id) => client(Orders).place(id))),
  async invariant({ database }) {
    const count = async (table: string) =>
      (await database('orders').selectFrom(table).selectAll().execute()).length;
    assert.equal(await count('parcels'), await count('orders'), 'An order is never shipped.');
  },
});
