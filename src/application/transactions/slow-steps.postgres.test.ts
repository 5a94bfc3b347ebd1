import { expect, it, onTestFinished, vi } from 'vitest';
import { sql } from '../../storage/database/index.ts';
import { newPostgres, PostgresCluster } from '../../storage/database/testing/postgres/index.ts';
import { SagaReader } from './coordinator/reader.ts';
import { defineSaga } from './index.ts';
import {
  participantStepRequest,
  pollExpectation,
  readTextRows,
  sagaStepThatInsertsText,
  textTableMigration,
} from './testing/acceptance.ts';
import { openTransactionFixture } from './testing/stage.ts';
import { transactionEndpointPaths } from './wire.ts';

/** A local step that keeps its transaction busy until it is released. */
async function slowShop() {
  const start = await openTransactionFixture(newPostgres, ['shop']);
  const step = { runs: 0, isReleased: false };
  const saga = defineSaga('slow')
    .local('pay', {
      run: sagaStepThatInsertsText('t', 'pay'),
      compensate: sagaStepThatInsertsText('t', 'refund'),
    })
    .local('finish', {
      async run({ tx }) {
        await sagaStepThatInsertsText('t', 'finish')({ tx });
        step.runs += 1;
        while (!step.isReleased) await sql`SELECT pg_sleep(0.02)`.execute(tx);
      },
    });
  const parts = { migrations: textTableMigration('t'), transactions: { saga } };
  const shop = await start('shop', parts);
  const id = await shop.saga.start();
  await pollExpectation(() => step.runs).toBe(1);
  return { shop, id, step, startFurther: (more) => start('shop', { ...parts, ...more, isFurther: true }) };
}

it('leaves a local step that outlasts the lease to its owner', async () => {
  const { shop, id, step, startFurther } = await slowShop();
  const further = await startFurther({ aheadMs: 60_000 });
  await expect(further.saga.wait(id, { timeoutMs: 700 })).rejects.toMatchObject({ httpStatus: 504 });
  expect((await shop.saga.status(id)).steps[1].attempts).toBe(1);
  step.isReleased = true;
  await shop.saga.wait(id);
  expect(await readTextRows(shop, 't')).toEqual(['pay', 'finish']);
});

it('rolls back a local step whose saga is cancelled while it runs', async () => {
  const { shop, id, step } = await slowShop();
  expect(await shop.saga.cancel(id)).toBe(true);
  step.isReleased = true;
  await expect(shop.saga.wait(id)).rejects.toThrow('cancelled');
  expect(await readTextRows(shop, 't')).toEqual(['pay', 'refund']);
});

it('tells a caller about a step that ended while the caller was reading the log', async () => {
  const start = await openTransactionFixture(newPostgres, ['shop']);
  const [first, second, secondBegun] = Array.from({ length: 3 }, () => Promise.withResolvers());
  const saga = defineSaga('pair')
    .local('first', { run: () => first.promise })
    .local('second', {
      run() {
        secondBegun.resolve();
        return second.promise;
      },
    });
  const shop = await start('shop', { transactions: { saga } });
  const id = await shop.saga.start();

  const { get } = SagaReader.prototype;
  const read = vi.spyOn(SagaReader.prototype, 'get');
  onTestFinished(() => read.mockRestore());
  read.mockImplementationOnce(async function (...args) {
    const outdated = await get.apply(this, args);
    first.resolve('done');
    await secondBegun.promise;
    return outdated;
  });

  const waited = shop.saga.wait(id, { until: 'first', timeoutMs: 900 });
  expect(await waited.finally(second.resolve)).toMatchObject({ first: 'done' });
});

it('blocks a guarded read while a commit is visible on a replica but not yet on the primary', async () => {
  const cluster = await PostgresCluster.start({ replicas: 1 });
  const start = await openTransactionFixture(async () => cluster, ['a']);
  const a = await start('a', {
    migrations: textTableMigration('t'),
    actions: { x: { keys: () => ['k'], commit: sagaStepThatInsertsText('t', 'x') } },
  });
  await a.send(transactionEndpointPaths.participant, participantStepRequest('prepare'));
  const requireReplica = async (names) => {
    await cluster.primary.ask(`ALTER SYSTEM SET synchronous_standby_names = '${names}'`);
    await cluster.primary.ask('SELECT pg_reload_conf()');
  };
  await requireReplica('absent');
  await cluster.primary.until("(SELECT sync_state FROM pg_stat_replication) = 'async'");
  const committing = a.send(transactionEndpointPaths.participant, participantStepRequest('commit'));
  await cluster.replicas[0].until('(SELECT count(*) FROM t) = 1');
  const read = a.guard.wait(['k']).then(() => readTextRows(a, 't'));
  await cluster.primary.ask('SELECT pg_sleep(0.3)');
  await requireReplica('');
  expect(await read).toEqual(['x']);
  await committing;
});
