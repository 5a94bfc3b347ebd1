// On PostgreSQL a local step sends the update of its saga's record together with the commit, without waiting
// for the update's result.
import { expect, it } from 'vitest';
import { sql } from '../../storage/database/index.ts';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { defineSaga } from './index.ts';
import {
  pollExpectation,
  readTextRows,
  sagaStepThatInsertsText,
  textTableMigration,
} from './testing/acceptance.ts';
import { openTransactionFixture } from './testing/stage.ts';

const defaultPoolSize = 10;

/** Runs `meanwhile` while the step `finish` has read its record, and waits for a connection. */
async function whileWaitingForConnection(meanwhile) {
  const start = await openTransactionFixture(newPostgres, ['shop']);
  const paid = Promise.withResolvers();
  const saga = defineSaga('order')
    .step('pay', { run: () => paid.promise, compensate: () => {} })
    .local('finish', {
      run: sagaStepThatInsertsText('t', 'finish'),
      compensate: sagaStepThatInsertsText('t', 'undo'),
    })
    .waitFor('reply', { timeoutMs: 60_000 });
  const parts = { migrations: textTableMigration('t'), transactions: { saga } };
  const shop = await start('shop', parts);
  const further = await start('shop', { ...parts, isFurther: true });
  const id = await shop.saga.start();

  const begin = () => shop.database.startTransaction().execute();
  const holders = await Promise.all(Array.from({ length: defaultPoolSize }, begin));
  paid.resolve();
  await further.saga.wait(id, { until: 'pay' });
  await meanwhile(further, id);
  for (const holder of holders) await holder.rollback().execute();
  return { shop, id };
}

it('keeps a signal that has arrived before the transaction of a local step began', async () => {
  const { shop, id } = await whileWaitingForConnection(({ saga }, id) => saga.signal(id, 'reply', 'yes'));

  expect(await shop.saga.wait(id)).toMatchObject({ reply: 'yes' });
  expect(await readTextRows(shop, 't')).toEqual(['finish']);
  expect((await shop.saga.status(id)).steps[1].attempts).toBe(1);
  expect(shop.warnings).toEqual([]);
});

it('does not commit a local step whose saga was cancelled before its transaction began', async () => {
  const { shop, id } = await whileWaitingForConnection(({ saga }, id) => saga.cancel(id));

  await expect(shop.saga.wait(id)).rejects.toThrow('cancelled');
  expect(await readTextRows(shop, 't')).toEqual([]);
});

it('does not commit a local step whose saga the database has lost', async () => {
  const { shop } = await whileWaitingForConnection(({ database }) =>
    sql`DELETE FROM holdfast_shop_log`.execute(database),
  );

  await pollExpectation(() => shop.warnings).toContainEqual(
    expect.objectContaining({ status: 'transaction interrupted' }),
  );
  expect(await readTextRows(shop, 't')).toEqual([]);
  expect((await sql`SELECT id FROM holdfast_shop_log`.execute(shop.database)).rows).toEqual([]);
});

it('commits a local step that signals its own saga in its transaction', async () => {
  const start = await openTransactionFixture(newPostgres, ['shop']);
  const saga = defineSaga('order')
    .local('finish', {
      async run({ tx, transactionId }) {
        await sagaStepThatInsertsText('t', 'finish')({ tx });
        await shop.saga.signal(transactionId, 'reply', 'yes', { tx });
      },
    })
    .waitFor('reply', { timeoutMs: 60_000 });
  const shop = await start('shop', { migrations: textTableMigration('t'), transactions: { saga } });

  expect(await shop.saga.run(undefined, { timeoutMs: 5_000 })).toMatchObject({ reply: 'yes' });
  expect(await readTextRows(shop, 't')).toEqual(['finish']);
});
