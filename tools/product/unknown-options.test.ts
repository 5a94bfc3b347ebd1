import {
  defineApi,
  defineEvent,
  defineJob,
  defineSaga,
  defineService,
  defineTwoPhaseCommit,
  implement,
} from 'holdfast';
import { createClient } from 'holdfast/client';
import { defineScenario, simulate, startServices } from 'holdfast/testing';
import { expect, it } from 'vitest';
import { z } from 'zod';

const Shop = defineApi('shop', { buy: { http: 'POST /buy', auth: 'none' } });
const Sold = defineEvent('shop.sold', z.int());
const Mail = defineJob('mail', z.int());
const run = () => {};
const shopWith = (options) => implement(Shop, { handlers: { buy: run }, ...options });

it.each([
  ['authorise. Did you mean authorize?', () => shopWith({ authorise: {} })],
  [
    'database.poolsize. Did you mean poolSize?',
    () => shopWith({ database: { migrations: [], poolsize: 1 } }),
  ],
  ['limits.drainTimeout. Did you mean drainTimeoutMs?', () => shopWith({ limits: { drainTimeout: 1 } })],
  ['hedged. Did you mean hedge?', () => shopWith({ upstreams: { bank: { hedged: true } } })],
  [
    'maxAttempts. It takes on,',
    () => shopWith({ consumers: { a: { on: Sold, effect: run, maxAttempts: 1 } } }),
  ],
  [
    'rate.per. It takes count, perMs.',
    () => shopWith({ jobs: { a: { on: Mail, effect: run, rate: { per: 1 } } } }),
  ],
  ['jobs. It takes name,', () => defineService({ name: 'shop', jobs: {} })],
  ['upload.type. Did you mean types?', () => defineApi('a', { b: { upload: { bytesMax: 1, type: [] } } })],
  [
    'credentials.schema. Did you mean scheme?',
    () => defineApi('a', {}, { credentials: [{ header: 'a', schema: 'b' }] }),
  ],
  ['groups. Did you mean group?', () => defineJob('a', z.int(), { groups: run })],
  ['compensation. Did you mean compensate?', () => defineSaga('a').step('b', { run, compensation: run })],
  ['timeout. Did you mean timeoutMs?', () => defineSaga('a').waitFor('b', { timeout: 1 })],
  [
    'participants.actions. Did you mean action?',
    () => defineTwoPhaseCommit('a', { participants: ['b', { service: 'c', actions: 'd' }] }),
  ],
  ['baseURL. Did you mean baseUrl?', () => createClient(Shop, { baseURL: '/' })],
  ['invariants. Did you mean invariant?', () => defineScenario({ invariants: run })],
  ['sedes. Did you mean seeds?', () => simulate({ services: [], sedes: 1 })],
  ['envs. Did you mean env?', () => startServices([], { envs: {} })],
  [
    'compensation. Did you mean compensate?',
    () => startServices([shopWith({ actions: () => ({ a: { run, compensation: run } }) })]),
  ],
  ['toString. It takes', () => shopWith({ toString: run })],
])('refuses a definition with the option %s', async (message, define) => {
  await expect(async () => define()).rejects.toMatchObject({
    code: 'invalid_argument',
    message: expect.stringContaining(`has no option ${message}`),
  });
});

it.each([
  ['keys. Did you mean key?', ({ sagas }) => sagas.sale.start({}, { keys: 'a' })],
  ['delay. It takes delayMs,', ({ database }) => database.enqueue(Mail, 1, { delay: 1 })],
  ['httponly. Did you mean httpOnly?', ({ response }) => response.cookie('a', 'b', { httponly: false })],
  [
    'idempotencykey. Did you mean idempotencyKey?',
    ({ shop }) => shop.buy(undefined, { idempotencykey: 'a' }),
  ],
  ['jsno. Did you mean json?', ({ calls }) => calls.request('shop', { path: '/', jsno: 1 })],
  [
    'holdfast.hedged. Did you mean hedge?',
    ({ calls }) => calls.fetch('http://shop/', { holdfast: { hedged: true } }),
  ],
])('does not blame the client when a handler passes the option %s', async (message, act) => {
  let refusal: unknown;
  const buy = async (_, context) => {
    try {
      await act(context);
    } catch (error) {
      refusal = error;
    }
  };
  const sagas = { sale: defineSaga('sale').step('pay', { run }) };
  const jobs = { mail: { on: Mail, effect: run } };
  await using app = await startServices([
    shopWith({ handlers: { buy }, uses: { shop: Shop }, sagas, jobs }),
  ]);

  await app.client(Shop).buy();

  expect(refusal).toMatchObject({
    code: 'internal',
    message: expect.stringContaining(`has no option ${message}`),
  });
});
