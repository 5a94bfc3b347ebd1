// A seat is held, the payment fails, and nothing gives the seat back.
import assert from 'node:assert/strict';
import { defineApi, defineSaga, HoldfastError, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';
import { externals, fakeExternalApiUrl } from './provider.ts';

const isFixed = process.env.FIXED === 'true';
const Cinema = defineApi('cinema', { book: { input: z.string(), idempotent: true } });

const booking = defineSaga('booking', z.string())
  .local('hold', {
    run: async ({ tx, input: seat }) =>
      void (await tx.insertInto('seats').values({ seat, state: 'held' }).execute()),
    compensate: async ({ tx, input: seat }) =>
      isFixed && tx.deleteFrom('seats').where('seat', '=', seat).execute(),
  })
  .step('authorize', {
    async run({ stepKey }) {
      const response = await fetch(`${fakeExternalApiUrl}/authorizations`, {
        method: 'POST',
        headers: { 'idempotency-key': stepKey },
      });
      if (!response.ok) throw new HoldfastError('failed_precondition', 'The card was not accepted.');
    },
    compensate() {},
  })
  .local('sell', {
    run: async ({ tx, input: seat }) =>
      void (await tx.updateTable('seats').set({ state: 'sold' }).where('seat', '=', seat).execute()),
  });

export default implement(Cinema, {
  database: { migrations: ['CREATE TABLE seats (seat TEXT, state TEXT)'] },
  sagas: { booking },
  handlers: { book: async (seat, { sagas }) => void (await sagas.booking.run(seat, { key: seat })) },
});

export const scenario = defineScenario({
  externals,
  workload: ({ client }) => Promise.allSettled(['A1', 'A2'].map((seat) => client(Cinema).book(seat))),
  async invariant({ database }) {
    const held = await database('cinema')
      .selectFrom('seats')
      .select('seat')
      .where('state', '=', 'held')
      .execute();
    assert.equal(held.length, 0, 'A seat stays held.');
  },
});
