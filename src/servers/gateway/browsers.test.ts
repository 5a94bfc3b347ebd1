import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi } from '../../application/api/index.ts';
import { startUnderTest } from '../../application/service/testing/index.ts';
import { resolveTopology } from '../../operations/topology/index.ts';
import { fixedConfigSource } from './config/index.ts';
import { gatewayService } from './service.ts';
import { addCleanup } from './testing/stage.ts';

const origin = 'https://app.example';
const report = {
  http: 'GET /report',
  headers: z.object({ 'X-Tenant': z.string() }),
  responseHeaders: z.object({ 'x-total': z.int() }),
  download: { bytesMax: 10 },
};
const api = defineApi(
  'shop',
  { report, other: { http: 'GET /other' } },
  { credentials: { header: 'x-api-key' } },
);

/** A gateway whose service is down. */
async function serve() {
  const cors = { origins: [origin], headers: ['x-own'] };
  const config = { services: { shop: { module: './shop.ts', api } }, gateway: { defaults: { cors } } };
  const source = fixedConfigSource(resolveTopology(config).gateway);
  const front = await startUnderTest({
    ...gatewayService(source),
    addresses: () => ({ shop: 'http://127.0.0.1:1' }),
  });
  addCleanup(() => front.stop());
  return (path, headers, method = 'GET') =>
    fetch(front.url(path), { method, headers: { origin, ...headers } });
}

it('allows and exposes the headers of each operation for another origin', async () => {
  const ask = await serve();
  const allowed = async (path) =>
    (await ask(path, { 'access-control-request-method': 'GET' }, 'OPTIONS')).headers.get(
      'access-control-allow-headers',
    );

  expect(await allowed('/report')).toBe('content-type, x-own, x-tenant, x-api-key, range, if-range');
  expect(await allowed('/other')).toBe('content-type, x-own, x-api-key');
  expect((await ask('/report')).headers.get('access-control-expose-headers')).toBe(
    'x-total, content-disposition, content-range, accept-ranges, etag',
  );
});

it('tells an EventSource to come back, and any other client that the service is down', async () => {
  const ask = await serve();
  const response = await ask('/other', { accept: 'text/event-stream', 'cache-control': 'no-cache' });

  expect([response.status, response.headers.get('content-type')]).toEqual([200, 'text/event-stream']);
  expect(response.headers.get('access-control-allow-origin')).toBe(origin);
  expect(await response.text()).toMatch(/^retry: \d+$/m);
  expect((await ask('/other', { accept: 'text/event-stream' })).status).toBeGreaterThan(500);
});
