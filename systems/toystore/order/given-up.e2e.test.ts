import { until } from 'holdfast/service/testing';
import { request } from 'undici';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { limits } from '../testing/limits.ts';
import { ToystoreUnderTest } from '../testing/toystore.ts';

const tux = { name: 'Tux', quantity: 2 };
const key = { 'idempotency-key': 'for long' };
let store: ToystoreUnderTest;

beforeAll(async () => {
  store = await ToystoreUnderTest.start({ toys: { Tux: 100 } });
});

afterAll(() => store?.stop());

async function stockTaken(): Promise<readonly [taken: number, released: number]> {
  const [account] = await store.catalog.accounts();
  return [account?.taken ?? 0, account?.released ?? 0];
}

/** Checks that nothing was sold and that all reserved stock was released. */
async function expectNothingSold(): Promise<void> {
  const isBack = async (): Promise<boolean> => {
    const [taken, released] = await stockTaken();
    return taken === released;
  };
  await until(isBack, 'the stock is back', limits.givenUpMs);
  expect(await store.exports()).toEqual(Array(3).fill('number,name,quantity\n'));
}

it('fails an order when the catalog is too slow, and never places it later', async () => {
  store.catalog.pause();
  const headers = { ...key, 'x-holdfast-timeout-ms': '3000' };
  const { status, body } = await store.askLeader('POST', '/orders', tux, headers);
  const message = 'the order could not be completed in time: it was given up, and nothing was bought';
  expect([status, body]).toEqual([503, { error: { code: 503, message } }]);
  // The catalog now receives the requests sent while it was paused.
  store.catalog.resume();
  await expectNothingSold();
});

it('places no order for a client that has disconnected', async () => {
  const [before] = await stockTaken();
  store.catalog.pause();
  await until(async () => {
    const asked = store.replicas.map((replica) => {
      const signal = AbortSignal.timeout(1_000);
      return request(`${replica.url}/orders`, { method: 'POST', body: JSON.stringify(tux), signal });
    });
    return (await Promise.allSettled(asked)).some(({ status }) => status === 'rejected');
  }, 'a leader takes it, and is left without an answer');
  store.catalog.resume();
  await until(async () => (await stockTaken())[0] > before, 'the stock is taken');
  await expectNothingSold();
});

it('keeps orders and idempotency keys when all replicas are killed', async () => {
  const first = { data: { order_number: 0 } };
  expect((await store.askLeader('POST', '/orders', tux, key)).body).toEqual(first);
  await Promise.all(store.replicas.map((replica) => replica.kill()));
  await Promise.all(store.replicas.map((replica) => replica.start()));
  expect((await store.askLeader('POST', '/orders', tux, key)).body).toEqual(first);
  expect((await store.askLeader('POST', '/orders', tux)).body).toEqual({ data: { order_number: 1 } });
  expect(await store.exports()).toEqual(Array(3).fill('number,name,quantity\n0,Tux,2\n1,Tux,2\n'));
});
