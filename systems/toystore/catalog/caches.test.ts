import { Cache, InvalidationFeed } from 'holdfast/cache';
import { nodeHost } from 'holdfast/host/node';
import { freePort, until } from 'holdfast/service/testing';
import { expect, it } from 'vitest';
import { CatalogProcess } from './testing/catalog-process.ts';

const clusterKey = 'the-key-of-the-cluster';

it('invalidates a product in subscribed caches before responding to its purchase', async () => {
  const catalog = await CatalogProcess.start({ env: { CLUSTER_KEY: clusterKey, RESTOCK_MS: '100' } });
  const headers = { 'x-holdfast-key': clusterKey };
  const host = nodeHost({ faultsAllowed: false });
  const cache = new Cache<unknown>({ clock: host.clock, entriesMax: 10 });
  const feed = new InvalidationFeed({
    host,
    address: `127.0.0.1:${await freePort()}`,
    source: catalog.address,
    session: 'a-test',
    clusterKey,
    cache,
  });
  const left = (): Promise<unknown> => cache.read('Tux', () => catalog.left('Tux'));
  const buy = async (request_id: number, quantity: number): Promise<void> => {
    const order = { request_id, name: 'Tux', quantity };
    expect((await catalog.ask('POST', '/orders', order, headers)).status).toBe(200);
  };
  try {
    await until(async () => (await left()) === 100 && cache.statistics.hits > 0, 'the cache is in use');
    await buy(1, 50);
    expect(await left()).toBe(50);
    await buy(2, 45);
    await until(async () => (await left()) === 100, 'it is stocked up, and the cache knows');
  } finally {
    await new Promise<void>((resolve) => feed.close(resolve));
    await catalog.remove();
  }
});
