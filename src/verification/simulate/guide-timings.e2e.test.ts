// Checks the timings that the guides on events and transactions state, on virtual time.
import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../../application/api/index.ts';
import { defineEvent } from '../../application/events/index.ts';
import { defineService } from '../../application/service/index.ts';
import { defineSaga, openParticipant, withDates } from '../../application/transactions/index.ts';
import { simulate } from '../../operations/scenario/index.ts';
import { currentVirtualProcess } from '../virtual-node/index.ts';

const calm = { faults: [], seeds: 1, invariant() {} };
const Shop = defineApi('shop', { run: { idempotent: true } });
const shopWith = (saga, input = {}) =>
  implement(Shop, {
    sagas: { saga },
    handlers: { run: async (_, { sagas }) => void (await sagas.saga.run(input, { key: 'k' })) },
  });

it('another instance resumes a saga 1.2 s after its owner dies, if a caller is waiting', async () => {
  const attemptsMs = [];
  const run = () => void (attemptsMs.push(Date.now()) === 1 && currentVirtualProcess().crash());
  const saga = defineSaga('work').step('work', { run, compensate() {} });
  await simulate({ ...calm, services: [shopWith(saga)], workload: ({ client }) => client(Shop).run() });
  expect(attemptsMs[1] - attemptsMs[0]).toBeGreaterThan(1_100);
  expect(attemptsMs[1] - attemptsMs[0]).toBeLessThan(1_600);
});

it('gives an action strings for dates, even if the saga uses withDates', async () => {
  const seen = [];
  const actions = { note: { run: ({ input }) => void seen.push(input.at) } };
  const notes = defineService({
    name: 'notes',
    database: { migrations: [] },
    http: async (app, context) => void (await openParticipant(app, context, actions)),
  });
  const saga = defineSaga('note', withDates(z.object({ at: z.date() }))).remote('note', {
    service: 'notes',
  });
  const services = [notes, shopWith(saga, { at: new Date(0) })];
  await simulate({ ...calm, services, workload: ({ client }) => client(Shop).run() });
  expect(seen).toEqual(['1970-01-01T00:00:00.000Z']);
});

it("doubles a consumer's pause up to 5 minutes", async () => {
  const attemptsMs = [];
  const Sold = defineEvent('shop.sold', z.int());
  const effect = () => Promise.reject(new Error(`Attempt ${attemptsMs.push(Date.now())} fails.`));
  const shop = implement(Shop, {
    publishes: [Sold],
    consumers: { fail: { on: Sold, effect, attemptsMax: 5, backoffMs: 100_000 } },
    handlers: { run: (_, { database }) => database.transaction().execute((tx) => tx.publish(Sold, 1)) },
  });
  const workload = async ({ client, sleep, skip }) => {
    await client(Shop).run();
    for (let round = 0; round < 62; round++) await sleep(2_000).then(() => skip(18_000));
  };
  await simulate({ ...calm, services: [shop], instances: 1, workload });
  expect(attemptsMs).toHaveLength(5);
  for (const [index, meanMs] of [100_000, 200_000, 300_000, 300_000].entries()) {
    // The backoff has 25% jitter, and the retry may be up to one iteration of the workload's loop (20 s)
    // late.
    const pauseMs = attemptsMs[index + 1] - attemptsMs[index];
    expect(pauseMs).toBeGreaterThanOrEqual(0.75 * meanMs);
    expect(pauseMs).toBeLessThanOrEqual(1.25 * meanMs + 20_000);
  }
});
