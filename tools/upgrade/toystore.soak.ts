// Upgrades a toy store of 0.8.0 one process at a time under load, and takes it back. Needs git history.

import { until } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { auditOrders } from '../../systems/toystore/testing/audit.ts';
import { RecordingTestCustomers } from '../../systems/toystore/testing/customers.ts';
import { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { installRelease } from './testing/installation.ts';

const releasedCommit = '30100ca4';
const stepMs = 60_000;

async function restart(part) {
  await part.stop();
  await part.start();
  await expect.poll(async () => (await part.ask('GET', '/ready')).status, { timeout: stepMs }).toBe(200);
}

it('keeps every order while the toy store goes from 0.8.0 to this release and back', {
  timeout: 600_000,
}, async () => {
  const { root, upgrade, goBack } = installRelease(releasedCommit, 'systems/toystore');
  const env = { HOLDFAST_AWAIT_PEERS: 'on', HOLDFAST_BUILD: 'off' };
  const store = await ToystoreUnderTest.start({ root, env, toys: { Tux: 10_000_000, Uno: 10_000_000 } });
  onTestFinished(() => store.stop());

  // Only this release refuses a reused key, which shows what is running.
  const key = { 'idempotency-key': 'first' };
  const first = { number: 0, name: 'Tux', quantity: 1 };
  const reuseKey = async () => (await store.order('Uno', 1, key)).status;
  await store.order(first.name, first.quantity, key);
  expect(await reuseKey()).toBe(200);

  // There is one front end, so it is replaced before the customers come.
  upgrade();
  await restart(store.frontEnd);
  const customers = new RecordingTestCustomers(store, ['Tux', 'Uno']);
  onTestFinished(() => customers.leave());
  customers.bought.push(first);

  const sellMore = () => {
    const goal = customers.bought.length + 200;
    return until(() => customers.bought.length >= goal, 'more orders are confirmed', stepMs);
  };
  const rollOut = async () => {
    for (const part of [...store.replicas, store.catalog]) {
      await sellMore();
      await restart(part);
    }
    await sellMore();
  };

  await rollOut();
  expect(await reuseKey()).toBe(409);
  expect(store.replicas.flatMap(({ lines }) => lines).join('\n')).not.toContain('disagree');

  goBack();
  await rollOut();
  expect(await reuseKey()).toBe(200);

  const { bought, failed, longestMs } = await customers.leave();
  expect(await auditOrders(store, customers)).toEqual([]);
  process.stdout.write(
    `${bought.length} orders, ${failed.length} refused, the longest took ${Math.round(longestMs)} ms\n`,
  );
});
