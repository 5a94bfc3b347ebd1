import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../api/index.ts';
import { startServices } from '../api/testing/index.ts';
import { defineEvent } from '../events/index.ts';
import { defineJob } from '../jobs/index.ts';

const Sold = defineEvent('shop.sold', z.int());
const shop = (options) =>
  implement(defineApi('shop', { ping: {} }), {
    database: { migrations: ['CREATE TABLE notes (text TEXT)'] },
    publishes: [Sold],
    handlers: { ping() {} },
    ...options,
  });
const note = (tx, text) => tx.insertInto('notes').values({ text }).execute();
const notesOf = async (app) =>
  (await app.database('shop').selectFrom('notes').selectAll().execute()).map(({ text }) => text).sort();
const tally = (name, formerName) => ({
  [name]: { on: Sold, formerName, handle: ({ payload }, { tx }) => note(tx, `${name} ${payload}`) },
});

async function sell(app, cents) {
  await app
    .database('shop')
    .transaction()
    .execute((tx) => tx.publish(Sold, cents));
  await app.delivered();
}

async function release(app, options) {
  await app.stop('shop');
  await app.start(shop(options));
}

it('keeps the position of a renamed consumer, also through a rollback', async () => {
  await using app = await startServices([shop({ consumers: tally('old') })]);
  await sell(app, 1);
  await release(app, { consumers: tally('new', 'old') });
  await sell(app, 2);
  await release(app, { consumers: tally('old') });
  await sell(app, 3);

  expect(await notesOf(app)).toEqual(['new 2', 'old 1', 'old 3']);
});

it.each([
  ['no formerName', undefined],
  ['a misspelt formerName', 'olld'],
])('refuses a consumer that takes the place of another with %s', async (_, formerName) => {
  await using app = await startServices([shop({ consumers: tally('old') })]);
  await sell(app, 1);

  await expect(release(app, { consumers: tally('new', formerName) })).rejects.toThrow("formerName: 'old'");
  await app.start(shop({ consumers: tally('new', 'old') }));
  await sell(app, 2);
  expect(await notesOf(app)).toEqual(['new 2', 'old 1']);
});

it('offers the name of every consumer that is gone, and picks none', async () => {
  await using app = await startServices([shop({ consumers: { ...tally('audit'), ...tally('old') } })]);
  await sell(app, 1);

  await expect(release(app, { consumers: tally('new') })).rejects.toThrow(
    "formerName: 'audit' or formerName: 'old'",
  );
});

it('starts a consumer that is declared new from the oldest event, and then needs no marker', async () => {
  await using app = await startServices([shop({ consumers: tally('old') })]);
  await sell(app, 1);
  await release(app, { consumers: tally('new', 'new') });
  await release(app, { consumers: tally('new') });
  await sell(app, 2);

  expect(await notesOf(app)).toEqual(['new 1', 'new 2', 'old 1']);
});

it('refuses a formerName that is added after the consumer has run under its new name', async () => {
  await using app = await startServices([shop({ consumers: tally('old') })]);
  await release(app, { consumers: tally('new', 'new') });

  await expect(release(app, { consumers: tally('new', 'old') })).rejects.toThrow('Remove its formerName');
});

it('runs and cancels the stored jobs of a renamed type', async () => {
  const jobsOf = (on) => ({
    job: { on, handle: ({ name, payload }, { tx }) => note(tx, `${name} ${payload}`) },
  });
  const Old = defineJob('old', z.int());
  const New = defineJob('new', z.int(), { formerName: 'old' });
  const inTransaction = (work) => app.database('shop').transaction().execute(work);
  await using app = await startServices([shop({ jobs: jobsOf(Old) })]);
  for (const n of [1, 2]) await inTransaction((tx) => tx.enqueue(Old, n, { key: `${n}`, delayMs: 1e6 }));

  await release(app, { jobs: jobsOf(New) });
  await inTransaction((tx) => tx.cancelJob(New, '1'));
  await inTransaction((tx) => tx.enqueue(New, 3));
  await app.database('shop').updateTable('holdfast_jobs').set({ due: 0 }).execute();

  await expect.poll(() => notesOf(app)).toEqual(['new 2', 'new 3']);
});

it('keeps the due time of a renamed schedule', async () => {
  const schedule = { cron: '0 0 1 1 *', handle: ({ name }, { tx }) => note(tx, name) };
  await using app = await startServices([shop({ schedules: { old: schedule } })]);
  await release(app, { schedules: { new: { ...schedule, formerName: 'old' } } });

  const queues = await app.database('shop').selectFrom('holdfast_job_queues').selectAll().execute();
  expect(queues).toMatchObject([{ name: 'old', next: expect.any(Number) }]);
});

it('names the mistakes in former names', () => {
  const handle = () => {};
  const Renamed = defineJob('new', z.int(), { formerName: 'old' });
  const taken = { jobs: { a: { on: Renamed, handle } }, schedules: { old: { everyMs: 1_000, handle } } };

  expect(() => shop({ consumers: { ...tally('a'), ...tally('b', 'a') } })).toThrow('share the position');
  expect(() => shop({ consumers: tally('a', 'a b') })).toThrow('not "a b"');
  expect(() => shop(taken)).toThrow('are named old');
  expect(() => shop({ jobs: { a: { on: Renamed, handle, formerName: 'x' } } })).toThrow('defineJob(');
});
