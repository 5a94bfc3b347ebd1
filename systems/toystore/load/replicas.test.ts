import { afterEach, expect, it } from 'vitest';
import { countOrders, fetchFinalOrderLogs, isConnectedReplica, leaderOf } from './replicas.ts';
import { FakeToystore } from './testing/store.ts';

let store: FakeToystore;
afterEach(() => store.close());

const buy = (): Promise<Response> =>
  fetch(`${store.address}/orders`, { method: 'POST', body: '{"name":"Tux","quantity":1}' });

it('reads the complete order log of every replica, however many chunks it takes', async () => {
  store = await FakeToystore.start();
  expect(await countOrders(store.replicas)).toBe(0);
  for (let count = 0; count < 120; count++) await buy();
  expect(await countOrders(store.replicas)).toBe(120);
  const logs = await fetchFinalOrderLogs(store.replicas);
  expect(logs.map(({ replica }) => replica)).toEqual(store.replicas.map(({ name }) => name));
  for (const { entries } of logs) {
    expect(entries).toEqual(Array.from({ length: 120 }, (_, number) => ({ number, content: '1 Tux' })));
  }
});

it('waits only a bounded time for a lagging replica', async () => {
  store = await FakeToystore.start('keeps it from a replica');
  await buy();
  const lengths = (await fetchFinalOrderLogs(store.replicas, 300)).map(({ entries }) => entries.length);
  expect(lengths).toEqual([1, 0, 1]);
});

it('finds the leader and tells which replicas are participating', async () => {
  store = await FakeToystore.start();
  expect((await leaderOf(store.replicas))?.name).toBe('toystore-order-3');
  store.leader = 9;
  expect(await leaderOf(store.replicas)).toBeUndefined();
  expect(await isConnectedReplica({ name: 'toystore-order-1', address: store.address })).toBe(false);
  expect(await Promise.all(store.replicas.map(isConnectedReplica))).toEqual([true, true, true]);
});
