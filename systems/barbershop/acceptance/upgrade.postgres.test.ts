import { readFile } from 'node:fs/promises';
import { askPostgres, newPostgres } from 'holdfast/database/testing/postgres';
import { schemaVersion3FixtureUrl, upgradeAcceptance } from './testing/upgrade.ts';

upgradeAcceptance('postgres', async (service) => {
  const place = await newPostgres();
  await askPostgres(await readFile(schemaVersion3FixtureUrl(`${service}.sql`), 'utf8'), place.place.url);
  return place;
});
