import { afterEach, expect, it } from 'vitest';
import { FrontEndFixture } from './testing/store.ts';

/** Tests when products are served from the cache, and that they are never stale. */

let store: FrontEndFixture;

afterEach(() => store?.stop());

const read = async (name: string): Promise<unknown> =>
  (await store.frontEnd.ask('GET', `/products/${name}`)).body.data;
const held = async (): Promise<unknown> => (await store.frontEnd.ask('GET', '/cache')).body.data;

it('caches a product until it changes, and the next read returns the new value', async () => {
  store = await FrontEndFixture.start({ CACHE_SIZE: '2' });
  await store.cached();
  const asksOfFiveRounds = async (): Promise<readonly string[]> => {
    const before = store.catalog.asked.length;
    for (let round = 0; round < 5; round++) {
      await read('Tux');
      await store.frontEnd.ask('GET', '/products');
    }
    return store.catalog.asked.slice(before);
  };
  expect(await asksOfFiveRounds()).toEqual(expect.arrayContaining(['Tux', '*']));
  // If the machine stalls for a second, the lease expires and the cache is cleared.
  await expect.poll(asksOfFiveRounds).toEqual([]);
  expect(await held()).toMatchObject({
    held: ['Tux'],
    hits: expect.any(Number),
    misses: expect.any(Number),
  });

  await store.catalog.sell('Tux', 7);
  expect(await read('Tux')).toMatchObject({ quantity: 93 });
  expect((await store.frontEnd.ask('GET', '/products')).text).toContain('"quantity":93');

  await read('Lego');
  await read('a%2Fb%20c%252F%2B%3F%C3%BC');
  expect(await held()).toMatchObject({ held: ['a/b c%2F+?ü', 'Lego'] });
  expect(await store.frontEnd.ask('POST', '/invalidation/Lego/')).toMatchObject({
    status: 200,
    text: '{}',
  });
  expect(await held()).toMatchObject({ held: ['a/b c%2F+?ü'] });
});

it('queries the catalog on every read when the cache is off', async () => {
  store = await FrontEndFixture.start({ CACHE: 'off' });
  await read('Tux');
  await read('Tux');
  expect(store.catalog.asked).toEqual(['Tux', 'Tux']);
  expect(await held()).toEqual({ held: [], hits: 0, misses: 0 });
  expect((await store.frontEnd.ask('POST', '/invalidation/Tux')).status).toBe(200);
});

it('waits through a catalog restart and returns 503 when the catalog stays down', async () => {
  store = await FrontEndFixture.start();
  await store.cached();
  await store.catalog.stop();
  const waiting = store.frontEnd.ask('GET', '/products/Lego');
  await store.catalog.start();
  expect((await waiting).status).toBe(200);

  await store.catalog.stop();
  const lego = () => store.frontEnd.ask('GET', '/products/Lego');
  // The cache may serve the product until its lease expires.
  await expect.poll(async () => (await lego()).status).toBe(503);
  expect(await lego()).toMatchObject({
    status: 503,
    body: { error: { code: 503, message: expect.stringMatching(/catalog cannot be reached/) } },
  });
});
