// Upgrades a toy store of an earlier release one process at a time under load. Needs git history.

import { until } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { rollableReleases } from '../../systems/barbershop/testing/release.ts';
import { auditOrders } from '../../systems/toystore/testing/audit.ts';
import { RecordingTestCustomers } from '../../systems/toystore/testing/customers.ts';
import { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { installRelease } from './testing/installation.ts';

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
  ['0.12.0', 'the front end'],
  ['0.12.0', 'the catalog'],
  ['0.12.0', 'the replicas'],
  ['0.11.0', 'the catalog'],
  ['0.11.0', 'the replicas'],
])('keeps every order from %s to this release, %s first', { timeout: 600_000 }, async (release, first) => {
  const { root, upgrade, goBack } = installRelease(rollableReleases[release], 'systems/toystore');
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

  goBack();
  await store.replica(1).stop();
  // Going back to 0.11.0 needs a backup, because it refuses the journal.
  if (release === '0.11.0')
    await expect(store.replica(1).start()).rejects.toThrow('cannot be read by this version');
  else await store.replica(1).start();

  process.stdout.write(
    `${bought.length} orders, ${failed.length} refused, the longest took ${Math.round(longestMs)} ms\n`,
  );
});
