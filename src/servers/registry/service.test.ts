import { expect, it, onTestFinished } from 'vitest';
import { startService } from '../../application/service/index.ts';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { registryService } from './service.ts';

const clusterKey = 'the-key-of-this-test';

/** The body is invalid, so a request that is admitted gets 400. */
const writes = [
  ['POST', '/register'],
  ['PUT', '/v1/services/a/instances/a-1'],
  ['DELETE', '/v1/services/a/instances/a-1'],
];

it.each([
  ['every write needs the cluster key', {}, [401, 401, 401]],
  ['with AUTH=lab only /register needs no cluster key', { AUTH: 'lab' }, [400, 401, 401]],
])('%s', async (_, variables, statuses) => {
  const env = { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', CLUSTER_KEY: clusterKey, ...variables };
  const registry = await startService(registryService(), { host: steadyHost(), env });
  onTestFinished(() => registry.drain(0));
  const statusesWith = (headers) =>
    Promise.all(
      writes.map(async ([method, path]) => {
        const response = await fetch(registry.address + path, { method, headers, body: '{}' });
        return response.status;
      }),
    );

  expect(await statusesWith({})).toEqual(statuses);
  expect(await statusesWith({ 'x-holdfast-key': clusterKey })).toEqual([400, 400, 400]);
  expect(await (await fetch(`${registry.address}/status`)).text()).toContain('is alive');
});

it('lists an instance with the lease that it asks for, until it is removed', async () => {
  const env = { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' };
  const registry = await startService(registryService(), { host: steadyHost(), env });
  onTestFinished(() => registry.drain(0));
  async function ask(method, path, json) {
    const url = `${registry.address}/v1/services/a${path}`;
    return (await fetch(url, { method, body: JSON.stringify(json) })).json();
  }
  const instance = { incarnation: 'first', host: '127.0.0.1', port: registry.port, state: 'ready' };

  const listed = await ask('PUT', '/instances/a-1', { ...instance, leaseMs: 30_000 });
  expect(listed).toMatchObject({ leaseMs: 30_000 });
  expect(await ask('GET', '')).toMatchObject({ instances: [instance] });

  await ask('DELETE', '/instances/a-1?incarnation=first');
  expect(await ask('GET', '')).toMatchObject({ instances: [] });
});
