import { expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { manualClock } from '../../../foundation/host/testing/index.ts';
import { openDatabase } from '../../../storage/database/index.ts';
import { defineEvent } from '../index.ts';
import { limits } from '../limits.ts';
import { migrateEventTables } from '../migrations.ts';
import { EventLog } from './log.ts';
import { EventProducer } from './producer.ts';

const Sold = defineEvent('shop.sold', z.int());

it('backs off its polling while idle, and returns to it when this process publishes', async () => {
  const realHost = nodeHost({ faultsAllowed: false });
  const database = await openDatabase({ file: ':memory:' }, { host: realHost });
  onTestFinished(() => database.destroy());
  await migrateEventTables(database);
  const clock = manualClock();
  const delays = [];
  const setTimer = (delayMs, fire) => {
    delays.push(delayMs);
    return clock.setTimer(delayMs, fire);
  };
  const host = { ...realHost, clock: { ...clock, setTimer } };
  const producer = await EventProducer.open('shop', [Sold], { database, host });
  onTestFinished(() => producer.close());

  await clock.advance(10_000);
  const request = { consumer: 'a/b', names: [Sold.name], part: 0, parts: 1, stream: '', after: 0 };
  const page = producer.pull({ ...request, waitMs: limits.idleWaitMs });
  await expect.poll(() => delays.at(-1)).toBe(limits.idlePollMsMax);

  // The producer is not told of this commit, so it must find the event by polling.
  const tx = await database.startTransaction().execute();
  await tx.publish(Sold, 1);
  await tx.commit().execute();
  await clock.advance(2 * limits.idlePollMs);
  expect((await page).events).toHaveLength(1);
});

it('adopts no position from another instance before the database has made it durable', async () => {
  const host = nodeHost({ faultsAllowed: false });
  const database = await openDatabase({ file: ':memory:' }, { host });
  onTestFinished(() => database.destroy());
  await migrateEventTables(database);
  const log = new EventLog('shop', { database, host });
  await log.open();

  await database.updateTable('holdfast_event_logs').set({ head: 1 }).execute();
  vi.spyOn(database, 'settled').mockRejectedValue(new Error('The flush has failed.'));

  await expect(log.refresh()).rejects.toThrow('flush');
  expect(log.head).toBe(0);
});
