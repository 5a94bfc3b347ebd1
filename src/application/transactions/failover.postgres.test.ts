import { expect, it } from 'vitest';
import { PostgresCluster } from '../../storage/database/testing/postgres/index.ts';
import { defineSaga, defineTwoPhaseCommit } from './index.ts';
import { openTransactionFixture } from './testing/stage.ts';

it('transactions in flight stay atomic in a PostgreSQL failover', async () => {
  const cluster = await PostgresCluster.start({ replicas: 2 });
  const start = await openTransactionFixture(async () => cluster, ['shop', 'a', 'b']);
  const participant = (name) => {
    const write = ({ tx, transactionId }) => tx.insertInto(name).values({ id: transactionId }).execute();
    const undo = ({ tx, transactionId }) => tx.deleteFrom(name).where('id', '=', transactionId).execute();
    const actions = {
      both: { keys: (n) => [`key:${n}`], commit: write },
      [name]: { run: write, compensate: undo },
    };
    return start(name, { migrations: [`CREATE TABLE ${name} (id TEXT)`], actions });
  };
  await participant('a');
  await participant('b');
  const both = defineTwoPhaseCommit('both', { participants: ['a', 'b'] });
  const saga = defineSaga('saga').remote('a', { service: 'a' }).remote('b', { service: 'b' });
  const shop = await start('shop', { transactions: { both, saga } });

  const acknowledged = [];
  let isStopped = false;
  const clients = [shop.both, shop.both, shop.both, shop.saga, shop.saga].map(async (client, n) => {
    while (!isStopped) {
      try {
        const id = await client.start(n);
        await client.wait(id, { timeoutMs: 1_000 });
        acknowledged.push(id);
      } catch (error) {
        expect(['unavailable', 'deadline_exceeded']).toContain(error.code);
      }
    }
  });
  const eventually = (read) => expect.poll(read);
  await eventually(() => acknowledged.length).toBeGreaterThan(20);
  await cluster.primary.kill();
  await cluster.promote();
  const countBefore = acknowledged.length;
  await eventually(() => acknowledged.length).toBeGreaterThan(countBefore + 20);
  isStopped = true;
  await Promise.all(clients);

  const ids = async (from) =>
    (await cluster.primary.ask(`SELECT id FROM ${from} ORDER BY id`)).map(({ id }) => id);
  await eventually(() => ids('holdfast_shop_log WHERE finished IS NULL')).toEqual([]);
  await eventually(() => ids('holdfast_a_locks UNION SELECT id FROM holdfast_b_locks')).toEqual([]);
  const committed = await ids("holdfast_shop_log WHERE state = 'committed'");
  expect(await ids('a')).toEqual(committed);
  expect(await ids('b')).toEqual(committed);
  expect(committed).toEqual(expect.arrayContaining(acknowledged));
});
