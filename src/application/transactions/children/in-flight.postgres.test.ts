import { expect, it } from 'vitest';
import { newSqlite } from '../../../storage/database/testing/index.ts';
import { newPostgres, restoreDump } from '../../../storage/database/testing/postgres/index.ts';
import { startServices } from '../../api/testing/index.ts';
import { shopWithUnfinishedChildSagas } from './testing/in-flight.ts';

it.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('finishes the child sagas that release fe5d7865 left in %s', async (_, newPlace) => {
  const place = await newPlace();
  await restoreDump(place, new URL('testing/in-flight-fe5d7865', import.meta.url));

  const { service } = shopWithUnfinishedChildSagas(false);
  await using app = await startServices([service], { database: async () => place });
  const all = (table) => app.database('shop').selectFrom(table).selectAll().execute();
  const states = async () => (await all('holdfast_shop_log')).map(({ state }) => state).sort();
  await expect.poll(states).toEqual(['aborted', 'committed', 'committed', 'committed']);

  const notesOf = (saga, verb) => ['first', 'a', 'b', '0', '1'].map((item) => `${saga}: ${verb} ${item}`);
  const held = ['hold first', 'hold a', 'hold 1', 'free b'].flatMap((saga) => notesOf(saga, 'hold'));
  const notes = (await all('notes')).map(({ saga, what }) => `${saga}: ${what}`);
  expect(notes.sort()).toEqual([...held, ...notesOf('free b', 'free')].sort());
});
