import { setTimeout } from 'node:timers/promises';
import { Prng } from 'holdfast/std';
import { afterEach, beforeEach, expect, inject, it } from 'vitest';
import { auditOrders } from './testing/audit.ts';
import { RecordingTestCustomers } from './testing/customers.ts';
import { ToystoreUnderTest } from './testing/toystore.ts';
import { createProcessPauseFault, injectFaultsPeriodically, killAndRestart } from './testing/trouble.ts';

const catalogKills = inject('isFull') ? 100 : 20;

const toys = ['Tux', 'Uno', 'Lego'];
let store: ToystoreUnderTest;

beforeEach(async () => {
  store = await ToystoreUnderTest.start({
    toys: Object.fromEntries(toys.map((name) => [name, 10_000_000])),
  });
});

afterEach(() => store.stop());

it.each([
  ['killed with -9 every 5 s', 60_000, 5_000, killAndRestart],
  ['stopped for 10 s each', 60_000, 15_000, createProcessPauseFault(10_000)],
] as const)(
  'no order fails when replicas, mostly the leader, are %s for a minute',
  { timeout: 300_000 },
  async (_what, forMs, everyMs, befall) => {
    const customers = new RecordingTestCustomers(store, toys);
    await injectFaultsPeriodically(store, { prng: new Prng(everyMs), forMs, everyMs, befall });
    const { bought, failed, unsure, longestMs } = await customers.leave();
    expect(await auditOrders(store, customers)).toEqual([]);
    expect([failed, unsure]).toEqual([[], 0]);
    process.stdout.write(`${bought.length} orders, the longest took ${Math.round(longestMs)} ms\n`);
  },
);

it(`loses and duplicates no stock when the catalog is killed ${catalogKills} times`, {
  timeout: 1_200_000,
}, async () => {
  const prng = new Prng(100);
  const customers = new RecordingTestCustomers(store, toys);
  for (let time = 0; time < catalogKills; time++) {
    await setTimeout(prng.below(3_000));
    await store.catalog.kill();
    await store.catalog.start();
  }
  const { bought, failed, longestMs } = await customers.leave();
  expect(await auditOrders(store, customers)).toEqual([]);
  expect(bought.length).toBeGreaterThan(100);
  const longest = `the longest took ${Math.round(longestMs)} ms`;
  process.stdout.write(`${bought.length} orders, ${failed.length} given up, ${longest}\n`);
});
