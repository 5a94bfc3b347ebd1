import { expect, it } from 'vitest';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { newPostgres, restoreDump } from '../../storage/database/testing/postgres/index.ts';
import { deskWithUnfinishedRefunds } from './testing/refunds.ts';
import { openTransactionFixture } from './testing/stage.ts';

/** Two hours after the dumps were written, so that the sleep has ended. */
const nowMs = Date.UTC(2024, 0, 1, 3);

it.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('finishes the sagas that 0.12.0 left in %s', async (_, newPlace) => {
  const place = await newPlace();
  await restoreDump(place, new URL('testdata/in-flight-0.12.0', import.meta.url));
  const start = await openTransactionFixture(async () => place, ['desk']);
  const { refund, database } = await start('desk', {
    ...deskWithUnfinishedRefunds(false),
    aheadMs: nowMs - Date.now(),
  });
  const idOf = (stopsAt) => refund.start({ org: stopsAt === 'pay' ? 'b' : 'a', stopsAt }, { key: stopsAt });

  await refund.signal(await idOf('approval'), 'approval', true);
  const paid = ['hold', 'approval', 'cool-off', 'pay', 'nowhere'];
  for (const stopsAt of paid)
    expect(await refund.wait(await idOf(stopsAt))).toEqual({
      hold: 'hold',
      approval: true,
      close: 'close',
    });

  const declined = await idOf('free');
  await expect(refund.wait(declined)).rejects.toThrow('Declined.');
  await expect.poll(async () => (await refund.status(declined)).state).toBe('aborted');

  const notes = await database.selectFrom('notes').selectAll().execute();
  const expected = [
    ...paid.flatMap((saga) => [`${saga}: hold`, `${saga}: close`]),
    'free: hold',
    'free: free',
  ];
  expect(notes.map(({ saga, what }) => `${saga}: ${what}`).sort()).toEqual(expected.sort());
});
