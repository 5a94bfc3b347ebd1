import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { defineSaga } from '../../transactions/index.ts';
import { createFetchClient } from '../client/browser-client.ts';
import { defineApi, implement, openApi } from '../index.ts';
import { startServices, type TestServices } from '../testing/index.ts';

const Stars = z.object({ id: z.int(), stars: z.int().max(5) });
const csv = { bytesMax: 100, types: ['text/csv'] };
const Shop = defineApi(
  'shop',
  {
    rate: { http: 'PATCH /items/:id', auth: 'required', inputIn: 'query', input: Stars, output: Stars },
    report: { http: 'GET /report', input: z.object({ csv: z.boolean() }), output: z.int(), download: csv },
    wait: { http: 'GET /wait', abortable: true },
    port: { http: 'GET /port', output: z.int() },
    reserve: { http: 'POST /reservations', output: z.unknown() },
  },
  { prefix: '/shop' },
);

const [waiting, left] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
const shop = implement(Shop, {
  sagas: { reserve: defineSaga('reserve').remote('hold', { service: 'shop' }) },
  start: ({ guard }) => ({ shelf: 7, guard }),
  actions: ({ state }) => ({ hold: { run: () => state.shelf } }),
  authenticate: ({ headers, operation }) => (operation.name === 'rate' ? { id: headers.from ?? '' } : null),
  authorize: { rate: (user, { id }) => user.id === id },
  errorBody: ({ operation, code }) => ({ operation, code }),
  handlers: {
    rate: (input) => input,
    report: ({ csv }) => (csv ? new Blob(['7\r\n'], { type: 'text/csv' }) : 7),
    wait(_, { signal }) {
      signal.addEventListener('abort', () => left.resolve());
      waiting.resolve();
      return left.promise;
    },
    port: (_, { request }) => request.socket.localPort,
    async reserve(_, { sagas, state }) {
      await state.guard.wait(['shelf']);
      return sagas.reserve.run({});
    },
  },
});

let app: TestServices;
beforeAll(async () => {
  app = await startServices([shop]);
});
afterAll(() => app?.[Symbol.asyncDispose]());

async function rate(target: string, from: string) {
  const init = { method: 'PATCH', headers: { from }, body: '{"stars":1}' };
  const response = await fetch(`${app.address('shop')}/items/${target}`, init);
  return [response.status, await response.json()];
}

it("reads the input of a PATCH from the query with inputIn: 'query'", async () => {
  expect(await rate('7?stars=4', '7')).toEqual([200, { id: 7, stars: 4 }]);
  const input = { id: 7, stars: 5 };
  expect(await app.client(Shop).rate(input, { user: { id: '7' } })).toEqual(input);
});

it('authorizes before it validates, also a user that another service passes on', async () => {
  expect(await rate('7?stars=9', '8')).toEqual([403, { code: 'permission_denied' }]);
  expect(await rate('7?stars=9', '7')).toEqual([400, { code: 'invalid_argument', operation: 'rate' }]);
  const call = app.client(Shop).rate({ id: 7, stars: 5 }, { user: { id: '8' } });
  await expect(call).rejects.toMatchObject({ code: 'permission_denied' });
});

it('refuses authorize for an operation that the contract lacks', () => {
  const Empty = defineApi('empty', {});
  expect(() => implement(Empty, { handlers: {}, authorize: { rat: () => true } })).toThrow('no operation');
});

it('responds with JSON or a file if an operation has both output and download', async () => {
  const { report } = app.client(Shop);
  expect(await report({ csv: false })).toBe(7);
  expect(await (await report({ csv: true })).text()).toBe('7\r\n');
  const ambiguous = { get: { output: z.int(), download: { bytesMax: 1 } } };
  expect(() => defineApi('shop', ambiguous)).toThrow('without JSON');
});

it('aborts the signal of an abortable operation when the client leaves', async () => {
  const leaving = new AbortController();
  const response = fetch(`${app.address('shop')}/wait`, { signal: leaving.signal });
  await waiting.promise;
  leaving.abort();
  await expect(response).rejects.toThrow();
  await left.promise;
});

it('tells a handler the port that received the request', async () => {
  const address = app.address('shop');
  expect(await (await fetch(`${address}/port`)).text()).toBe(new URL(address).port);
});

it('runs the actions of a participant with the state of its service', async () => {
  expect(await app.client(Shop).reserve()).toMatchObject({ hold: 7 });
});

it('describes the prefix, the query and both media types in OpenAPI', () => {
  const { paths } = openApi([Shop]);
  expect(paths['/shop/items/{id}'].patch.parameters).toMatchObject([{ in: 'path' }, { in: 'query' }]);
  const { content } = paths['/shop/report'].get.responses[200];
  expect(Object.keys(content)).toEqual(['application/json', 'text/csv']);
});

it("adds the prefix in a browser, and reads a gateway's error in the detail format", async () => {
  const fetch = async (url: string) => Response.json({ detail: `No ${url}` }, { status: 429 });
  const call = createFetchClient(Shop, { fetch }).port();
  await expect(call).rejects.toMatchObject({ code: 'resource_exhausted', message: 'No /shop/port' });
});

it('rejects with unavailable in a browser if the response breaks off', async () => {
  const call = createFetchClient(Shop, { fetch: async () => new Response('{"por') }).port();
  await expect(call).rejects.toMatchObject({ code: 'unavailable' });
});
