// An instance takes a lease, stalls for longer than it lasts, and goes on as if it still had it.
import assert from 'node:assert/strict';
import { defineApi, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';

const isFixed = process.env.FIXED === 'true';
const Invoices = defineApi('invoices', { issue: { errors: { busy: z.null() } } });

export default implement(Invoices, {
  database: {
    migrations: [
      ['CREATE TABLE lease (holder TEXT, until_ms BIGINT)', "INSERT INTO lease VALUES ('', 0)"],
      'CREATE TABLE invoices (number INTEGER)',
    ],
  },
  handlers: {
    async issue(_, { database, fail }) {
      const holder = crypto.randomUUID();
      const take = database
        .updateTable('lease')
        .set({ holder, until_ms: Date.now() + 1_000 })
        .where('until_ms', '<', Date.now());
      if (!(await take.returning('holder').executeTakeFirst())) throw fail('busy', null);
      const number = (await database.selectFrom('invoices').selectAll().execute()).length + 1;
      await database.transaction().execute(async (tx) => {
        const release = tx.updateTable('lease').set({ until_ms: 0 }).where('holder', '=', holder);
        const isStillHeld = await release.returning('holder').executeTakeFirst();
        if (isFixed && !isStillHeld) throw fail('busy', null);
        await tx.insertInto('invoices').values({ number }).execute();
      });
    },
  },
});

export const scenario = defineScenario({
  async workload({ client, sleep }) {
    const calls = Array.from({ length: 12 }, (_, index) =>
      sleep(400 * index).then(() => client(Invoices).issue()),
    );
    await Promise.allSettled(calls);
  },
  async invariant({ database }) {
    const invoices = await database('invoices').selectFrom('invoices').select('number').execute();
    assert.equal(
      invoices.length,
      new Set(invoices.map(({ number }) => number)).size,
      'Two invoices have one number.',
    );
  },
});
