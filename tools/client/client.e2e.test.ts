import { gzipSync } from 'node:zlib';
import { defineApi } from 'holdfast/api';
import { createClient } from 'holdfast/client';
import { expect, it } from 'vitest';
import { bundleForBrowser } from './testing/bundle.ts';

it('adds at most 5.6 KB after gzip to a page with the contracts that init writes', async () => {
  const contracts = "import * as contracts from '../../../templates/app/contracts.ts';";
  const client = "import { createClient } from 'holdfast/client';";
  const external = ['zod'];
  const code = await bundleForBrowser(`${contracts} ${client} window.used = [contracts, createClient];`, {
    external,
  });
  external.push('holdfast');
  const own = await bundleForBrowser(`${contracts} window.used = contracts;`, { external });
  expect(gzipSync(code).length - gzipSync(own).length).toBeLessThanOrEqual(5_600);
});

const Shop = defineApi('shop', {
  pay: { http: 'POST /pay', idempotencyKey: 'header' },
  log: { http: 'POST /log' },
});

it('retries a request without a response only if it has an idempotency key, which it reuses', async () => {
  const sent: unknown[][] = [];
  const fetch = async (url, { headers }) => {
    sent.push([url, headers.get('authorization'), headers.get('idempotency-key')]);
    if (sent.length === 2) return new Response(null, { status: 204 });
    throw new TypeError('Failed to fetch');
  };
  const shop = createClient(Shop, {
    baseUrl: '/api/',
    headers: async () => ({ authorization: 'a' }),
    fetch,
  });
  await shop.pay();
  await expect(shop.log()).rejects.toMatchObject({ code: 'unavailable', mayHaveExecuted: true });
  expect(sent).toEqual([
    ['/api/pay', 'a', expect.stringMatching(/.{20}/)],
    sent[0],
    ['/api/log', 'a', null],
  ]);
});

it('returns every cookie of a response', async () => {
  const cookies = ['a=1', 'b=2'];
  const fetch = async () =>
    new Response(null, { status: 204, headers: cookies.map((each) => ['set-cookie', each]) });
  const { headers } = await createClient(Shop, { fetch }).log.response();
  expect(headers['set-cookie']).toEqual(cookies);
});

it('fails a call with deadline_exceeded after its timeout', async () => {
  const fetch = (_, { signal }) => new Promise((_, reject) => signal.addEventListener('abort', reject));
  const call = createClient(Shop, { fetch }).pay(undefined, { timeoutMs: 50 });
  await expect(call).rejects.toMatchObject({ code: 'deadline_exceeded' });
});
