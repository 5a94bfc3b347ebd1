// Upgrades a toy store of an earlier release one process at a time under load. Needs git history.

import { until } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { auditOrders } from '../../systems/toystore/testing/audit.ts';
import { RecordingTestCustomers } from '../../systems/toystore/testing/customers.ts';
import { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { installRelease } from './testing/installation.ts';

const commits = { '0.10.0': 'e7d612d7', '0.11.0': '9c18a545' };
const stepMs = 60_000;

async function restart(part) {
  await part.stop();
  await part.start();
  await expect.poll(async () => (await part.ask('GET', '/ready')).status, { timeout: stepMs }).toBe(200);
}

const rolloutOrders = {
  'the front end': ({ frontEnd, replicas, catalog }) => [frontEnd, ...replicas, catalog],
  'the catalog': ({ frontEnd, replicas, catalog }) => [catalog, ...replicas.toReversed(), frontEnd],
  'the replicas': ({ frontEnd, replicas, catalog }) => [...replicas, frontEnd, catalog],
};

it.each([
  ['0.10.0', 'the front end'],
  ['0.10.0', 'the catalog'],
  ['0.10.0', 'the replicas'],
  ['0.11.0', 'the catalog'],
  ['0.11.0', 'the replicas'],
])('keeps every order from %s to this release, %s first', { timeout: 600_000 }, async (release, first) => {
  const { root, upgrade, goBack } = installRelease(commits[release], 'systems/toystore');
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
    for (const part of rolloutOrders[first](store)) {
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

  // Going back needs a backup, because the former release refuses the journals.
  goBack();
  for (const part of release === '0.10.0' ? [store.replica(1), store.catalog] : [store.replica(1)]) {
    await part.stop();
    await expect(part.start()).rejects.toThrow('cannot be read by this version');
  }

  process.stdout.write(
    `${bought.length} orders, ${failed.length} refused, the longest took ${Math.round(longestMs)} ms\n`,
  );
});
