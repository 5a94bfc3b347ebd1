import { readFile } from 'node:fs/promises';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { askPostgres } from '../../../src/storage/database/testing/postgres/index.ts';
import { schemaVersion3FixtureUrl, upgradeAcceptance } from './testing/upgrade.ts';

upgradeAcceptance('postgres', async (service) => {
  const place = await newPostgres();
  await askPostgres(await readFile(schemaVersion3FixtureUrl(`${service}.sql`), 'utf8'), place.place.url);
  return place;
});
