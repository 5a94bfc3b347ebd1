/** The services of `guarantees.soak.ts`. Each effect inserts a row, so a repeat shows as a duplicate. */
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { sql } from '../../../storage/database/index.ts';
import { defineEvent, withEvents } from '../../events/index.ts';
import { defineService } from '../../service/index.ts';
import {
  defineSaga,
  defineTwoPhaseCommit,
  openCoordinator,
  openParticipant,
} from '../../transactions/index.ts';

const Shipped = defineEvent('shop.shipped', z.int(), (n) => n % 3);

/** The action writes before it refuses, which tests that a refusal rolls back. */
const effect =
  (table: string, what: string) =>
  async ({ tx, input, transactionId }) => {
    await tx.insertInto(table).values({ id: transactionId, what }).execute();
    for (let ms = 0; input.slow === what && ms < input.slowMs; ms += 500)
      await sql`SELECT pg_sleep(0.5)`.execute(tx);
    if (input.refuser === what) throw new HoldfastError('failed_precondition', `${what} refuses.`);
  };
const effects = (table: string) => ({ migrations: [`CREATE TABLE ${table} (id TEXT, what TEXT)`] });

export const participantServiceFixture = (name: string) =>
  defineService({
    name,
    database: effects(name),
    async http(app, context) {
      const guard = await openParticipant(app, context, {
        both: {
          keys: ({ n }) => [`key:${n % 5}`],
          prepare: effect(name, `prepare ${name}`),
          abort: effect(name, `undo prepare ${name}`),
          commit: effect(name, `commit ${name}`),
        },
        [name]: { run: effect(name, name), compensate: effect(name, `undo ${name}`) },
      });
      app.get('/has/:key/:id', async ({ params }) => {
        await guard.wait([`key:${params.key}`]);
        const rows = context.database.selectFrom(name).select('id').where('id', '=', params.id);
        return (await rows.where('what', '=', `commit ${name}`).execute()).length;
      });
    },
  });

/**
 * `provider` stands for a system outside the database, and records refunds. Release 2 adds a step and a
 * condition to the saga.
 */
export function shopServiceFixture(release: 1 | 2, provider: Map<string, string>, instances: object[]) {
  const start = defineSaga('order')
    .local('hold', { run: effect('shop', 'hold'), compensate: effect('shop', 'undo hold') })
    .step('pay', {
      timeoutMs: 400,
      when: ({ input }) => release === 1 || input.release === 2,
      async run({ input, stepKey }) {
        const isFirst = !provider.has(stepKey);
        if (isFirst) provider.set(stepKey, 'charged');
        if (isFirst && input.slow === 'pay') await sleep(input.slowMs);
      },
      compensate: ({ stepKey }) => void provider.set(stepKey, 'refunded'),
    })
    .remote('a', { service: 'a', attemptsMax: 3 })
    .waitFor('reply', { timeoutMs: 500 });
  const middle = release === 2 ? start.sleep('added', 10) : start;
  const order = middle.remote('b', { service: 'b' }).local('ship', {
    async run(given) {
      await given.tx.publish(Shipped, given.input.n);
      await effect('shop', 'ship')(given);
    },
  });
  const quick = defineSaga('quick')
    .local('hold', { run: effect('shop', 'hold'), compensate: effect('shop', 'undo hold') })
    .remote('a', { service: 'a', pivot: true })
    .local('tell', { run: ({ tx, input }) => tx.publish(Shipped, input.n) });
  const both = defineTwoPhaseCommit('both', { participants: ['a', 'b'] });
  const http = async (app, context) =>
    void instances.push(await openCoordinator(app, context, { order, quick, both }));
  return withEvents(defineService({ name: 'shop', database: effects('shop'), http }), {
    publishes: [Shipped],
  });
}

export const bookkeepingFixture = withEvents(
  defineService({ name: 'books', database: { migrations: ['CREATE TABLE seen (n {id}, id TEXT)'] } }),
  {
    consumers: {
      all: {
        on: Shipped,
        partitions: 2,
        handle: ({ id }, { tx }) => tx.insertInto('seen').values({ id }).execute(),
      },
    },
  },
);
