import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCalls, fixedDiscovery, instanceAt } from 'holdfast/calls';
import { startService } from 'holdfast/service';
import { freePort } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { steadyHost } from '../../src/application/service/testing/index.ts';
import { readCatalogEnvironment } from './catalog/environment.ts';
import { catalogService } from './catalog/service.ts';
import { readFrontEndEnvironment } from './front-end/environment.ts';
import { frontEndService } from './front-end/service.ts';
import { catalogClient } from './order/catalog-calls.ts';
import { readOrderServiceEnvironment } from './order/environment.ts';
import { orderService } from './order/service.ts';
import toystore from './system.ts';

/** Tests the requirements of the toy store, with all its services in this process. */

const steady = steadyHost();
let skippedMs = 0;
const clock = {
  nowMs: () => steady.clock.nowMs() + skippedMs,
  wallMs: () => steady.clock.wallMs(),
  setTimer: (delayMs, fire) => steady.clock.setTimer(delayMs, fire),
};
const host = { ...steady, clock };
const keyed = { 'x-holdfast-key': 'the-key-of-this-test' };
const exit = () => {};
const cacheLeaseMs = 1_000;

async function start(definition, env, port) {
  const service = await startService(definition, { host, env, port });
  onTestFinished(() => service.drain());

  async function ask(request, headers = {}, json = undefined) {
    const [method, path] = request.split(' ');
    const response = await fetch(service.address + path, { method, headers, body: JSON.stringify(json) });
    const text = await response.text();
    const isJson = response.headers.get('content-type').includes('json');
    return { ...(isJson && JSON.parse(text)), status: response.status, text };
  }
  return { ask, address: service.address, stop: () => service.drain() };
}

async function startStore(replicaCount, variables = {}) {
  const catalogPort = await freePort();
  const orderPorts = await Promise.all(Array.from({ length: replicaCount }, () => freePort()));
  const env = {
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'silent',
    CLUSTER_KEY: keyed['x-holdfast-key'],
    DATA_DIR: ':memory:',
    CATALOG_PORT: String(catalogPort),
    ORDER_ADDRESSES: orderPorts.map((port) => `127.0.0.1:${port}`).join(),
    ...variables,
  };
  const startCatalog = () => start(catalogService(readCatalogEnvironment(env), exit), env, catalogPort);
  function startReplica(id) {
    const environment = readOrderServiceEnvironment({ ...env, ORDER_ID: String(id) });
    return start(orderService(environment, exit), env, environment.port);
  }

  function startFront(more = {}) {
    return start(frontEndService(readFrontEndEnvironment(env)), { ...env, ...more });
  }

  const catalog = await startCatalog();
  const replicas = await Promise.all(orderPorts.map((_, index) => startReplica(index + 1)));
  const front = await startFront();
  return {
    catalog,
    replicas,
    front,
    startCatalog,
    startReplica,
    startFront,
    stockOf: async (name) => (await front.ask(`GET /products/${name}`)).data.quantity,
    held: async () => (await front.ask('GET /cache', keyed)).data.held,
  };
}

function onDisk() {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-toystore-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return { DATA_DIR: folder };
}

/** Reads these toys until the cache, which first has to subscribe to the catalog, holds the expected ones. */
async function expectHeldAfter({ stockOf, held }, names, expected) {
  async function readAll() {
    for (const name of names) await stockOf(name);
    return held();
  }
  await expect.poll(readAll).toEqual(expected);
}

const expectLeader = (replica, id) =>
  expect.poll(() => replica.ask('GET /leader')).toMatchObject({ leader_id: id });

it('the system has a front end, a catalog and three order replicas', () => {
  expect(toystore.services).toMatchObject({
    toystore: { port: 8100 },
    'toystore-catalog': { port: 8101 },
    'toystore-order': { port: 8111, instances: 3 },
  });
});

it('the cache holds ten toys, and evicts the least recently used one', async () => {
  const store = await startStore(1);
  const others = ['Clue', 'Lego', 'Chess', 'Barbie', 'Bubbles', 'Frisbee', 'Twister', 'Elephant'];

  const names = ['Tux', 'Uno', ...others, 'Tux', 'Kite'];

  await expectHeldAfter(store, names, ['Kite', 'Tux', ...others.toReversed()]);
});

it('a purchase and a restocking invalidate the cached toy and the cached list', async () => {
  const store = await startStore(1, { RESTOCK_MS: '100' });
  const { front, catalog, stockOf, held } = store;
  const listed = async () => (await front.ask('GET /products')).data.find(({ name }) => name === 'Uno');
  await expectHeldAfter(store, ['Uno'], ['Uno']);
  expect(await listed()).toMatchObject({ quantity: 100 });
  // This front end receives no invalidations, so it must not use its cache.
  const unsubscribed = await store.startFront({ CLUSTER_KEY: 'a-key-that-the-catalog-refuses' });
  await unsubscribed.ask('GET /products/Uno');

  expect(await front.ask('POST /orders/Uno/5')).toMatchObject({ data: { order_number: 0 } });
  expect([await stockOf('Uno'), (await listed()).quantity]).toEqual([95, 95]);
  expect(await unsubscribed.ask('GET /products/Uno')).toMatchObject({ data: { quantity: 95 } });

  expect(await front.ask('POST /orders/Uno/95')).toMatchObject({ data: { order_number: 1 } });
  await expect.poll(() => stockOf('Uno')).toBe(100);
  expect((await catalog.ask('GET /catalog.csv')).text).toContain('Uno,9.99,100');

  await front.ask('POST /invalidation/Uno', keyed);
  expect(await held()).toEqual([]);
});

it('only a successful purchase takes stock and becomes an order, once for each key', async () => {
  const { front, replicas, stockOf } = await startStore(1);
  const buy = (name, quantity, key) =>
    front.ask('POST /orders', { 'idempotency-key': key }, { name, quantity });

  expect(await buy('Fox', 101, 'too many')).toMatchObject({ status: 400 });
  expect(await buy('Nothing', 1, 'unknown')).toMatchObject({ status: 404 });
  expect(await buy('Fox', 2, 'repeated')).toMatchObject({ data: { order_number: 0 } });
  expect(await buy('Fox', 2, 'repeated')).toMatchObject({ data: { order_number: 0 } });

  expect(await stockOf('Fox')).toBe(98);
  expect(await front.ask('GET /orders/0')).toMatchObject({
    data: { name: 'Fox', quantity: 2, price: 12.99 },
  });
  expect(await front.ask('GET /orders/1')).toMatchObject({ status: 404 });
  expect((await replicas[0].ask('GET /orders.csv')).text).toContain('Fox,2');
});

it('the stock of an order that is given up returns, and a late request takes none', async () => {
  const { catalog, stockOf } = await startStore(1);
  const discovery = fixedDiscovery({ 'toystore-catalog': [instanceAt('catalog', catalog.address)] });
  const calls = createCalls({ host, discovery });
  onTestFinished(() => calls.close());
  const client = catalogClient({ calls, host, env: { clusterKey: keyed['x-holdfast-key'] } });
  const take = (request) => new Promise((done) => client.take({ request, name: 'Fox', quantity: 2 }, done));
  const release = (request) => new Promise((done) => client.release(request, done));
  expect(await take(1)).toMatchObject({ kind: 'taken' });

  await release(1);
  await release(2);

  expect(await take(2)).toEqual({ kind: 'released' });
  expect(await stockOf('Fox')).toBe(100);
});

it('the highest live id leads, and a restarted replica fetches the orders that it missed', async () => {
  const { front, replicas, startReplica } = await startStore(3, onDisk());
  const [first, , third] = replicas;
  await expectLeader(first, 3);
  expect(await front.ask('POST /orders/Lego/1')).toMatchObject({ data: { order_number: 0 } });
  expect(await first.ask('POST /orders/Lego/1', keyed)).toMatchObject({ status: 421 });

  await third.stop();
  expect(await front.ask('POST /orders/Clue/7')).toMatchObject({ data: { order_number: 1 } });
  await expectLeader(first, 2);

  const restarted = await startReplica(3);
  await expect.poll(() => restarted.ask('GET /synchronize', keyed)).toMatchObject({ order_number: 1 });
  expect((await restarted.ask('GET /orders.csv')).text).toMatch(/Lego,1.*Clue,7/s);
});

it('stock and orders are kept across a restart of their services, and cached toys are not', async () => {
  const store = await startStore(1, onDisk());
  const { front, catalog, replicas, startCatalog, startReplica } = store;
  const hitCount = async () => (await front.ask('GET /cache', keyed)).data.hits;
  await front.ask('POST /orders/Clue/7');
  await expectHeldAfter(store, ['Fox'], ['Fox']);
  const hitsBefore = await hitCount();

  await Promise.all([catalog.stop(), replicas[0].stop()]);
  skippedMs += cacheLeaseMs;
  const lookup = front.ask('GET /products/Fox');
  const [newCatalog] = await Promise.all([startCatalog(), startReplica(1), lookup]);

  expect(await hitCount()).toBe(hitsBefore);
  expect(await newCatalog.ask('GET /products/Clue')).toMatchObject({ data: { quantity: 93 } });
  expect(await front.ask('GET /orders/0')).toMatchObject({ data: { name: 'Clue', quantity: 7 } });
});

it.each([
  ['every internal route needs the cluster key', false],
  ['a lab opens the specified routes, and no others', true],
])('%s', async (_, isLab) => {
  const { front, catalog, replicas } = await startStore(1, isLab ? { HOLDFAST_LAB: 'on' } : {});
  const [order] = replicas;
  const specified = [
    [front, 'POST /invalidation/Tux'],
    [catalog, 'POST /orders'],
    [order, 'POST /orders'],
    [order, 'POST /orders/Nothing/1'],
    [order, 'GET /orders/0'],
    [order, 'GET /orders?order_number=0'],
    [order, 'GET /synchronize'],
    [order, 'POST /leaderselection'],
    [order, 'POST /inform_replica'],
    [order, 'POST /replicate_order'],
  ];
  const others = [
    [front, 'GET /cache'],
    [catalog, 'GET /ledger'],
    [catalog, 'DELETE /orders/1'],
  ];

  const open = [];
  for (const [service, request] of [...specified, ...others]) {
    if ((await service.ask(request)).status !== 401) open.push(request);
  }

  expect(open).toEqual(isLab ? specified.map(([, request]) => request) : []);
});

it('in a lab an unknown order is 400, and an order has the specified fields', async () => {
  const { front } = await startStore(1, { HOLDFAST_LAB: 'on' });

  await front.ask('POST /orders/Fox/2');

  expect(await front.ask('GET /orders/0')).toMatchObject({ data: { 'Toy name': 'Fox', Quantity: 2 } });
  expect(await front.ask('GET /orders/1')).toMatchObject({ status: 400 });
});
