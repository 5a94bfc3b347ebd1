import { must } from 'holdfast/std';
import { afterEach, expect, it } from 'vitest';
import { auditOrders } from './testing/audit.ts';
import { RecordingTestCustomers } from './testing/customers.ts';
import { NetworkNamespaceToystore } from './testing/wired-toystore.ts';

let wired: NetworkNamespaceToystore | undefined;

afterEach(() => wired?.stop());

it('no order fails when each replica is partitioned for 2 s, starting with the leader', async ({
  annotate,
}) => {
  wired = await NetworkNamespaceToystore.start({ toys: { Tux: 1_000_000, Uno: 1_000_000 } });
  const { store } = wired;
  const customers = new RecordingTestCustomers(store, ['Tux', 'Uno']);
  const leader = must(await store.leader(), 'a leader');
  const others = store.replicas.filter((each) => each !== leader);
  for (const replica of [leader, ...others]) await wired.cutOff(replica, 2_000);
  const { bought, failed, unsure, longestMs } = await customers.leave();
  expect(await auditOrders(store, customers)).toEqual([]);
  expect([failed, unsure]).toEqual([[], 0]);
  expect(bought.length).toBeGreaterThan(10);
  await annotate(`${bought.length} orders, the longest took ${Math.round(longestMs)} ms`);
});
