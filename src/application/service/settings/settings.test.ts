import { afterEach, expect, it } from 'vitest';
import { sendTestRequest } from '../testing/ask.ts';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';
import type { Settings } from './settings.ts';
import { valueUnlessSecret } from './settings.ts';

let running: ServiceUnderTest | undefined;
afterEach(() => running?.stop());

it('reports effective and default settings, and hides secrets', async () => {
  const env = {
    ...{ CLUSTER_KEY: 'k3y-of-all', LOG_LEVEL: 'warn', DATABASE_URL: 'postgres://me:hunter2@db:5432/x' },
    ...{ LIMIT: '12', HOLDFAST_VARIABLES: 'LIMIT,DATABASE_URL' },
  };
  running = await startUnderTest({ limits: { bodyBytesMax: 7 } }, { env });
  const url = running.url('/_holdfast/settings');
  expect((await sendTestRequest('GET', url, undefined, {})).status).toBe(401);
  const { body, text } = await sendTestRequest('GET', url, undefined, { 'x-holdfast-key': 'k3y-of-all' });
  expect(text).not.toMatch(/k3y|hunter2/);
  const { environment, own, limits } = body as unknown as Settings;
  expect(environment).toContainEqual({ name: 'LOG_LEVEL', value: 'warn', byDefault: 'info' });
  expect(environment).toContainEqual({ name: 'CLUSTER_KEY', value: null });
  expect(own).toEqual([
    { name: 'LIMIT', value: '12' },
    { name: 'DATABASE_URL', value: null },
  ]);
  expect(limits).toContainEqual({ name: 'bodyBytesMax', value: '7', byDefault: '1048576' });
});

it.each([
  ['TASK_LIMIT', '10', true],
  ['VIEW', '127.0.0.1:8090,127.0.0.1:8091', true],
  ['GATEWAYS', 'http://127.0.0.1:8000', true],
  ['DATABASE_FILE', '/data/chat.sqlite', true],
  ['ADMIN_PASSWORD', '1234', false],
  ['PIN_SALT', '1234', false],
  ['GREETING', 'hunter2', false],
  ['REDIS_URL', 'redis://user:hunter2@10.0.0.1:6379', false],
  ['HOOK', 'https://hooks.example:443/?t=hunter2', false],
])('the value of %s=%s is shown: %s', (name, value, isTold) => {
  expect(valueUnlessSecret(name, value)).toBe(isTold ? value : null);
});
