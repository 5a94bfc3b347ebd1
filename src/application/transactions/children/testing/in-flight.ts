/** Release fe5d7865 ran this service to write `in-flight-fe5d7865.*.sql`, with its clock set back. */
import { z } from 'zod';
import { HoldfastError } from '../../../../foundation/std/index.ts';
import { defineApi, implement } from '../../../api/index.ts';
import { defineSaga } from '../../index.ts';

/** With `isBroken`, each saga stops at the note that its input names. */
export function shopWithUnfinishedChildSagas(isBroken: boolean) {
  const note =
    (verb: string) =>
    async ({ tx, input: { stopsAt, item } }) => {
      const what = `${verb} ${item}`;
      if (isBroken && stopsAt === what) throw new Error('Broken.');
      await tx.insertInto('notes').values({ saga: stopsAt, what }).execute();
    };

  const Item = z.object({ stopsAt: z.string(), item: z.string() });
  const hold = defineSaga('hold', Item).local('hold', {
    attemptsMax: 1_000,
    run: note('hold'),
    compensate: note('free'),
  });
  const order = defineSaga('order', Item)
    .child('first', { saga: hold })
    .each('lines', {
      saga: hold,
      items: ({ input }) => ['a', 'b'].map((item) => ({ ...input, item })),
      concurrency: 1,
      collectFailures: true,
    })
    .repeat('rounds', {
      saga: hold,
      input: ({ input, round }) => ({ ...input, item: `${round}` }),
      until: ({ round }) => round === 2,
    })
    .local('pay', {
      run({ input }) {
        if (input.stopsAt.startsWith('free')) throw new HoldfastError('aborted', 'Declined.');
      },
    });

  const Shop = defineApi('shop', { order: { input: z.string(), output: z.string() } });
  const service = implement(Shop, {
    database: { migrations: ['CREATE TABLE notes (saga TEXT, what TEXT)'] },
    sagas: { order },
    handlers: { order: (stopsAt, { sagas }) => sagas.order.start({ stopsAt, item: 'first' }) },
  });
  return { Shop, service };
}
