import { describe, expect, it } from 'vitest';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { newPostgres, restoreDump } from '../../storage/database/testing/postgres/index.ts';
import { startServices } from './testing/index.ts';
import { Shop, shopWithPricedWork } from './testing/priced-work.ts';

describe.each([
  ['fe5d7865', false],
  ['85f8d503', true],
  ['a15ae080', true],
  ['e7d612d7', true],
])('the event, job and child sagas that release %s left in flight', (release, passesParsed) => {
  it.each([
    ['SQLite', newSqlite],
    ['PostgreSQL', newPostgres],
  ])('finish with their amounts on %s', async (_, newPlace) => {
    const place = await newPlace();
    await restoreDump(place, new URL(`testing/priced-work-${release}`, import.meta.url));

    const shop = shopWithPricedWork({ isPaused: false, passesParsed });
    await using app = await startServices([shop], { database: async () => place });
    await app.client(Shop).resume();

    const notes = app.database('shop').selectFrom('notes').selectAll().orderBy('what');
    await expect
      .poll(() => notes.execute())
      .toEqual(['event', 'job', 'later child', 'waiting child'].map((what) => ({ what, price: 1250 })));
  });
});
