import { readFile } from 'node:fs/promises';
import { askPostgres, newPostgres } from 'holdfast/database/testing/postgres';
import { fixture, upgradeAcceptance } from './testing/upgrade-acceptance.ts';

upgradeAcceptance('postgres', async (service) => {
  const place = await newPostgres();
  await askPostgres(await readFile(fixture(`${service}.sql`), 'utf8'), place.place.url);
  return place;
});
