import { readFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { expect, it } from 'vitest';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { startServices } from '../api/testing/index.ts';
import { defineSaga } from './index.ts';
import { shopWithUnfinishedSagas } from './testing/in-flight.ts';

const child = defineSaga('child').local('write', {
  run: ({ tx }) => tx.insertInto('notes').values({ saga: 'child' }).execute(),
});

it.each([
  ['the same program', undefined],
  ['a program that adds a step with a child', (saga) => saga.child('more', { saga: child })],
])('finishes the sagas of release d9fa2841 in %s', async (_, extend) => {
  const place = await newSqlite();
  {
    using stored = new DatabaseSync(place.place.file);
    stored.exec(readFileSync(new URL('testing/in-flight-d9fa2841.sql', import.meta.url), 'utf8'));
  }

  const { Shop, service } = shopWithUnfinishedSagas(false, extend);
  await using app = await startServices([service], { database: async () => place });
  await app.client(Shop).order('reply');
  const all = (table) => app.database('shop').selectFrom(table).selectAll().execute();
  const states = async () => (await all('holdfast_shop_log')).map(({ state }) => state).sort();
  await expect.poll(states).toEqual(['aborted', ...Array(5).fill('committed')]);

  const committed = ['hold', 'quote', 'rest', 'reply', 'ship'].flatMap((saga) =>
    ['hold', 'pay at 7', 'ship'].map((what) => `${saga}: ${what} 100`),
  );
  const notes = (await all('notes')).map(({ saga, what, cents }) => `${saga}: ${what} ${cents}`);
  expect(notes.sort()).toEqual([...committed, 'free: hold 100', 'free: free 100'].sort());
});
