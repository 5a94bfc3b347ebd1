import { sql } from 'kysely';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { defineService } from '../../service/index.ts';
import { freePort, startUnderTest } from '../../service/testing/index.ts';
import { defineEvent, withEvents } from '../index.ts';
import { ConsumerPartitionStore } from './store.ts';

const Ticked = defineEvent('clock.ticked', z.number(), () => 'one');
afterEach(() => vi.restoreAllMocks());

/** Starts a consumer whose first event has failed and waits a minute for its retry. */
async function startParked() {
  let attempts = 0;
  const handle = async ({ payload: n }, { tx }) => {
    if (attempts++ === 0) throw new Error('Not yet.');
    await tx.insertInto('seen').values({ n }).execute();
  };
  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  const port = await freePort();
  let database = null;
  const definition = defineService({
    name: 'clock',
    database: { migrations: ['CREATE TABLE seen (id {id}, n INTEGER)'] },
    addresses: () => ({ clock: `http://127.0.0.1:${port}` }),
    http(_, context) {
      database = context.database;
    },
  });
  const consumers = { own: { on: Ticked, backoffMs: 60_000, handle } };
  const { stop } = await startUnderTest(withEvents(definition, { publishes: [Ticked], consumers }), {
    port,
    env,
  });
  onTestFinished(stop);
  const publish = (n) => database.transaction().execute((tx) => tx.publish(Ticked, n));
  const parked = () => database.selectFrom('holdfast_event_parked').selectAll().orderBy('id').execute();
  const seen = async () =>
    (await database.selectFrom('seen').select('n').orderBy('id').execute()).map(({ n }) => n);
  await publish(1);
  await expect.poll(parked).toHaveLength(1);
  return { database, publish, parked, seen };
}

/**
 * Before the next call of `method`, another worker removes the first event from the retry queue. A simulated
 * failover then undoes that removal.
 */
function loseReleaseAround(method, { database, parked }) {
  const read = ConsumerPartitionStore.prototype[method];
  const change = (step, work) =>
    database.transaction().execute(async (tx) => {
      const version = (eb) => eb('version', '+', step);
      await tx.updateTable('holdfast_event_cursors').set({ version }).execute();
      await work(tx);
    });
  vi.spyOn(ConsumerPartitionStore.prototype, method).mockImplementationOnce(async function (...args) {
    const [first] = await parked();
    await change(1, (tx) => tx.deleteFrom('holdfast_event_parked').where('id', '=', first.id).execute());
    try {
      return await read.apply(this, args);
    } finally {
      const restore = sql`INSERT INTO holdfast_event_parked OVERRIDING SYSTEM VALUE
        SELECT * FROM json_populate_record(NULL::holdfast_event_parked, ${JSON.stringify(first)})`;
      await change(-1, (tx) => restore.execute(tx));
    }
  });
}

it('keeps a parked event whose release it read before a failover lost it', async () => {
  const clock = await startParked();
  await clock.publish(2);
  await expect.poll(clock.parked).toHaveLength(2);
  loseReleaseAround('due', clock);
  await clock.database.updateTable('holdfast_event_parked').set({ due: 0 }).execute();
  await clock.publish(3);
  await expect.poll(clock.seen).toEqual([1, 2, 3]);
});

it('lets no event overtake a parked one whose release it read before a failover lost it', async () => {
  const clock = await startParked();
  loseReleaseAround('blockedKeys', clock);
  await clock.publish(2);
  await expect.poll(clock.parked).toHaveLength(2);
  expect(await clock.seen()).toEqual([]);
});
