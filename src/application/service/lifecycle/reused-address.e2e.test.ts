import { once } from 'node:events';
import { createServer } from 'node:http';
import { createClient as grpcClient } from '@connectrpc/connect';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createCalls, fixedDiscovery } from '../../../network/calls/index.ts';
import { Health } from '../../../network/grpc/index.ts';
import { startService } from './start.ts';

const host = nodeHost({ faultsAllowed: false });
const timeoutMs = 20_000;

/** Both services have the same routes, so a request that reaches the wrong one would run. */
async function start(name: string) {
  const ran: unknown[] = [];
  let incarnation = '';
  const handle = async ({ body }) => ({ status: 200, body: ran.push(body) && name });
  const service = await startService(
    {
      name,
      grpc: () => [],
      async http(app, { serveOverLink }) {
        app.post('/run', async (request) => JSON.stringify((await handle(request)).body));
        app.get('/follower', (_request, reply) => reply.code(421).send({ leader: 2 }));
        await serveOverLink([
          { method: 'POST', path: '/run', isInternal: false, handle },
          { method: 'POST', path: '/link-only', isInternal: false, handle },
        ]);
      },
    },
    {
      host,
      env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' },
      onState: (update) => {
        incarnation = update.incarnation;
      },
    },
  );
  onTestFinished(() => service.drain(100));
  return { ran, port: service.port, incarnation };
}

function callsTo(...places: { port: number; incarnation: string }[]) {
  const metadata = { link: '1', named: 'payments' };
  const payments = places.map(({ port, incarnation }, index) => {
    return {
      id: `payments-${index}`,
      incarnation,
      host: '127.0.0.1',
      port,
      state: 'ready',
      weight: 1,
      metadata,
    };
  });
  const ejected: string[] = [];
  const calls = createCalls({
    host,
    discovery: fixedDiscovery({ payments, alias: payments }),
    policies: { payments: { balance: 'round-robin' } },
    links: { clusterKey: undefined },
    observe: (event) => event.type === 'ejected' && ejected.push(event.instance),
  });
  onTestFinished(() => calls.close());
  return { calls, ejected };
}

const post = { method: 'POST', path: '/run', json: 1, timeoutMs };

describe.each([
  ['request', async (calls) => (await calls.request('payments', post)).json()],
  [
    'a typed call',
    async (calls) => (await calls.request('payments', { ...post, link: { route: 'POST /run' } })).json(),
  ],
  [
    'fetch',
    async (calls) =>
      (
        await calls.fetch('http://payments/run', { method: 'POST', body: '1', holdfast: { timeoutMs } })
      ).json(),
  ],
])('a POST made with %s', (_, call) => {
  it('a POST is retried elsewhere when another service has taken the address', async () => {
    const [mail, payments] = [await start('mail'), await start('payments')];
    const { calls, ejected } = callsTo({ ...mail, incarnation: 'dead' }, payments);
    for (let count = 0; count < 4; count++) expect(await call(calls)).toBe('payments');
    expect([mail.ran.length, payments.ran.length, ejected[0]]).toEqual([0, 4, 'payments-0']);
  });

  it('a misdirected POST fails as not executed if there is no other instance', async () => {
    const mail = await start('mail');
    const { calls } = callsTo({ ...mail, incarnation: 'dead' });
    // Make enough calls for the client to switch to the binary link protocol.
    for (let count = 0; count < 100; count++) {
      await expect(call(calls)).rejects.toMatchObject({ code: 'unavailable', mayHaveExecuted: false });
    }
    expect(mail.ran).toEqual([]);
  });
});

it("distinguishes the 404 of a foreign program from the service's own 404", async () => {
  const stranger = createServer((_, response) => response.writeHead(404).end()).listen(0, '127.0.0.1');
  await once(stranger, 'listening');
  onTestFinished(() => void stranger.close());
  const { calls, ejected } = callsTo(
    { port: stranger.address().port, incarnation: 'dead' },
    await start('payments'),
  );
  for (let count = 0; count < 4; count++) expect((await calls.request('payments', post)).status).toBe(200);
  expect((await calls.request('payments', { path: '/missing', timeoutMs })).status).toBe(404);
  expect(new Set(ejected)).toEqual(new Set(['payments-0']));
});

it('refuses a misdirected gRPC call unexecuted, and retries a stream on another instance', async () => {
  const [mail, payments] = [await start('mail'), await start('payments')];
  const alone = grpcClient(Health, callsTo(mail).calls.transport('payments'));
  await expect(alone.check({}, { timeoutMs })).rejects.toMatchObject({ mayHaveExecuted: false });
  const { calls, ejected } = callsTo(mail, payments);
  const client = grpcClient(Health, calls.transport('payments'));
  for (let count = 0; count < 2; count++) {
    const statuses = client.watch({}, { timeoutMs })[Symbol.asyncIterator]();
    expect((await statuses.next()).value).toMatchObject({ status: 1 });
  }
  expect(ejected[0]).toBe('payments-0');
});

it("passes the application's own 421 on, also from an instance that is called by an alias", async () => {
  const { calls, ejected } = callsTo(await start('payments'), await start('payments'));
  const response = await calls.request('alias', { path: '/follower', timeoutMs });
  expect([response.status, response.json(), ejected]).toEqual([421, { leader: 2 }, []]);
});

it('serves a request whose target-service header a proxy copied from its own request', async () => {
  const { port } = await start('mail');
  const headers = { 'x-holdfast-service': 'proxy@127.0.0.1:1' };
  expect((await fetch(`http://127.0.0.1:${port}/run`, { method: 'POST', headers, body: '1' })).status).toBe(
    200,
  );
});

it('uses a link when the process at the address is the registered incarnation', async () => {
  const { calls } = callsTo(await start('payments'));
  const request = { ...post, path: '/link-only', link: { route: 'POST /link-only' } };
  await expect.poll(async () => (await calls.request('payments', request)).status).toBe(200);
});

it('accepts requests addressed to the name in HOLDFAST_SERVICE', async () => {
  const service = await startService(
    { name: 'mailer', http: (app) => void app.post('/run', () => 1) },
    { host, env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', HOLDFAST_SERVICE: 'payments' } },
  );
  onTestFinished(() => service.drain(100));
  const { calls } = callsTo({ port: service.port, incarnation: 'runner' });
  expect((await calls.request('payments', post)).status).toBe(200);
});
