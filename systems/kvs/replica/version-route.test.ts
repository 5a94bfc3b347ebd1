import { nodeHost } from 'holdfast/host/node';
import { type RunningService, startService } from 'holdfast/service';
import { afterEach, expect, it } from 'vitest';
import { readKvsEnvironment } from './environment.ts';
import { kvsService } from './service.ts';

let service: RunningService;

afterEach(() => service.drain(0));

it('the version route returns the winning write of a key and requires the cluster key', async () => {
  const environment = readKvsEnvironment({ DATA_DIR: ':memory:' });
  service = await startService(kvsService({ environment, end: () => {} }), {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', CLUSTER_KEY: 'k3y' },
  });
  const key = encodeURIComponent('ä/b');
  const versionOf = async (): Promise<unknown> => {
    const url = `${service.address}/_holdfast/version?key=${key}`;
    expect((await fetch(url)).status).toBe(401);
    return (await fetch(url, { headers: { 'x-holdfast-key': 'k3y' } })).json();
  };
  expect((await fetch(`${service.address}/_holdfast/vector`)).status).toBe(401);
  expect(await versionOf()).toEqual({ version: null });
  const beforeMs = Date.now();
  await fetch(`${service.address}/kvs/${key}`, { method: 'PUT', body: '{"value":{"a":1}}' });
  const life = expect.stringMatching(/^[0-9a-f]{16}$/);
  expect(await versionOf()).toEqual({
    version: { value: '{"a":1}', writtenMs: expect.any(Number), life, sequence: 2 },
  });
  await fetch(`${service.address}/kvs/${key}`, { method: 'DELETE' });
  const { version } = (await versionOf()) as { version: { value: null; writtenMs: number } };
  expect(version.value).toBeNull();
  expect(version.writtenMs).toBeGreaterThanOrEqual(beforeMs);
});
