import { toStandardJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { HoldfastError, ignore } from '../../foundation/std/index.ts';
import { Links } from '../../network/link/index.ts';
import { variable } from '../service/index.ts';
import { defineApi, implement } from './index.ts';
import { startServices, type TestServices } from './testing/index.ts';

const Item = z.object({ name: z.string().min(1), tags: z.array(z.object({ size: z.number() })) });
const Query = z.object({
  id: z.number(),
  name: z.string(),
  all: z.boolean().optional(),
  sizes: z.array(z.number()).default([]),
});
const Page = toStandardJsonSchema(v.object({ page: v.pipe(v.number(), v.minValue(1)) }));
const Stock = defineApi('stock', {
  add: { http: 'POST /items', input: Item, output: z.object({ name: z.string() }) },
  find: { http: 'GET /items/:id/:name', input: Query, output: Query },
  rename: { http: 'PUT /items/:id', input: Query, output: Query },
  list: { http: 'GET /items', input: Page, output: Page },
  take: {
    input: v.object({ count: v.number(), label: v.string() }),
    errors: { sold_out: v.object({ left: v.number() }), not_found: v.null() },
  },
  wrong: { output: z.number() },
  flaky: { idempotent: true, output: z.string() },
  fragile: { output: z.string() },
  me: { http: 'GET /me', auth: 'required', output: z.string() },
});
const Front = defineApi('front', {
  buy: { input: z.number(), errors: { sold_out: z.object({ left: z.number() }) }, output: z.string() },
  misuse: {},
});

let failures = 0;
const flaky = (): string => {
  if (failures-- > 0) throw new HoldfastError('unavailable', 'Busy.');
  return 'fine';
};
const stock = implement(Stock, {
  handlers: {
    add: (item) => item,
    find: (query) => query,
    rename: (query) => query,
    list: (page) => page,
    take({ count }, { fail }) {
      if (count === 0) throw fail('not_found', null);
      if (count > 2) throw fail('sold_out', { left: 2 });
    },
    wrong: () => 'secret' as never,
    flaky,
    fragile: flaky,
    me: (_, { user }) => `${user.id} ${user.claims.role}`,
  },
});
const front = implement(Front, {
  uses: { stock: Stock },
  env: { GREETING: variable.custom('text', String) },
  handlers: {
    async buy(count, { stock, config }) {
      await stock.take({ count, label: 'x' });
      return config.GREETING;
    },
    misuse: (_, { stock }) => stock.take({ cuont: 1, label: 'x' }),
  },
});

let shop: TestServices;
beforeAll(async () => {
  shop = await startServices([front, stock, stock], { env: { GREETING: 'thanks', LOG_LEVEL: 'silent' } });
});
afterAll(() => shop.stop());

async function curl(path: string, init?: RequestInit) {
  const response = await fetch(shop.address('stock') + path, init);
  return { status: response.status, body: await response.json() };
}

describe('an operation', () => {
  it('an operation is plain HTTP, and returns only the fields of its output', async () => {
    const body = JSON.stringify({ name: 'tea', tags: [] });
    expect(await curl('/items', { method: 'POST', body })).toEqual({ status: 200, body: { name: 'tea' } });
    expect((await curl('/items?page=2')).body).toEqual({ page: 2 });
  });

  it('names each bad field, with zod and with valibot', async () => {
    const body = JSON.stringify({ name: '', tags: [{ size: 'big' }] });
    expect(await curl('/items', { method: 'POST', body })).toMatchObject({
      status: 400,
      body: { error: { code: 'invalid_argument', fields: [{ field: 'name' }, { field: 'tags.0.size' }] } },
    });
    const fields = [{ field: 'count' }, { field: 'label' }];
    await expect(shop.client(Stock).take({} as never)).rejects.toMatchObject({ fields });
    expect((await curl('/items?page=x')).body).toMatchObject({ error: { fields: [{ field: 'page' }] } });
    expect((await curl('/items', { method: 'POST' })).status).toBe(400);
    expect((await curl('/items/1', { method: 'PUT', body: '[]' })).status).toBe(400);
  });

  it('carries typed fields in the path and the query', async () => {
    const { find, rename } = shop.client(Stock);
    for (const query of [
      { id: 7, name: '12', all: false, sizes: [1] },
      { id: -1.5, name: 'a/b ?&ü:id', sizes: [1, 2] },
    ]) {
      expect(await find(query)).toEqual(query);
      expect(await rename(query)).toEqual(query);
    }
    await expect(find({ id: 1, name: '..' })).rejects.toMatchObject({ fields: [{ field: 'name' }] });
  });

  it('an operation needs the cluster key unless it is public', async () => {
    expect((await curl('/rpc/flaky', { method: 'POST' })).status).toBe(401);
    const headers = { 'x-holdfast-key': shop.clusterKey };
    expect(await curl('/rpc/flaky', { method: 'POST', headers })).toEqual({ status: 200, body: 'fine' });
  });

  it('refuses a link from a caller without the cluster key', async () => {
    const events: string[] = [];
    const links = new Links({
      host: steadyHost(),
      address: 'caller:1',
      session: 'first',
      listener: { up: ignore, down: ignore, message: ignore },
      observe: ({ type }) => events.push(type),
    });
    onTestFinished(() => new Promise<void>((done) => links.close(done)));

    links.connect(new URL(shop.address('stock')).host);

    const outcome = () => events.find((type) => type === 'up' || type === 'refused');
    await expect.poll(outcome, { interval: 5 }).toBeDefined();
    expect(outcome()).toBe('refused');
  });

  it('an operation gets a user only from a caller with the cluster key', async () => {
    const { me } = shop.client(Stock);
    expect(await me(undefined, { user: { id: 'ada', claims: { role: 'admin' } } })).toBe('ada admin');
    await expect(me()).rejects.toMatchObject({ code: 'unauthenticated' });
    const headers = { 'x-holdfast-user': Buffer.from('{"id":"ada"}').toString('base64url') };
    expect((await curl('/me', { headers })).status).toBe(401);
    expect((await curl('/me', { headers: { 'x-holdfast-identity': 'a.b.c' } })).status).toBe(401);
  });

  it('responds 500 when its handler breaks a contract', async () => {
    const internal = { code: 'internal', message: expect.not.stringContaining('secret') };
    await expect(shop.client(Stock).wrong()).rejects.toMatchObject(internal);
    await expect(shop.client(Front).misuse()).rejects.toMatchObject(internal);
  });
});

describe('a client', () => {
  it('a client gets declared errors with their types', async () => {
    const { take } = shop.client(Stock);
    expect(await take.result({ count: 1, label: '' })).toEqual({ ok: true });
    const { error } = await take.result({ count: 3, label: '' });
    expect(error).toMatchObject({ reason: 'sold_out', data: { left: 2 } });
    await expect(take({ count: 0, label: '' })).rejects.toMatchObject({ code: 'not_found' });
  });

  it('handlers get a client, and pass on the errors that they also declare', async () => {
    const { buy } = shop.client(Front);
    expect(await buy(1)).toBe('thanks');
    expect((await buy.result(3)).error?.data).toEqual({ left: 2 });
    await expect(buy.result(0)).rejects.toMatchObject({ code: 'not_found' });
  });

  it('a client retries only the calls that the contract allows it to', async () => {
    failures = 1;
    expect(await shop.client(Stock).flaky()).toBe('fine');
    failures = 1;
    await expect(shop.client(Stock).fragile()).rejects.toMatchObject({ code: 'unavailable' });
  });
});

it.each([
  [{ a: { http: 'FETCH /a' } }, 'x.a needs a route such as'],
  [{ a: { http: 'GET /health' } }, 'reserved'],
  [{ a: { http: 'GET /a/:id' } }, 'needs an input with the field id'],
  [{ a: { http: 'GET /a' }, b: { http: 'GET /a' } }, 'x.b has the same route as a'],
  [{ a: { input: {} } }, 'Standard Schema'],
  [{ a: { auth: true } }, 'needs auth to be'],
  [{ a: { auht: 'required' } }, 'has no option auht. Did you mean auth?'],
])('refuses the contract %j', (operations, message) => {
  expect(() => defineApi('x', operations as never)).toThrow(message);
});

it('refuses an implementation without a handler', () => {
  expect(() => implement(Front, { handlers: {} })).toThrow('front.buy has no handler');
});
