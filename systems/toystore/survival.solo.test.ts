import { Prng } from 'holdfast/std';
import { afterEach, expect, it } from 'vitest';
import { auditOrders } from './testing/audit.ts';
import { RecordingTestCustomers } from './testing/customers.ts';
import { ToystoreUnderTest } from './testing/toystore.ts';
import { injectFaultsPeriodically, killAndRestart } from './testing/trouble.ts';

let store: ToystoreUnderTest | undefined;

afterEach(() => store?.stop());

it('no order fails when a replica, mostly the leader, is killed with -9 every 5 s', async ({
  annotate,
}) => {
  const made = await ToystoreUnderTest.start({ toys: { Tux: 1_000_000, Uno: 1_000_000 } });
  store = made;
  const customers = new RecordingTestCustomers(made, ['Tux', 'Uno']);
  await injectFaultsPeriodically(made, {
    prng: new Prng(1),
    forMs: 15_000,
    everyMs: 5_000,
    befall: killAndRestart,
  });
  const { bought, failed, unsure, longestMs } = await customers.leave();
  expect(await auditOrders(made, customers)).toEqual([]);
  expect([failed, unsure]).toEqual([[], 0]);
  expect(bought.length).toBeGreaterThan(10);
  await annotate(`${bought.length} orders, the longest took ${Math.round(longestMs)} ms`);
});
