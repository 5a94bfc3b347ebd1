/** Release d9fa2841 ran this service to write `in-flight-d9fa2841.sql`. */
import { z } from 'zod';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { defineApi, implement } from '../../api/index.ts';
import { defineSaga, withDates } from '../index.ts';

/** `stopsAt` names the point that the saga had reached when the old release (d9fa2841) was stopped. */
const Order = withDates(
  z.object({ stopsAt: z.string(), at: z.date(), cents: z.int().transform((n) => 2 * n) }),
);

/**
 * With `isBroken`, each saga gets stuck at the point that its `stopsAt` names. `extend` adds steps, as a
 * later release would.
 */
export function shopWithUnfinishedSagas(isBroken: boolean, extend = (saga) => saga) {
  const note =
    (what: string) =>
    async ({ tx, input }) => {
      if (isBroken && input.stopsAt === what) throw new Error('Broken.');
      await tx.insertInto('notes').values({ saga: input.stopsAt, what, cents: input.cents }).execute();
    };

  const order = defineSaga('order', Order)
    .local('hold', { run: note('hold'), compensate: note('free') })
    .step('quote', {
      result: withDates(z.object({ at: z.date() })),
      run: ({ input }) =>
        isBroken && input.stopsAt === 'quote' ? new Promise(() => {}) : { at: input.at },
      compensate() {},
    })
    .sleep('rest', ({ input }) => (input.stopsAt === 'rest' ? 60_000 : 0))
    .waitFor('reply', { timeoutMs: ({ input }) => (input.stopsAt === 'reply' ? Infinity : 1) })
    .local('pay', {
      pivot: true,
      async run(context) {
        if (context.input.stopsAt === 'free') throw new HoldfastError('aborted', 'Declined.');
        await note(`pay at ${context.results.quote.at.getTime()}`)(context);
      },
    })
    .local('ship', { run: note('ship') });

  const Shop = defineApi('shop', { order: { input: z.string(), output: z.string() } });
  const service = implement(Shop, {
    database: { migrations: ['CREATE TABLE notes (saga TEXT, what TEXT, cents INTEGER)'] },
    sagas: { order: extend(order) },
    handlers: {
      async order(stopsAt, { sagas }) {
        const id = await sagas.order.start({ stopsAt, at: new Date(7), cents: 50 }, { key: stopsAt });
        if (!isBroken && stopsAt === 'reply') await sagas.order.signal(id, 'reply', 'yes');
        return id;
      },
    },
  });
  return { Shop, service };
}
