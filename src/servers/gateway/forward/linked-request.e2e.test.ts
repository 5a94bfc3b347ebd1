import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../../../application/api/index.ts';
import { startService } from '../../../application/service/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { fixedConfigSource } from '../config/index.ts';
import { gatewayService } from '../service.ts';
import { addCleanup, startRegistryWithInstances } from '../testing/stage.ts';

const Any = z.looseObject({});
const Id = z.object({ id: z.string() });
const Probe = defineApi('up', {
  find: { http: 'GET /items/:id', input: Id.extend({ q: z.unknown().optional() }), output: Any },
  fixed: { http: 'GET /items/fixed', output: z.string() },
  top: { http: 'GET /:id', input: Id, output: Id },
  pair: { http: 'POST /:id/:other', input: Id.extend({ other: z.string() }), output: z.string() },
  save: { http: 'POST /items', input: z.unknown(), output: z.unknown(), status: 201 },
  none: { http: 'DELETE /items/:id', input: Id },
  moved: { http: 'GET /x/moved', status: 303 },
  fail: { http: 'GET /fail/:id', input: Id },
  text: { http: 'POST /x/text', input: z.number(), output: z.string() },
  hold: { http: 'GET /x/hold', output: z.string() },
  who: { http: 'GET /x/who', output: Any },
  secret: { output: z.string() },
});

function observe(channel, listener) {
  subscribe(channel, listener);
  addCleanup(() => unsubscribe(channel, listener));
}

async function start({ wrap = (definition) => definition, host = undefined, ...options } = {}) {
  const seen = { http: 0, runs: 0, entered: Promise.withResolvers(), released: Promise.withResolvers() };
  const dialled = [];
  observe('net.client.socket', ({ socket }) => dialled.push(socket));
  const handlers = {
    find: (input) => input,
    fixed: () => 'fixed',
    top: (input) => input,
    pair: () => 'pair',
    save: (input) => input,
    none() {},
    moved(_, { response }) {
      response.cookie('a', '1');
      response.cookie('b', '2');
      response.redirect('/items/1');
    },
    fail({ id }) {
      seen.runs++;
      throw id === 'bug' ? new Error('a secret') : new HoldfastError(id, 'No.', { retryAfterMs: 1_000 });
    },
    text(length) {
      seen.runs++;
      return 'é'.repeat(length);
    },
    hold() {
      seen.entered.resolve();
      return seen.released.promise;
    },
    who: (_, { request }) => ({ ...request.socket, headers: Object.keys(request.headers) }),
    secret: () => 'secret',
  };
  const common = {
    host: nodeHost({ faultsAllowed: false }),
    env: {
      HOLDFAST_REGISTRY: await startRegistryWithInstances('up', []),
      LOG_LEVEL: 'silent',
      CLUSTER_KEY: 'the-key-of-this-test',
    },
  };
  const service = await startService(wrap(implement(Probe, { handlers, ...options })), {
    ...common,
    ...(host && { host }),
  });
  addCleanup(() => service.drain(100));
  const { port, metadata } = service;
  const config = {
    routes: [{ prefix: '/up', service: 'up', attemptTimeoutMs: 10_000, timeoutMs: 15_000 }],
  };
  const front = await startService(gatewayService(fixedConfigSource(config)), common);
  addCleanup(() => front.drain(100));
  observe('http.server.request.start', ({ socket }) => void (socket.localPort === port && seen.http++));
  const get = (path) => fetch(`${front.address}/up${path}`);
  const httpRequestsOf = async (send) => {
    const before = seen.http;
    await send();
    return seen.http - before;
  };
  await expect.poll(async () => (await get('/items/1')).status).toBeLessThan(500);
  if (metadata?.forward) await expect.poll(() => httpRequestsOf(() => get('/items/1'))).toBe(0);
  /**
   * Stops the gateway from reading its multiplexed link, which is the only one of its upstream sockets with a
   * `data` listener.
   */
  const stall = () =>
    dialled.find((each) => each.remotePort === port && each.listenerCount('data') > 0).pause();
  return { service, front, seen, get, httpRequestsOf, stall };
}

/** Writes a request in one piece, and returns the connection. */
function send({ front }, line, body = '', lines = body === '' ? '' : 'content-type: application/json\r\n') {
  const socket = connect(front.port, '127.0.0.1');
  addCleanup(() => socket.destroy());
  const length = body === '' ? '' : `content-length: ${Buffer.byteLength(body)}\r\n`;
  const first = line.replace(' ', ' /up');
  const head = `${first} HTTP/1.1\r\nhost: a\r\nconnection: close\r\n${lines}${length}\r\n`;
  socket.write(Buffer.concat([Buffer.from(head), Buffer.from(body)]));
  return socket;
}

async function exchange(...args) {
  const [head, body] = String(await buffer(send(...args))).split('\r\n\r\n');
  const lines = head.split('\r\n').map((line) => line.replace(/^(date|ratelimit.*?): .*/i, '$1'));
  return { lines: lines.sort(), body: body.replace(/[\da-f]{32}/, 'trace') };
}

const overLink = [
  ['GET /items/7'],
  ['GET /items/fixed'],
  ['GET /items/%66ixed'],
  ['GET /items/a:b@c.d?q=1&q=%C3%A9+x&&r&=e'],
  ['GET /items/7?q=a?b=c'],
  ['GET /other'],
  ['POST /a/b', '{}'],
  ['POST /a/b', '[1]'],
  ['POST /items', '{"a":"💈"}'],
  ['POST /items'],
  ['POST /items', '{"a":1}', ''],
  ['DELETE /items/7'],
  ['GET /x/moved'],
  ...['bug', 'not_found', 'resource_exhausted'].map((code) => [`GET /fail/${code}`]),
];
const overHttp = [
  ['GET /health'],
  ['GET /items/a%2Fb'],
  ['GET /items/'],
  ['GET /items/7?q=%FF'],
  ['GET /no/such/route'],
  ['HEAD /items/7'],
  ['PUT /items/7'],
  ['POST /rpc/secret', '{}'],
  ['POST /items', '{"a":'],
  ['POST /items', 'a=1', ''],
  ['POST /items', '{"__proto__":{"a":1}}'],
  ['POST /items', Buffer.from([0x22, 0xff, 0x22])],
  ['POST /items', '{}', 'content-type: text/plain\r\n'],
  ['POST /items', '{}', 'content-type: application/json\r\ncontent-encoding: gzip\r\n'],
  ['GET /items/7', '', 'cookie: a=1\r\ncookie: b=2\r\n'],
];

it.each([
  ['the default error format', {}],
  ['a custom error format', { errorBody: ({ status }) => ({ status }) }],
])('responds over a link exactly as over HTTP, with %s', async (_, options) => {
  const [linked, plain] = [await start(options), await start({ ...options, link: false })];
  for (const request of [...overLink, ...overHttp]) {
    const expected = await exchange(plain, ...request);
    const count = await linked.httpRequestsOf(async () =>
      expect(await exchange(linked, ...request), request[0]).toEqual(expected),
    );
    expect(count, request.join(' ')).toBe(overLink.includes(request) ? 0 : 1);
  }
  expect(linked.seen.runs).toBe(plain.seen.runs);
  const who = async ({ get, service }) => {
    const { localPort, ...rest } = await (await get('/x/who')).json();
    return { ...rest, isOwnPort: localPort === service.port };
  };
  expect(await who(linked)).toEqual({ ...(await who(plain)), remoteAddress: '127.0.0.1', isOwnPort: true });
});

it('falls back to the default error format if the custom one cannot be serialized', async () => {
  const { get } = await start({ errorBody: () => ({ count: 1n }) });
  const response = await get('/fail/not_found');
  expect([response.status, await response.json()]).toEqual([
    404,
    { error: { code: 'not_found', message: 'No.' } },
  ]);
});

const deny = (app) => app.addHook('onRequest', async (_request, reply) => reply.code(403).send());

it.each([
  ['http', { link: true, http: deny }, 403],
  [
    'a wrapped http',
    { wrap: (inner) => ({ ...inner, http: (app, context) => inner.http(deny(app), context) }) },
    403,
  ],
  ['rewriteUrl', { rewriteUrl: () => '/no/such/route' }, 404],
])('does not bypass the app of a service with %s', async (_, options, status) => {
  const { service, get } = await start(options);
  expect(service.metadata).toEqual({ link: '1' });
  expect((await get('/items/1')).status).toBe(status);
});

it('sends a response of any size, and keeps it in the service while the client does not read', async () => {
  const stage = await start({ limits: { requestsInFlightMax: 2 } });
  const slow = send(stage, 'POST /x/text', '20000000');
  await once(slow, 'readable');
  expect(
    await stage.httpRequestsOf(async () => expect((await stage.get('/items/1')).status).toBe(200)),
  ).toBe(0);
  const held = stage.get('/x/hold');
  await stage.seen.entered.promise;
  expect((await stage.get('/items/1')).status).toBe(503);
  const [, body] = String(await buffer(slow)).split('\r\n\r\n');
  expect([body === JSON.stringify('é'.repeat(20_000_000)), stage.seen.runs]).toEqual([true, 1]);
  stage.seen.released.resolve('done');
  expect(await (await held).json()).toBe('done');
});

it('keeps the slot of a client that has left until its handler ends', async () => {
  const stage = await start({ limits: { requestsInFlightMax: 1 } });
  const socket = send(stage, 'GET /x/hold');
  await stage.seen.entered.promise;
  await once(socket.destroy(), 'close');
  expect((await stage.get('/items/1')).status).toBe(503);
  stage.seen.released.resolve('late');
  await expect.poll(async () => (await stage.get('/items/1')).status).toBe(200);
});

it('finishes a request in flight while the service drains', async () => {
  const { service, seen, get } = await start();
  const held = get('/x/hold');
  await seen.entered.promise;
  const drained = service.drain();
  await expect.poll(() => service.state).toBe('draining');
  seen.released.resolve('x'.repeat(1_000_000));
  expect(await (await held).json()).toHaveLength(1_000_000);
  await drained;
});

it('responds with an error when the link breaks before the response', async () => {
  const { service, seen, get } = await start();
  const held = get('/x/hold');
  await seen.entered.promise;
  await service.drain(0);
  expect([502, 503]).toContain((await held).status);
});

it('ends a drain only when a stalled gateway has read its responses', async () => {
  const { service, seen, get, stall } = await start();
  const held = get('/x/hold');
  await seen.entered.promise;
  const socket = stall();
  const drained = service.drain().then(() => 'drained');
  seen.released.resolve('done');
  // Closing a link waits for one second.
  expect(await Promise.race([drained, setTimeout(2_000, 'waiting')])).toBe('waiting');
  socket.resume();
  expect([await (await held).json(), await drained]).toEqual(['done', 'drained']);
});

it('does not wait out the drain timeout for a stalled gateway whose last response is old', async () => {
  const real = nodeHost({ faultsAllowed: false });
  let aheadMs = 0;
  const { setTimer, wallMs } = real.clock;
  const clock = {
    nowMs: () => real.clock.nowMs() + aheadMs,
    wallMs: wallMs.bind(real.clock),
    setTimer: setTimer.bind(real.clock),
  };
  const { service, stall } = await start({ host: { ...real, clock }, limits: { drainTimeoutMs: 50_000 } });
  stall();
  aheadMs = 50_000;
  const drained = service.drain().then(() => 'drained');
  expect(await Promise.race([drained, setTimeout(15_000, 'waiting', { ref: false })])).toBe('drained');
});
