// Upgrades a toy store of 0.9.0 one process at a time under load, and takes it back. Needs git history.

import { until } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { auditOrders } from '../../systems/toystore/testing/audit.ts';
import { RecordingTestCustomers } from '../../systems/toystore/testing/customers.ts';
import { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { installRelease } from './testing/installation.ts';

const releasedCommit = 'a052cae3';
const stepMs = 60_000;

async function restart(part) {
  await part.stop();
  await part.start();
  await expect.poll(async () => (await part.ask('GET', '/ready')).status, { timeout: stepMs }).toBe(200);
}

/** Only this release offers a link in its responses, which shows what is running. */
async function offersLink(part, path) {
  const { headers } = await fetch(part.url + path);
  return headers.has('x-holdfast-link');
}

it.each([
  ['the front end', ({ frontEnd, replicas, catalog }) => [frontEnd, ...replicas, catalog]],
  ['the catalog', ({ frontEnd, replicas, catalog }) => [catalog, ...replicas.toReversed(), frontEnd]],
  ['the replicas', ({ frontEnd, replicas, catalog }) => [...replicas, frontEnd, catalog]],
])(
  'keeps every order from 0.9.0 to this release and back, %s first',
  { timeout: 600_000 },
  async (_, orderOf) => {
    const { root, upgrade, goBack } = installRelease(releasedCommit, 'systems/toystore');
    const env = { HOLDFAST_AWAIT_PEERS: 'on', HOLDFAST_BUILD: 'off' };
    const store = await ToystoreUnderTest.start({ root, env, toys: { Tux: 10_000_000, Uno: 10_000_000 } });
    onTestFinished(() => store.stop());

    const customers = new RecordingTestCustomers(store, ['Tux', 'Uno']);
    onTestFinished(() => customers.leave());

    const sellMore = () => {
      const goal = customers.bought.length + 200;
      return until(() => customers.bought.length >= goal, 'more orders are confirmed', stepMs);
    };
    const rollOut = async () => {
      for (const part of orderOf(store)) {
        await sellMore();
        // There is one front end, so the customers wait while it is replaced.
        await (part === store.frontEnd ? customers.holdDuring(() => restart(part)) : restart(part));
      }
      await sellMore();
    };
    const offers = () =>
      Promise.all([offersLink(store.catalog, '/products'), offersLink(store.replica(3), '/orders/0')]);

    upgrade();
    await rollOut();
    expect(await offers()).toEqual([true, true]);

    goBack();
    await rollOut();
    expect(await offers()).toEqual([false, false]);

    const { bought, failed, longestMs } = await customers.leave();
    expect(await auditOrders(store, customers)).toEqual([]);
    expect(store.replicas.flatMap(({ lines }) => lines).join('\n')).not.toContain('disagree');
    process.stdout.write(
      `${bought.length} orders, ${failed.length} refused, the longest took ${Math.round(longestMs)} ms\n`,
    );
  },
);
