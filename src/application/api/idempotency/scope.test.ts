import { hash } from 'node:crypto';
import { expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { startService } from '../../service/index.ts';
import { defineApi, implement } from '../index.ts';
import { startServices } from '../testing/index.ts';

const keyed = { input: z.object({ id: z.int() }), output: z.string(), idempotencyKey: ({ id }) => id };
const Shop = defineApi('shop', {
  order: keyed,
  cart: { ...keyed, cookies: z.object({ cart: z.string().optional() }) },
  twice: { output: z.string(), idempotencyKey: 'header' },
  hook: {
    ...keyed,
    http: 'POST /hook',
    headers: z.object({ signature: z.string() }),
    idempotencyMatch: 'key',
  },
});

const shopWith = (options) =>
  implement(Shop, {
    middleware: [({ request }, next) => next({ tenant: request.headers['x-tenant'] })],
    idempotencyScope: false,
    ...options,
    handlers: {
      order: (_, { idempotencyKey }) => idempotencyKey,
      cart: (_, { request }) => `receipt of ${request.cookies.cart}`,
      twice: (_, { once }) =>
        once('a', String)
          .then(() => once('a', String))
          .catch(String),
      hook: (_, { request }) => request.headers.signature,
    },
  });

const byTenant = { idempotencyScope: ({ tenant }) => tenant };
const as = (tenant) => ({ headers: { 'x-tenant': tenant } });
const sha256 = (text) => hash('sha256', text, 'base64url');

/** Stores an idempotency key in the format of releases 0.2.0 and 0.3.0. */
const storeOldKey = (app, operation, input) =>
  app
    .database('shop')
    .insertInto('holdfast_idempotency')
    .values({
      service: 'shop',
      id: `["${operation}",null,"${input.id}"]`,
      fingerprint: sha256(JSON.stringify(input)),
      created: Date.now(),
      response: '{"status":200,"body":"stored"}',
    })
    .execute();

it('refuses a key that was used with other declared cookies', async () => {
  await using app = await startServices([shopWith()]);
  const order = (cookies) => app.client(Shop).cart({ id: 1 }, { cookies });

  expect(await order({ cart: 'ada' })).toBe('receipt of ada');
  expect(await order({ cart: 'ada', undeclared: '1' })).toBe('receipt of ada');
  await expect(order({ cart: 'bob' })).rejects.toThrow('was used with other cookies');
  await expect(order({})).rejects.toMatchObject({ code: 'already_exists' });
});

it('keeps the keys of tenants apart, also those for providers', async () => {
  await using app = await startServices([shopWith(byTenant)], { env: { LOG_LEVEL: 'silent' } });
  const { order } = app.client(Shop);

  const first = await order({ id: 1 }, as('acme'));
  expect(await order({ id: 1 }, as('globex'))).not.toBe(first);
  expect(await order({ id: 1 }, as('acme'))).toBe(first);
  await expect(order({ id: 1 })).rejects.toMatchObject({ code: 'internal' });
});

it('refuses a keyed request if middleware adds to the context and no scope is set', async () => {
  const order = vi.fn(() => 'ordered');
  const lines = [];
  const log = createLogger({ format: 'text', level: 'error', write: (line) => lines.push(line) });
  const api = defineApi('shop', { order: keyed, note: { http: 'POST /note', idempotencyKey: 'header' } });
  const tenancy = ({ request }, next) => next(request.headers.tenant && { tenant: request.headers.tenant });
  const shop = implement(api, { middleware: [tenancy], handlers: { order, note() {} } });
  const env = { HOLDFAST_REGISTRY: 'none', DATABASE_FILE: ':memory:' };
  const running = await startService(shop, { host: nodeHost({ faultsAllowed: false }), env, log });
  onTestFinished(() => running.drain(100));
  const post = async (path, headers) =>
    (await fetch(running.address + path, { method: 'POST', headers, body: '{"id":1}' })).status;

  expect(await post('/rpc/order', { tenant: 'acme' })).toBe(500);
  expect(order).not.toHaveBeenCalled();
  expect(lines).toEqual([expect.stringMatching(/adds tenant .*idempotencyScope/)]);

  expect(await post('/rpc/order', {})).toBe(200);
  expect(await post('/note', { tenant: 'acme' })).toBe(204);
  expect(await post('/note', { tenant: 'acme', 'idempotency-key': crypto.randomUUID() })).toBe(500);
});

it('derives the same key for providers as earlier releases', async () => {
  await using app = await startServices([shopWith()]);
  expect(await app.client(Shop).order({ id: 1 })).toBe(sha256('shop["order",null,"1"]'));
});

it.each([{}, { idempotencyScope: () => null }])(
  'replays the keys of earlier releases with %o',
  async (options) => {
    await using app = await startServices([shopWith(options)]);
    await storeOldKey(app, 'cart', { id: 1 });
    expect(await app.client(Shop).cart({ id: 1 }, { ...as('acme'), cookies: { cart: 'ada' } })).toBe(
      'stored',
    );
  },
);

it("refuses a tenant the key of an earlier release, whose response may be another tenant's", async () => {
  await using app = await startServices([shopWith(byTenant)], { env: { LOG_LEVEL: 'silent' } });
  await storeOldKey(app, 'order', { id: 1 });
  await expect(app.client(Shop).order({ id: 1 }, as('acme'))).rejects.toThrow(
    'the first may have taken effect',
  );
});

it('lets a tenant use a key that was stored with another input before there were scopes', async () => {
  await using app = await startServices([shopWith(byTenant)]);
  await storeOldKey(app, 'order', { id: 1, other: true });
  expect(await app.client(Shop).order({ id: 1 }, as('acme'))).not.toBe('stored');
});

it('takes a webhook once although its signature and its body change', async () => {
  await using app = await startServices([shopWith()]);

  for (const signature of ['first', 'second']) {
    const body = JSON.stringify({ id: 1, delivery: signature });
    const response = await fetch(`${app.address('shop')}/hook`, {
      method: 'POST',
      headers: { signature },
      body,
    });
    expect(await response.json()).toBe('first');
  }
});

it('names the mistakes in using these options', async () => {
  expect(() => defineApi('a', { b: { idempotencyMatch: 'key' } })).toThrow('needs an idempotencyKey');
  expect(() => shopWith({ idempotencyScope: 'tenant' })).toThrow('must be a function');

  await using app = await startServices([shopWith()]);
  expect(await app.client(Shop).twice()).toContain("once('a') was called twice");
});

it('replays no response before the database has made it durable', async () => {
  await using app = await startServices([shopWith()], { env: { LOG_LEVEL: 'silent' } });
  const headers = { 'idempotency-key': 'the-key-of-this-test-0123456789' };
  const send = () => app.client(Shop).twice(undefined, { headers });
  await send();

  vi.spyOn(app.database('shop'), 'settled').mockRejectedValue(new Error('The flush has failed.'));

  await expect(send()).rejects.toMatchObject({ code: 'internal' });
});
