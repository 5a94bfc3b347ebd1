import { expect, it } from 'vitest';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { newPostgres, restoreDump } from '../../storage/database/testing/postgres/index.ts';
import { shopWithAbandonedTransactions } from './testing/abandoned.ts';
import { openTransactionFixture } from './testing/stage.ts';

/** An hour after the dumps were written, so that their finished transactions are still retained. */
const nowMs = Date.UTC(2024, 0, 1, 1);

/** Each stored transaction's name, its input and key, and its abandoned step. */
const stored = [
  ['refund', 'skipped', 'pay'],
  // This one was still compensating an earlier step.
  ['refund', 'stops at free', 'pay'],
  ['parent', 'child skipped', 'payment'],
  ['shipment', 'given up', 'ship'],
  ['transfer', 'forgotten', 'shop'],
];

it.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('keeps the outcomes of the transactions that 0.9.0 abandoned in %s', async (_, newPlace) => {
  const place = await newPlace();
  await restoreDump(place, new URL('testdata/abandoned-0.9.0', import.meta.url));
  const start = await openTransactionFixture(async () => place, ['shop']);
  const shop = await start('shop', {
    ...shopWithAbandonedTransactions(false),
    aheadMs: nowMs - Date.now(),
  });

  for (const [name, input, step] of stored) {
    const id = await shop[name].start(input, { key: input });
    await expect(shop[name].wait(id)).rejects.toMatchObject({ code: 'unknown' });

    const { state, steps } = await shop[name].status(id);
    expect(state).toBe('abandoned');
    expect(steps.filter((each) => each.state === 'abandoned')).toMatchObject([{ name: step }]);
  }

  // The abandoned commit holds no lock on its key.
  await shop.transfer.run('forgotten');
  const notes = async () => {
    const rows = await shop.database.selectFrom('notes').selectAll().execute();
    return rows.map(({ input, what }) => `${input}: ${what}`).sort();
  };
  const notRefunded = ['skipped', 'stops at free', 'child skipped'].flatMap((input) =>
    ['hold', 'pay', 'free'].map((what) => `${input}: ${what}`),
  );
  const expected = [...notRefunded, 'given up: hold', 'given up: free', 'forgotten: commit'];
  await expect.poll(notes).toEqual(expected.sort());
});
