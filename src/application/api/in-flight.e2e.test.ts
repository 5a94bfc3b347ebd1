import { readFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { expect, it } from 'vitest';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { shopWithUnfinishedWork } from './testing/in-flight.ts';
import { startServices } from './testing/index.ts';

it('finishes the sagas, commits and events of 0b06e541, and continues its schema versions', async () => {
  const place = await newSqlite();
  {
    using stored = new DatabaseSync(place.place.file);
    stored.exec(readFileSync(new URL('testing/in-flight-0b06e541.sql', import.meta.url), 'utf8'));
  }
  const { definition, clients } = shopWithUnfinishedWork(false);
  await using shop = await startServices([definition], { database: async () => place });
  const { order } = await clients;
  const id = await order.start({ at: new Date(0) }, { key: 'first' });
  await order.signal(id, 'reply', 'yes');
  const database = shop.database('shop');
  const all = (table) => database.selectFrom(table).selectAll().execute();
  const states = async () =>
    (await all('holdfast_shop_log')).map(({ state, finished }) => finished && state).sort();
  await expect.poll(states).toEqual(['aborted', 'committed', 'committed']);
  await shop.delivered();
  const [{ stream }] = await all('holdfast_event_logs');
  const input = '{"at":"1970-01-01T00:00:00.000Z"}';
  const expected = [
    ...['hold', 'pay', 'ship'].map((step) => `${step} ${input}`),
    ...['hold', 'pay', 'refund', 'free'].map((step) => `${step} "cancelled"`),
    'erase "ada"',
    ...[1, 2, 3, 5].map((n, index) => `event ${stream}-${index + 1} ${n}`),
  ];
  expect((await all('notes')).map(({ text }) => text).sort()).toEqual(expected.sort());
  expect(await all('holdfast_shop_locks')).toEqual([]);
  const versions = { 'holdfast/events': 1, 'shop/coordinator': 2, 'shop/participant': 1 };
  for (const [owner, version] of Object.entries(versions)) {
    expect(await database.schemaVersion(owner)).toBe(version);
  }
});
