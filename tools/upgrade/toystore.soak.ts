// Upgrades a toy store of 0.10.0 one process at a time under load. Needs git history.

import { until } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { auditOrders } from '../../systems/toystore/testing/audit.ts';
import { RecordingTestCustomers } from '../../systems/toystore/testing/customers.ts';
import { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { installRelease } from './testing/installation.ts';

const releasedCommit = 'e7d612d7';
const stepMs = 60_000;

async function restart(part) {
  await part.stop();
  await part.start();
  await expect.poll(async () => (await part.ask('GET', '/ready')).status, { timeout: stepMs }).toBe(200);
}

it.each([
  ['the front end', ({ frontEnd, replicas, catalog }) => [frontEnd, ...replicas, catalog]],
  ['the catalog', ({ frontEnd, replicas, catalog }) => [catalog, ...replicas.toReversed(), frontEnd]],
  ['the replicas', ({ frontEnd, replicas, catalog }) => [...replicas, frontEnd, catalog]],
])('keeps every order from 0.10.0 to this release, %s first', { timeout: 600_000 }, async (_, orderOf) => {
  const { root, upgrade, goBack } = installRelease(releasedCommit, 'systems/toystore');
  const env = { HOLDFAST_BUILD: 'off' };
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

  upgrade();
  await rollOut();

  const { bought, failed, longestMs } = await customers.leave();
  expect(await auditOrders(store, customers)).toEqual([]);
  expect(store.replicas.flatMap(({ lines }) => lines).join('\n')).not.toContain('disagree');

  // Going back needs a backup, because the former catalog refuses the journal.
  await store.catalog.stop();
  goBack();
  await expect(store.catalog.start()).rejects.toThrow('cannot be read by this version');

  process.stdout.write(
    `${bought.length} orders, ${failed.length} refused, the longest took ${Math.round(longestMs)} ms\n`,
  );
});
