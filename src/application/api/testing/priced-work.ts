/** Releases fe5d7865, 85f8d503, a15ae080 and e7d612d7 ran this service to write `priced-work-*.sql`. */
import { z } from 'zod';
import { defineEvent } from '../../events/index.ts';
import { defineJob } from '../../jobs/index.ts';
import { defineSaga } from '../../transactions/index.ts';
import { defineApi, implement } from '../index.ts';

// The stored transform marks have a hash of this function's text.
const Line = z.object({ price: z.number().transform((euros) => euros * 100) });
const Placed = defineEvent('shop.placed', Line);
const Ship = defineJob('ship', Line);

export const Shop = defineApi('shop', { buy: { input: Line }, resume: {} });

/**
 * With `isPaused`, the event and the job stay pending. The child saga waits for `resume`. With
 * `passesParsed`, the code passes on cents, which 0.5.0 recognizes, and otherwise euros.
 */
export function shopWithPricedWork({ isPaused, passesParsed }) {
  const passed = (line) => (passesParsed ? line : { price: line.price / 100 });
  const note = async (tx, what, { price }) => {
    await tx.insertInto('notes').values({ what, price }).execute();
  };
  const handlerOf =
    (what) =>
    ({ payload }, { tx }) => {
      if (isPaused) throw new Error('Paused.');
      return note(tx, what, payload);
    };

  const deposit = defineSaga('deposit', Line)
    .local('announce', {
      run: ({ tx, transactionId }) => tx.insertInto('waiting').values({ id: transactionId }).execute(),
    })
    .waitFor('go', { timeoutMs: Infinity })
    .local('note', { run: ({ tx, input }) => note(tx, 'waiting child', input) });
  const rest = defineSaga('rest', Line).local('note', {
    run: ({ tx, input }) => note(tx, 'later child', input),
  });
  const order = defineSaga('order', Line)
    .step('keep', { run: ({ input }) => input })
    .child('deposit', { saga: deposit, input: ({ input }) => passed(input) })
    .child('rest', { saga: rest, input: ({ results }) => passed(results.keep) });

  return implement(Shop, {
    database: {
      migrations: ['CREATE TABLE notes (what TEXT, price INTEGER)', 'CREATE TABLE waiting (id TEXT)'],
    },
    publishes: [Placed],
    consumers: { book: { on: Placed, handle: handlerOf('event') } },
    jobs: { ship: { on: Ship, handle: handlerOf('job') } },
    sagas: { order, deposit },
    handlers: {
      async buy(line, { database, sagas }) {
        await database.transaction().execute(async (tx) => {
          await tx.publish(Placed, passed(line));
          await tx.enqueue(Ship, passed(line));
        });
        await sagas.order.start(passed(line));
      },
      async resume(_, { database, sagas }) {
        const waiting = await database.deleteFrom('waiting').returning('id').execute();
        for (const { id } of waiting) await sagas.deposit.signal(id, 'go', null);
      },
    },
  });
}
