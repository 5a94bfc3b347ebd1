import { copyFile } from 'node:fs/promises';
import { newSqlite } from 'holdfast/database/testing';
import { schemaVersion3FixtureUrl, upgradeAcceptance } from './testing/upgrade.ts';

upgradeAcceptance('sqlite', async (service) => {
  const place = await newSqlite();
  await copyFile(schemaVersion3FixtureUrl(`${service}.sqlite`), String(place.env.DATABASE_FILE));
  return place;
});
