import { expect, it } from 'vitest';
import { z } from 'zod';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { defineApi, implement } from '../api/index.ts';
import { startServices } from '../api/testing/index.ts';
import { defineEvent } from './index.ts';
import { defineEventAcceptanceTests } from './testing/acceptance.ts';

defineEventAcceptanceTests(newPostgres);

it('delivers an event that commits after later ones, without holding those up', async () => {
  const Ticked = defineEvent('clock.ticked', z.number());
  const seen: number[] = [];
  const clock = implement(defineApi('clock', {}), {
    handlers: {},
    publishes: [Ticked],
    consumers: { own: { on: Ticked, effect: ({ payload }) => seen.push(payload) } },
  });
  await using shop = await startServices([clock], { database: newPostgres });
  const database = shop.database('clock');
  await database.transaction().execute(async (slow) => {
    await slow.publish(Ticked, 1);
    await database.transaction().execute((tx) => tx.publish(Ticked, 2));
    const keepAlive = () => slow.selectNoFrom((eb) => eb.lit(1).as('one')).execute();
    await expect.poll(() => keepAlive().then(() => seen)).toEqual([2]);
  });
  await shop.delivered();
  expect(seen).toEqual([2, 1]);
});

it('does not handle an event again that another worker has handled under the same version', async () => {
  const Ticked = defineEvent('clock.ticked', z.number());
  const clock = implement(defineApi('clock', {}), {
    database: { migrations: ['CREATE TABLE seen (n INTEGER)'] },
    handlers: {},
    publishes: [Ticked],
    consumers: {
      own: {
        on: Ticked,
        handle: ({ payload: n }, { tx }) => tx.insertInto('seen').values({ n }).execute(),
      },
    },
  });
  await using shop = await startServices([clock], { database: newPostgres });
  const database = shop.database('clock');
  await database.transaction().execute((tx) => tx.publish(Ticked, 1));
  await shop.delivered();
  await database.transaction().execute(async (tx) => {
    await tx.publish(Ticked, 2, 3);
    await tx.insertInto('seen').values({ n: 2 }).execute();
    await tx.updateTable('holdfast_event_cursors').set({ position: 2 }).execute();
  });
  await shop.delivered();
  const seen = await database.selectFrom('seen').select('n').orderBy('n').execute();
  expect(seen.map(({ n }) => n)).toEqual([1, 2, 3]);
});

it('does not handle a parked event again that another worker has handled after a failover', async () => {
  const Ticked = defineEvent('clock.ticked', z.number());
  const [arrivals, departures] = [0, 1].map(() => [0, 1, 2].map(() => Promise.withResolvers()));
  let attempts = 0;
  const handle = async ({ payload: n }, { tx }) => {
    const attempt = attempts++;
    arrivals[attempt]?.resolve();
    await departures[attempt]?.promise;
    if (attempt < 2) throw new Error('Not yet.');
    await tx.insertInto('seen').values({ n }).execute();
  };
  const clock = implement(defineApi('clock', {}), {
    database: { migrations: ['CREATE TABLE seen (n INTEGER)'] },
    handlers: {},
    publishes: [Ticked],
    consumers: { own: { on: Ticked, backoffMs: 10, handle } },
  });
  await using shop = await startServices([clock], { database: newPostgres });
  const database = shop.database('clock');
  await database.transaction().execute((tx) => tx.publish(Ticked, 1));
  departures[0].resolve();
  await arrivals[1].promise;
  const replicated = await database.selectFrom('holdfast_event_cursors').selectAll().execute();
  departures[1].resolve();
  await arrivals[2].promise;
  // Simulate a failover that loses the record of the second failure. Another worker then commits on top of
  // the first failure's cursor version.
  await database.transaction().execute(async (tx) => {
    await tx.insertInto('seen').values({ n: 1 }).execute();
    await tx.deleteFrom('holdfast_event_parked').execute();
    await tx
      .updateTable('holdfast_event_cursors')
      .set({ version: replicated[0].version + 1 })
      .execute();
    await tx.publish(Ticked, 2);
  });
  departures[2].resolve();
  await shop.delivered();
  const seen = await database.selectFrom('seen').select('n').orderBy('n').execute();
  expect(seen.map(({ n }) => n)).toEqual([1, 2]);
});
