import { ServiceProcess } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';

it.each([
  ['QUOTA_MIB', { QUOTA_MIB: '2' }, 4],
  ['a quarter of the heap', { NODE_OPTIONS: '--max-old-space-size=64' }, 33],
])('responds 507 beyond %s, until a key is deleted', async (_quota, env, fitting) => {
  const store = new ServiceProcess('systems/kvs/replica/main.ts', {
    env: { ...env, DATA_DIR: ':memory:' },
  });
  onTestFinished(() => store.kill());
  await store.start();
  const put = (key) => store.ask('PUT', `/kvs/${key}`, { value: 'x'.repeat(500_000) });

  for (let key = 0; key < fitting; key++) expect((await put(key)).status).toBe(201);
  expect(await put('more')).toMatchObject({
    status: 507,
    body: { error: expect.stringContaining('QUOTA_MIB') },
  });

  expect((await store.ask('DELETE', '/kvs/0')).status).toBe(200);
  expect((await put('more')).status).toBe(201);
});
