import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { nodeHost } from 'holdfast/host/node';
import { startService } from 'holdfast/service';
import prices from './prices.ts';
import quotes from './quotes.ts';

// Both services run in this process, on free ports and without a registry.
const options = {
  host: nodeHost({ faultsAllowed: false }),
  env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'error' },
};
const upstream = await startService(prices, options);
const service = await startService({ ...quotes, addresses: () => ({ prices: upstream.address }) }, options);
after(() => Promise.all([service.drain(), upstream.drain()]));

test('multiplies the price by the quantity', async () => {
  const response = await fetch(`${service.address}/tea?quantity=3`);
  assert.deepEqual(await response.json(), { item: 'tea', quantity: 3, cents: 750 });
});

test('responds 404 for an unknown item', async () => {
  assert.equal((await fetch(`${service.address}/cake`)).status, 404);
});
