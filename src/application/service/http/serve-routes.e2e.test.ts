import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { createCalls, fixedDiscovery, instanceAt } from '../../../network/calls/index.ts';
import { Links, linkMagic } from '../../../network/link/index.ts';
import { startUnderTest } from '../testing/service-under-test.ts';
import { serveRoutes } from './serve-routes.ts';

const clusterKey = 'a-key-that-is-long-enough-for-tests';
const host = nodeHost({ faultsAllowed: false });

/** Starts a service that counts its HTTP requests, and that may use plain links for a protocol of its own. */
async function startSubject({ hasOwnProtocol = true } = {}) {
  const seen = { httpRequests: 0, ownConnections: 0, waiting: 0, left: 0 };
  const wait = ({ onClose }) =>
    new Promise((resolve) => {
      seen.waiting += 1;
      onClose(() => {
        seen.left += 1;
        resolve({ status: 204 });
      });
    });
  const { promise: mayProceed, resolve: proceed } = Promise.withResolvers();
  const echo = async ({ url, params, body, headers }) => {
    if (params.name === 'bad') throw new HoldfastError('invalid_argument', 'a bad name');
    const key = headers['idempotency-key'];
    return { status: 201, headers: { 'x-name': params.name }, body: { url, body, key } };
  };

  const subject = await startUnderTest(
    {
      name: 'subject',
      errorBody: ({ message }) => ({ sorry: message }),
      async http(app, context) {
        app.addHook('onRequest', async () => void seen.httpRequests++);
        const routes = [
          { method: 'POST', path: '/echo/:name', callers: ['caller'], handle: echo },
          { method: 'POST', path: '/wait', handle: wait },
          { method: 'POST', path: '/late', handle: (request) => mayProceed.then(() => wait(request)) },
          { method: 'POST', path: '/query', handle: async ({ query }) => ({ status: 200, body: query }) },
        ];
        await serveRoutes(app, context, routes);
        if (!hasOwnProtocol) return;

        context.acceptConnections(linkMagic, (connection) => {
          seen.ownConnections += 1;
          connection.destroy();
          return { received() {}, closed() {} };
        });
      },
    },
    { env: { CLUSTER_KEY: clusterKey } },
  );
  onTestFinished(subject.stop);
  return { ...subject, seen, proceed };
}

function callerOf({ seen }, instance, serviceName) {
  const calls = createCalls({
    host: { ...host, serviceName },
    discovery: fixedDiscovery({ subject: [instance] }),
    links: { clusterKey },
  });
  onTestFinished(() => calls.close());

  const send = (path, route, more = {}) => {
    const headers = { 'x-holdfast-key': clusterKey, 'idempotency-key': 'k', ...more.headers };
    return calls.request('subject', {
      method: 'POST',
      path,
      route,
      json: [1],
      timeoutMs: 60_000,
      ...more,
      headers,
    });
  };
  const echo = (name = 'tux', more = {}) => send(`/echo/${name}?a=b`, '/echo/:name', more);
  const usesLink = async (more = {}) => {
    const before = seen.httpRequests;
    expect((await echo('tux', more)).status).toBe(201);
    return seen.httpRequests === before;
  };
  return { send, echo, usesLink };
}

const fixedCallerOf = (subject) =>
  callerOf(subject, instanceAt('subject', subject.service.address), 'caller');
const outcomeOf = (response) => [response.status, response.headers['x-name'], response.json()];

describe('a service with a protocol of its own', () => {
  it('gives the same responses over HTTP and over the link that it then offers', async () => {
    const subject = await startSubject();
    const { echo, usesLink } = fixedCallerOf(subject);
    const overHttp = [outcomeOf(await echo('bad')), outcomeOf(await echo())];
    expect(subject.seen.httpRequests).toBe(2);

    await expect.poll(usesLink).toBe(true);
    expect([outcomeOf(await echo('bad')), outcomeOf(await echo())]).toEqual(overHttp);
    expect(overHttp).toEqual([
      [400, undefined, { sorry: 'a bad name' }],
      [201, 'tux', { url: '/echo/tux?a=b', body: [1], key: 'k' }],
    ]);
    expect(subject.seen.ownConnections).toBe(0);
  });

  it('keeps plain links for that protocol, and registers an offer that 0.9.0 ignores', async () => {
    const { service, seen } = await startSubject();
    const listener = { up() {}, down() {}, message() {} };
    const links = new Links({ host, address: 'peer:1', session: 'peer', clusterKey, listener });
    onTestFinished(() => new Promise((done) => links.close(done)));

    links.connect(`127.0.0.1:${service.port}`);

    await expect.poll(() => seen.ownConnections).toBeGreaterThan(0);
    expect(service.metadata).toEqual({ link: '2' });
    expect((await startSubject({ hasOwnProtocol: false })).service.metadata).toEqual({ link: '1' });
  });
});

describe('a caller with a fixed address', () => {
  it('uses HTTP for a request with a header that a link does not carry', async () => {
    const { usesLink } = fixedCallerOf(await startSubject());
    await expect.poll(usesLink).toBe(true);

    expect(await usesLink({ headers: { 'x-more': '1' } })).toBe(false);
  });

  it('keeps the whole query on a link, and leaves a path that is not the route to HTTP', async () => {
    const { send, usesLink } = fixedCallerOf(await startSubject());
    await expect.poll(usesLink).toBe(true);

    expect((await send('/query?a=b?c&d=1', '/query')).json()).toEqual({ a: 'b?c', d: '1' });
    for (const path of ['/echo/a/b', '/echo', '/other/a'])
      expect((await send(path, '/echo/:name')).status).toBe(404);
    for (const path of ['/echo/a b', '/echo/a\nb'])
      await expect(send(path, '/echo/:name')).rejects.toMatchObject({ code: 'invalid_argument' });
  });

  it('does not break the other calls on a link when a write with a short timeout is given up', async () => {
    const subject = await startSubject();
    const { send, usesLink } = fixedCallerOf(subject);
    await expect.poll(usesLink).toBe(true);
    const patient = new AbortController();
    const other = send('/wait', '/wait', { signal: patient.signal }).catch((error) => error);
    await expect.poll(() => subject.seen.waiting).toBe(1);

    const impatient = send('/wait', '/wait', { signal: new AbortController().signal, timeoutMs: 100 });
    await expect(impatient).rejects.toMatchObject({ code: 'deadline_exceeded' });
    await expect.poll(() => subject.seen).toMatchObject({ waiting: 2, left: 1 });
    expect(await usesLink()).toBe(true);

    patient.abort();
    expect(await other).toMatchObject({ code: 'cancelled' });
  });

  it('ignores an offer for another address, as it would come through a proxy', async () => {
    const subject = await startSubject();
    const { usesLink } = callerOf(
      subject,
      instanceAt('subject', `http://localhost:${subject.service.port}`),
    );

    for (let call = 0; call < 10; call++) {
      expect(await usesLink()).toBe(false);
      await sleep(10);
    }
  });

  it('stops dialling when a program without links takes over the address', async () => {
    const first = await startSubject();
    const { echo, usesLink } = fixedCallerOf(first);
    await expect.poll(usesLink).toBe(true);
    await first.stop();

    const second = createServer((_, response) => response.end());
    const garbage = [];
    second.on('clientError', (error, socket) => socket.destroy() && garbage.push(error));
    await once(second.listen(first.service.port, '127.0.0.1'), 'listening');
    onTestFinished(() => void second.close());

    // A link that is still wanted would be dialled again within half a second.
    for (let call = 0; call < 10; call++) {
      expect((await echo()).status).toBe(200);
      await sleep(100);
    }
    expect(garbage).toEqual([]);
  });

  it('lets the handler notice when it gives up a write on a link, and keeps the link', async () => {
    const subject = await startSubject();
    const { send, usesLink } = fixedCallerOf(subject);
    await expect.poll(usesLink).toBe(true);
    const { httpRequests } = subject.seen;

    const controller = new AbortController();
    const call = send('/wait', '/wait', { signal: controller.signal });
    await expect.poll(() => subject.seen.waiting).toBe(1);
    controller.abort();

    await expect(call).rejects.toThrow('gave up');
    await expect.poll(() => subject.seen).toMatchObject({ left: 1, httpRequests });
    expect(await usesLink()).toBe(true);
  });

  it('lets a handler notice that asks only after its write was given up', async () => {
    const subject = await startSubject();
    const { send, usesLink } = fixedCallerOf(subject);
    await expect.poll(usesLink).toBe(true);

    const controller = new AbortController();
    const call = send('/late', '/late', { signal: controller.signal });
    controller.abort();
    await expect(call).rejects.toThrow('gave up');
    expect(await usesLink()).toBe(true);
    subject.proceed();

    await expect.poll(() => subject.seen).toMatchObject({ waiting: 1, left: 1 });
  });

  it('is refused by a list that does not name it, before and after its link is up', async () => {
    const subject = await startSubject();
    const { echo, send } = callerOf(subject, instanceAt('subject', subject.service.address), 'stranger');
    expect((await echo()).status).toBe(403);

    // Only a response over HTTP has a date.
    await expect.poll(async () => (await send('/query', '/query')).headers.date).toBeUndefined();
    const refused = await echo();
    expect([refused.status, refused.headers.date]).toEqual([403, undefined]);
  });

  it.each(['subject', undefined])('needs no entry in a list if its name is %s', async (name) => {
    const subject = await startSubject();
    const { usesLink } = callerOf(subject, instanceAt('subject', subject.service.address), name);
    await expect.poll(usesLink).toBe(true);
  });
});
