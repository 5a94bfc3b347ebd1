import { z } from 'zod';
import { HoldfastError } from '../../../../foundation/std/index.ts';
import { newPostgres } from '../../../../storage/database/testing/postgres/index.ts';
import { defineEvent } from '../../../events/index.ts';
import { defineJob } from '../../../jobs/index.ts';
import { defineSaga } from '../../../transactions/index.ts';
import { defineApi, implement } from '../../index.ts';
import { startServices } from '../../testing/index.ts';

export const TestNoteEvent = defineEvent('app.noted', z.int());
const Requested = defineEvent('app.requested', z.int());
const Work = defineJob('work', z.int());
const terms = { input: z.int(), timeoutMs: 30_000 };
const App = defineApi('app', {
  transaction: terms,
  exclusive: terms,
  guarded: terms,
  keyed: { ...terms, idempotencyKey: (id) => id },
  header: { ...terms, idempotencyKey: 'header' },
  local: terms,
  remote: terms,
});

/** The names of all the kinds of handler that get a transaction (`tx`). */
export const transactionalHandlerKinds = [...Object.keys(App.operations), 'job', 'consumer'];

function serviceOf(migrations, work) {
  const handle = ({ payload }, { tx }) => work(payload, tx);
  const run = ({ input, tx }) =>
    work(input, tx).catch(() => {
      throw new HoldfastError('aborted', 'The step refuses.');
    });

  return implement(App, {
    database: { migrations },
    publishes: [TestNoteEvent, Requested],
    jobs: { work: { on: Work, attemptsMax: 1, handle } },
    consumers: { work: { on: Requested, attemptsMax: 1, handle } },
    sagas: {
      local: defineSaga('local').local('work', { run }),
      remote: defineSaga('remote').remote('work', { service: 'app', timeoutMs: 30_000 }),
    },
    actions: () => ({ work: { run } }),
    handlers: {
      transaction: (id, { database }) => database.transaction().execute((tx) => work(id, tx)),
      exclusive: (id, { database }) => database.exclusively((tx) => work(id, tx)),
      guarded: (id, { guard }) => guard.write(['key'], (tx) => work(id, tx)),
      keyed: (id, { tx }) => work(id, tx),
      header: (id, { tx }) => work(id, tx),
      local: (id, { sagas }) => sagas.local.run(id),
      remote: (id, { sagas }) => sagas.remote.run(id),
    },
  });
}

/**
 * Starts a service on PostgreSQL that can call `work(id, tx)` from each kind of handler in
 * `transactionalHandlerKinds`.
 */
export async function startTransactionalHandlers(migrations, work) {
  const place = await newPostgres();
  const options = { database: async () => place, env: { LOG_LEVEL: 'silent' } };
  const app = await startServices([serviceOf(migrations, work)], options);
  const database = app.database('app');

  const asJobs = async (ids) => {
    await database.enqueueAll(Work, ids);
    await app.runJobs(60_000);
    const dead = await database.deleteFrom('public.holdfast_jobs').returning('payload').execute();
    return dead.map(({ payload }) => Number(payload));
  };
  const asEvents = async (ids) => {
    await database.transaction().execute((tx) => tx.publish(Requested, ...ids));
    await app.delivered(60_000);
    const dead = await database.selectFrom('public.holdfast_event_parked').select('event').execute();
    return dead.map(({ event }) => Number(JSON.parse(event).payload));
  };
  const asRequests = async (ids, way) => {
    const failed = [];
    const queue = ids.values();
    const client = async () => {
      for (const id of queue)
        await app
          .client(App)
          [way](id)
          .catch(() => failed.push(id));
    };
    await Promise.all([client(), client(), client()]);
    return failed;
  };

  return {
    url: place.place.url,
    stop: () => app.stop(),
    /** Returns the ids whose work has failed. */
    async run(way, ids) {
      const failed = await ({ job: asJobs, consumer: asEvents }[way] ?? asRequests)(ids, way);
      return ids.filter((id) => failed.includes(id));
    },
  };
}
