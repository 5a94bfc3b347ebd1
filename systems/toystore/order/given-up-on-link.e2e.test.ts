// "An order that was reported as failed never appears", with a front end that calls the leader over a link.

import { createCalls, fixedDiscovery, instanceAt } from 'holdfast/calls';
import { nodeHost } from 'holdfast/host/node';
import { until } from 'holdfast/service/testing';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { limits } from '../testing/limits.ts';
import { ToystoreUnderTest } from '../testing/toystore.ts';

let store: ToystoreUnderTest;

beforeAll(async () => {
  store = await ToystoreUnderTest.start({ toys: { Tux: 100_000, Doubtful: 100 } });
});

afterAll(() => store?.stop());

// The first response offers the link, the next calls dial it, and later ones use it.
beforeEach(async () => {
  await until(async () => (await store.leader()) === store.replica(3), 'the preferred replica leads');
  for (let order = 0; order < 30; order++) expect((await store.order('Tux')).status).toBe(200);
});

const doubtfulAccount = async () =>
  (await store.catalog.accounts()).find(({ name }) => name === 'Doubtful');
const doubtfulOrders = async () => (await store.exports())[0].split('Doubtful').length - 1;

/** Pauses the catalog, lets `buy` begin a purchase, and resolves when the leader has logged its intent. */
async function beginWithPausedCatalog(buy) {
  const committed = async () => (await store.replica(3).ask('GET', '/_holdfast/replica')).body.applied;
  const before = await committed();
  store.catalog.pause();
  const outcome = buy().catch((error) => error);
  await until(async () => (await committed()) > before, 'the intent is committed');
  return { outcome };
}

/** Resumes the catalog, which then takes the stock, and checks that the purchase is undone. */
async function expectUndone(before) {
  store.catalog.resume();
  const isBack = async () => (await doubtfulAccount()).released === before.released + 1;
  await until(isBack, 'the stock is back', limits.givenUpMs);
  expect(await doubtfulOrders()).toBe(0);
}

it('places no order for a caller that gives up', async () => {
  const discovery = fixedDiscovery({ leader: [instanceAt('leader', store.replica(3).url)] });
  const calls = createCalls({ host: nodeHost({ faultsAllowed: false }), discovery, links: {} });
  onTestFinished(() => calls.close());
  const purchase = { method: 'POST', path: '/orders', route: '/orders', timeoutMs: 60_000 };
  const buy = (name, signal) =>
    calls.request('leader', { ...purchase, json: { name, quantity: 1 }, signal });
  // Only a response over HTTP has a date.
  await expect.poll(async () => (await buy('Tux')).headers.date).toBeUndefined();
  const before = await doubtfulAccount();

  const controller = new AbortController();
  const { outcome } = await beginWithPausedCatalog(() => buy('Doubtful', controller.signal));
  controller.abort();

  expect(await outcome).toMatchObject({ code: 'cancelled' });
  // A link keeps its order, so the leader has read the cancellation once it has refused a later request.
  const later = await calls.request('leader', { ...purchase, json: {} });
  expect([later.status, later.headers.date]).toEqual([400, undefined]);
  await expectUndone(before);
});

it('places no order for a front end that dies', async () => {
  const before = await doubtfulAccount();
  await beginWithPausedCatalog(() => store.order('Doubtful'));

  await store.frontEnd.kill();
  await store.frontEnd.start();

  await expectUndone(before);
});

it('places no order that a paused leader reads after another has reported it as failed', async () => {
  const paused = store.replica(3);
  store.catalog.pause();
  paused.pause();

  const { status } = await store.order('Doubtful');
  paused.resume();
  store.catalog.resume();

  expect(status).toBe(503);
  await until(async () => (await store.leader()) === paused, 'the paused replica leads again');
  expect((await store.order('Tux')).status).toBe(200);
  const isBack = async () => (await doubtfulAccount()).left === 100;
  await until(isBack, 'the stock is back', limits.givenUpMs);
  expect(await doubtfulOrders()).toBe(0);
});

it('does not report a failure for the order that was placed while the front end was paused', async () => {
  const headers = { 'idempotency-key': 'paused' };
  const { outcome } = await beginWithPausedCatalog(() => store.order('Doubtful', 1, headers));

  store.frontEnd.pause();
  store.catalog.resume();
  await expect.poll(doubtfulOrders).toBe(1);
  store.frontEnd.resume();

  // On a slow machine the front end's deadline may have passed, which makes the outcome unknown.
  expect([200, 504]).toContain((await outcome).status);
  expect((await store.order('Doubtful', 1, headers)).status).toBe(200);
  expect(await doubtfulOrders()).toBe(1);
});
