import { connect } from 'node:net';
import { expect, it } from 'vitest';
import * as z from 'zod';
import { defineApi, implement } from '../../application/api/index.ts';
import { defineService, startService } from '../../application/service/index.ts';
import { defineSaga } from '../../application/transactions/index.ts';
import { createSimulation } from '../simulator/index.ts';
import { simulate } from './index.ts';

/** Without a key, an operation that claims to be idempotent is not. */
function counter(terms) {
  const api = defineApi('counter', { add: { input: z.string(), ...terms } });
  const add = (_id, { tx, database }) => (tx ?? database).insertInto('adds').values({ n: 1 }).execute();
  const database = { migrations: ['CREATE TABLE adds (n INTEGER)'] };
  return {
    services: [implement(api, { database, handlers: { add } })],
    workload: ({ client }) => Promise.allSettled([client(api).add('a'), client(api).add('b')]),
    invariant: async (simulated) =>
      (await simulated.database('counter').selectFrom('adds').selectAll().execute()).length <= 2,
  };
}

const serving = (handler) => ({
  services: [
    defineService({ name: 'a', http: (app, context) => void app.get('/', () => handler(context)) }),
  ],
  workload: ({ request }) => request('a', { path: '/' }),
  invariant: () => true,
  faults: [],
  seeds: 1,
});

it('passes correct services, the same way for the same seeds', async () => {
  const options = { ...counter({ idempotencyKey: (id) => id }), seeds: 30 };
  const summary = await simulate(options);
  expect(Object.keys(summary.faults).length).toBeGreaterThan(3);
  expect(await simulate(options)).toEqual(summary);
});

it('tells the story of a failure, and its seed replays it', async () => {
  const options = counter({ idempotent: true });
  const failure = await simulate(options).catch((error) => error);
  expect(failure.message).toMatch(/^Seed \d+ fails: The invariant returned false.*\n! .*Replay it/s);
  await expect(simulate({ ...options, seed: failure.seed })).rejects.toThrow(failure.message);
});

it.each([
  ['opened a real socket', () => void connect(1, '127.0.0.1').on('error', () => {})],
  ['set a real timer', () => new Promise((resolve) => setTimeout(resolve, 1))],
  ['used calls.fetch', ({ calls }) => calls.fetch('http://a/')],
  ['called b', ({ calls }) => calls.request('b', { path: '/' })],
])('reports code that %s', async (what, handler) => {
  await expect(simulate(serving(handler))).rejects.toThrow(`The code left the simulation: it ${what}.`);
});

it('refuses bad options, and startService refuses a simulated host', async () => {
  const options = serving(() => ({}));
  await expect(simulate({ ...options, seeds: 0 })).rejects.toThrow('seeds must be a whole number');
  await expect(simulate({ ...options, faults: ['flood'] })).rejects.toThrow('There is no fault flood');
  const host = createSimulation({ seed: 1 }).host('a');
  await expect(startService(options.services[0], { host })).rejects.toThrow('use simulate()');
});

it('runs a 30-day timer, and a step that keeps failing becomes stuck until it is retried', async () => {
  let isBroken = true;
  const run = () => (isBroken ? Promise.reject(new Error('The printer is on fire.')) : 'printed');
  const saga = defineSaga('print')
    .sleep('month', 30 * 86_400_000)
    .step('print', { run, pivot: true });
  const api = defineApi('office', { start: { output: z.string() } });
  const office = implement(api, {
    sagas: { saga },
    handlers: { start: (_, { sagas }) => sagas.saga.start() },
  });
  const workload = async ({ client, request, sleep, skip }) => {
    const headers = { 'x-holdfast-key': 'simulated-cluster-key' };
    const send = async (method, path) =>
      (await request('office', { method, path: `/_holdfast/transactions${path}`, headers })).json();
    const id = await client(api).start();
    await sleep(1_000);
    skip(30 * 86_400_000);
    await sleep(90_000);
    const waiting = await client(api).start();
    const [first, second] = await send('GET', '');
    expect(first).toMatchObject({ id, state: 'stuck', steps: [{}, { error: 'The printer is on fire.' }] });
    expect(second.id).toBe(waiting);
    expect(await send('POST', `/${id}/cancel`)).toMatchObject({ error: { code: 'aborted' } });
    isBroken = false;
    await send('POST', `/${id}/retry`);
    await sleep(100);
    return (await send('GET', `/${id}`)).state;
  };
  await simulate({
    services: [office],
    faults: [],
    seeds: 1,
    workload,
    invariant: ({ result }) => result === 'committed',
  });
});
