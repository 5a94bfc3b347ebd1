import { readFile } from 'node:fs/promises';
import { askPostgres, newPostgres } from 'holdfast/database/testing/postgres';
import { schema3FixtureUrl, upgradeAcceptance } from './testing/upgrade-acceptance.ts';

upgradeAcceptance('postgres', async (service) => {
  const place = await newPostgres();
  await askPostgres(await readFile(schema3FixtureUrl(`${service}.sql`), 'utf8'), place.place.url);
  return place;
});
