import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { openDatabase } from '../../storage/database/index.ts';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { startServices } from '../api/testing/index.ts';
import { defineService } from '../service/index.ts';
import { defineEvent, enablePublishing, openFeed, withEvents } from './index.ts';

const Sold = defineEvent('till.sold', z.object({ n: z.int() }));
const poll = (read) => expect.poll(read);

/** Starts a producer and its consumers in one service, and records what it logs. */
async function tillWith(options, place) {
  const till = { lines: [] };
  const define = (more) => {
    const service = withEvents(defineService({ name: 'till' }), { publishes: [Sold], ...options, ...more });
    const record = (level) => (first, second) => till.lines.push({ level, ...(second ?? first), first });
    const http = (app, context) => {
      till.context = context;
      const log = { ...context.log, info() {}, warn: record('warn'), error: record('error') };
      return service.http(app, { ...context, log });
    };
    return { ...service, http };
  };
  const all = await startServices([define()], { database: place && (async () => place) });
  onTestFinished(() => all.stop());
  const send = (path, init) =>
    fetch(all.address('till') + path, { headers: { 'x-holdfast-key': all.clusterKey }, ...init });
  return Object.assign(till, {
    all,
    send,
    metrics: async () => (await send('/metrics')).text(),
    transact: (work) => all.database('till').transaction().execute(work),
    sell: (...numbers) => till.transact((tx) => tx.publish(Sold, ...numbers.map((n) => ({ n })))),
    restart: (more) => all.stop('till').then(() => all.start(define(more))),
    logged: (fields) => poll(() => till.lines).toContainEqual(expect.objectContaining(fields)),
  });
}

it('logs events that expire without a consumer, and those that a forgotten consumer has missed', async () => {
  const till = await tillWith({ eventRetentionMs: 20, consumers: { sum: { on: Sold, effect() {} } } });
  await till.sell(1);
  await till.all.delivered();
  await till.restart({ consumers: undefined });
  await till.send('/_holdfast/events/forget', { method: 'POST', body: '{"id":"till/sum"}' });
  await till.sell(2, 3);
  await till.logged({ level: 'warn', first: 'events expired without any consumer' });
  await poll(() => till.all.events('till')).toMatchObject({ log: { head: 3, retained: 0 } });
  await till.restart();
  await till.logged({ level: 'error', error: expect.stringContaining('deleted 2 events') });
});

it('reports lost events in the logs of producer and consumer, in a metric, and to feed readers', async () => {
  const till = await tillWith({ consumers: { sum: { on: Sold, effect() {} } } });
  await till.sell(1, 2);
  await till.all.delivered();
  const feed = openFeed('own', [Sold], till.context);
  const read = (cursor) => feed.read(cursor, { committed: cursor });
  const { cursor } = await read({ stream: '', position: 0 });
  await till.transact(async (tx) => {
    await tx.deleteFrom('holdfast_events').execute();
    await tx.updateTable('holdfast_event_logs').set({ head: 0, stamped: 0, stamp: 0 }).execute();
  });
  await till.logged({ level: 'error', status: 'event log behind' });
  await till.logged({ level: 'error', status: 'consumer ahead of its producer', consumer: 'sum' });
  await poll(till.metrics).toContain('holdfast_events_lost{consumer="sum"} 2');
  // A reader that stores only its position, without the cursor's `mark`, keeps that position. Later events
  // are numbered after it.
  const old = await read({ stream: cursor.stream, position: cursor.position });
  await till.sell(3);
  await feed.head();
  const later = { events: [{ payload: { n: 3 } }] };
  expect(await read({ ...old.cursor, mark: undefined })).toMatchObject(later);
  expect(await read(cursor)).toMatchObject({ ...later, lost: 2 });
});

it('doubles the backoff of a failing event, logs its dead letter, and reports metrics', async () => {
  const [thrown, times] = [new Error('no', { cause: 'down' }), []];
  const effect = ({ payload }) => payload.n === 1 && times.push(Date.now()) && Promise.reject(thrown);
  const till = await tillWith({ consumers: { sum: { on: Sold, effect, attemptsMax: 4, backoffMs: 40 } } });
  await till.sell(1, 2);
  await till.logged({ level: 'error', status: 'dead letter', attempts: 4, error: thrown });
  expect(times[3] - times[2]).toBeGreaterThanOrEqual(0.75 * 160 - 1);
  for (const line of [
    'failures_total{consumer="sum"} 4',
    'delivery_duration_seconds_count{consumer="sum"} 1',
    'retained 2',
    'backlog{consumer="till/sum"} 0',
    'lag_seconds{consumer="till/sum"} 0',
  ])
    await poll(till.metrics).toContain(`holdfast_events_${line}`);
});

it('strips unknown fields from an event that a script publishes, and validates it on delivery', async () => {
  const [place, host] = [await newSqlite(), nodeHost({ faultsAllowed: false })];
  const database = await openDatabase(place.place, { host });
  await enablePublishing(database, [Sold], host);
  await database.transaction().execute((tx) => tx.publish(Sold, { n: 1, secret: 'x' }));
  await database.destroy();
  const on = defineEvent('till.sold', z.object({ n: z.string() }));
  const till = await tillWith({ consumers: { sum: { on, effect() {}, attemptsMax: 1 } } }, place);
  await poll(async () => (await till.all.events('till')).consumers[0].deadLetters).toMatchObject([
    { payload: '{"n":1}', error: expect.stringContaining('does not match the schema: n') },
  ]);
});
