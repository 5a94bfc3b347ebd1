import { until } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { holdfastBin, nodeOutput } from '../../src/application/service/testing/index.ts';
import { auditOrders } from './testing/audit.ts';
import { RecordingTestCustomers } from './testing/customers.ts';
import { ToystoreUnderTest } from './testing/toystore.ts';

const stepMs = 60_000;

const members = (replica, ...args) => nodeOutput([holdfastBin, 'members', replica.address, ...args]);

const readiness = (replica) =>
  expect.poll(async () => (await replica.ask('GET', '/ready')).body, { timeout: stepMs });

it('keeps every order while three replicas become five, lose two, and become three', {
  timeout: 600_000,
}, async () => {
  const store = await ToystoreUnderTest.start({ toys: { Tux: 10_000_000, Uno: 10_000_000 }, spares: 2 });
  onTestFinished(() => store.stop());
  const [first, second, third, fourth, fifth] = [...store.replicas, ...store.spares];

  const customers = new RecordingTestCustomers(store, ['Tux', 'Uno']);
  onTestFinished(() => customers.leave());
  const sellMore = () => {
    const goal = customers.bought.length + 100;
    return until(() => customers.bought.length >= goal, 'more orders are confirmed', stepMs);
  };
  await sellMore();

  for (const id of [4, 5]) {
    const newcomer = await store.replica(id).start();
    await readiness(newcomer).toEqual({
      status: 'starting',
      problem: expect.stringContaining(`add ${id}`),
    });
    expect(await members(newcomer, 'add', String(id))).toContain('is a voter');
    await readiness(newcomer).toEqual({ status: 'ready' });
  }
  await until(async () => (await store.leader()) === fifth, 'replica 5 leads', stepMs);
  // The configuration of replica 1 does not name this leader.
  expect((await first.ask('GET', '/synchronize')).status).toBe(200);

  // Two of the first three die, so every order now needs both newcomers.
  await Promise.all([second.kill(), third.kill()]);
  await sellMore();
  await expect(members(first, 'remove', '4')).rejects.toThrow('no majority would be running');
  await Promise.all([second.start(), third.start()]);

  await fifth.kill();
  await sellMore();
  for (const id of ['5', '4']) expect(await members(first, 'remove', id)).toContain('is not a member');
  await readiness(fourth).toMatchObject({ status: 'starting' });
  await fourth.kill();
  await sellMore();
  expect((await members(first)).match(/ voter /g)).toHaveLength(3);

  const { bought, failed, longestMs } = await customers.leave();
  expect(await auditOrders(store, customers)).toEqual([]);
  expect(failed).toEqual([]);
  process.stdout.write(`${bought.length} orders, the longest took ${Math.round(longestMs)} ms\n`);
});
