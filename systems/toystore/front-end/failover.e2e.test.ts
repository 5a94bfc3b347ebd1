import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { FrontEndFixture } from './testing/store.ts';

/** Tests orders during leader failover, which clients must notice only as latency. */

let store: FrontEndFixture;

beforeAll(async () => {
  store = await FrontEndFixture.start();
});

afterAll(() => store?.stop());

afterEach(async () => {
  await store.orders.heal();
  await expect.poll(async () => (await buy()).status).toBe(200);
});

const purchase = { name: 'Tux', quantity: 1 };
const buy = () => store.frontEnd.ask('POST', '/orders', purchase);
const buyMany = (count: number) => Promise.all(Array.from({ length: count }, buy));
const ok = (count: number) => Array.from({ length: count }, () => 200);
/** The header with which a client sets a short timeout. */
const impatient = { 'x-holdfast-timeout-ms': '700' };

it('completes in-flight purchases exactly once at the next leader when the leader is killed', async () => {
  const { orders } = store;
  await buy();
  const [ordersBefore, askedBefore] = [orders.orders.length, orders.asked.length];
  orders.hanging.add(3);
  const bought = buyMany(20);
  await expect.poll(() => orders.asked.length).toBe(askedBefore + 20);
  orders.leader = undefined;
  await orders.stopReplica(3);
  const query = store.frontEnd.ask('GET', '/orders/0');
  await store.frontEnd.line(/leader lost/);
  orders.leader = 2;
  const told = await bought;
  expect(told.map(({ status }) => status)).toEqual(ok(20));
  expect(new Set(told.map(({ text }) => text)).size).toBe(20);
  expect((await query).status).toBe(200);
  expect(orders.orders).toHaveLength(ordersBefore + 20);
  // The purchases all waited until the next leader was known. No purchase was retried at other replicas to
  // find that leader.
  expect(orders.asked.length - askedBefore).toBe(40);
});

it('abandons a hanging leader as soon as another replica leads', async () => {
  const { orders } = store;
  const before = orders.asked.length;
  orders.hanging.add(3);
  const bought = buyMany(5);
  await expect.poll(() => orders.asked.length).toBe(before + 5);
  orders.leader = 1;
  expect((await bought).map(({ status }) => status)).toEqual(ok(5));
});

it('retries with the same key at the successor that a former leader names', async () => {
  const { orders } = store;
  const before = orders.asked.length;
  orders.successor = 2;
  expect((await buy()).status).toBe(200);
  const [first, second, third] = orders.asked.slice(before);
  expect([first?.replica, second?.replica, third]).toEqual([3, 2, undefined]);
  expect(first?.key).toBe(second?.key);
});

it('holds purchases until a leader with a full disk has handed over', async () => {
  const { orders } = store;
  const before = orders.asked.length;
  orders.full.add(3);
  const bought = buyMany(5);
  await expect.poll(() => orders.asked.length).toBeGreaterThanOrEqual(before + 5);
  orders.leader = 2;
  expect((await bought).map(({ status }) => status)).toEqual(ok(5));
});

it('returns 503 when the leader has a full disk and no successor', async () => {
  store.orders.full.add(3);
  expect(await buy()).toMatchObject({
    status: 503,
    body: { error: { message: expect.stringMatching(/has a full disk: nothing was done/) } },
  });
});

it("fails a purchase at the caller's deadline without a leader, and never places it", async () => {
  const { orders } = store;
  const before = orders.orders.length;
  orders.leader = undefined;
  const refused = {
    status: 503,
    body: { error: { code: 503, message: expect.stringMatching(/nothing was/) } },
  };
  expect(await store.frontEnd.ask('POST', '/orders', purchase, impatient)).toMatchObject(refused);
  expect(await store.frontEnd.ask('GET', '/orders/0', undefined, impatient)).toMatchObject(refused);
  await Promise.all([1, 2, 3].map((id) => orders.stopReplica(id)));
  expect(await store.frontEnd.ask('POST', '/orders/Tux/1', undefined, impatient)).toMatchObject(refused);
  expect(orders.orders).toHaveLength(before);
});

it('returns 504 for a purchase whose outcome is unknown', async () => {
  const unknown = {
    status: 504,
    body: { error: { code: 504, message: expect.stringMatching(/did not report the outcome in time/) } },
  };
  store.orders.hanging.add(3);
  expect(await store.frontEnd.ask('POST', '/orders', purchase, impatient)).toMatchObject(unknown);
  // The outcome is also unknown when the leader steps down during the purchase.
  await store.orders.heal();
  store.orders.leader = undefined;
  store.orders.isUnsure = true;
  expect(await store.frontEnd.ask('POST', '/orders', purchase, impatient)).toMatchObject(unknown);
});

it('finds a leader other than the preferred replica at startup', async () => {
  store.orders.leader = 1;
  await store.frontEnd.kill();
  await store.frontEnd.start();
  expect((await buy()).status).toBe(200);
});
