import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { freePort } from '../../foundation/ports/index.ts';
import { createLogger } from '../../foundation/telemetry/index.ts';
import { RegistryConnection } from './lifecycle/registration.ts';
import { parseEnvironment } from './settings/environment.ts';
import { startUnderTest } from './testing/service-under-test.ts';

it("validates and serializes by a route's schema as Fastify does by default", async () => {
  const subject = await startUnderTest({
    http(app) {
      const count = { type: 'object', properties: { count: { type: 'integer' } } };
      const headers = {
        type: 'object',
        required: ['X-Tenant'],
        properties: { 'X-Tenant': { enum: ['a'] } },
      };
      const schema = { headers, querystring: count, response: { 200: count } };
      app.get('/', { schema }, ({ query }) => ({ ...(query as object), hidden: true }));
    },
  });
  onTestFinished(subject.stop);
  const ask = (tenant: string) => fetch(subject.url('/?count=7'), { headers: { 'x-tenant': tenant } });
  expect(await (await ask('a')).json()).toEqual({ count: 7 });
  expect((await ask('b')).status).toBe(400);
});

it('a service defined with calls: false gets a clear error when it makes a call', async () => {
  const subject = await startUnderTest({
    calls: false,
    http: (app, { calls }) => void app.get('/', () => calls.request('other', { path: '/' })),
  });
  onTestFinished(subject.stop);
  expect(await (await fetch(subject.url('/'))).text()).toContain('defined with calls: false');
});

it('registers with its current state once a registry appears at the default address', async () => {
  const port = await freePort();
  const side = new RegistryConnection({
    host: nodeHost({ faultsAllowed: false }),
    env: { ...parseEnvironment({}), registries: [`http://127.0.0.1:${port}`] },
    log: createLogger({ format: 'text', level: 'silent' }),
    addresses: {},
    onListed() {},
  });
  await side.open({ isNeededNow: false });
  side.announce('shop', 'shop-1', 1234, 'ready');
  side.setState('ejected');
  let received = '';
  const registry = createServer((socket) => {
    socket.on('error', () => {}).on('data', (bytes) => (received += bytes));
  });
  await once(registry.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => side.close().finally(() => registry.close()));
  await expect.poll(() => received).toMatch(/^PUT \S+\/shop-1 .*"state":"ejected"/s);
});
