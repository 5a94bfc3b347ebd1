import { request } from 'undici';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { startService } from '../lifecycle/start.ts';
import { isForeignHost } from './lab-host.ts';

it.each([
  undefined,
  'LOCALHOST:8000',
  '127.0.0.1:8000',
  '[::1]:8000',
  '10.10.0.2:8090',
  'kvs-1:8090',
  'shop.localhost',
  'host.docker.internal',
])('takes the host %s for a local one', (host) => expect(isForeignHost(host)).toBe(false));

it.each(['site.example:8000', 'localhost.site.example', '127.0.0.1.site.example', 'example.', 'a b'])(
  'takes the host %s for a foreign one',
  (host) => expect(isForeignHost(host)).toBe(true),
);

it.each([
  [{ AUTH: 'lab' }, 'site.example', 200],
  [{ HOLDFAST_LAB: 'on' }, 'site.example', 421],
  [{ HOLDFAST_LAB: 'container' }, 'site.example', 421],
  [{ HOLDFAST_LAB: 'container' }, 'kvs-1:8090', 200],
])('with %j, a service responds to the host %s with %i', async (env, host, status) => {
  const service = await startService(
    { name: 'kvs', http: (app) => void app.get('/', () => 'hello') },
    {
      host: nodeHost({ faultsAllowed: false }),
      env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', ...env },
    },
  );
  onTestFinished(() => service.drain(100));

  const { statusCode, body } = await request(service.address, { headers: { host } });
  expect(statusCode, await body.text()).toBe(status);
});
