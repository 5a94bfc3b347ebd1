import { expect, it } from 'vitest';
import { z } from 'zod';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { defineEvent } from '../events/index.ts';
import { defineApi, implement } from './index.ts';
import { eventsAcceptance } from './testing/events-acceptance.ts';
import { startServices } from './testing/index.ts';

eventsAcceptance(newPostgres);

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
    await expect.poll(() => keepAlive().then(() => seen), { timeout: 10_000 }).toEqual([2]);
  });
  await shop.delivered();
  expect(seen).toEqual([2, 1]);
}, 30_000);
