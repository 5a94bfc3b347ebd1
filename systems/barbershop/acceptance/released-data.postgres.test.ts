import { readFile } from 'node:fs/promises';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { extract } from 'tar';
import { it, onTestFinished } from 'vitest';
import { askPostgres } from '../../../src/storage/database/testing/postgres/index.ts';
import { expectReleasedDataToCarryOn } from './testing/released-data.ts';
import { expectManagedShopToCarryOn, fixtureOf, managedReleases } from './testing/released-shop.ts';

it('carries on the appointments, sagas, reminder and warehouse of 0.4.0 on PostgreSQL', async () => {
  const database = await newPostgres();
  onTestFinished(() => database.remove());

  await expectReleasedDataToCarryOn('postgres', async (folder) => {
    await askPostgres(await readFile(`${folder}/database.sql`, 'utf8'), database.place.url);
    return database.place.url;
  });
});

it.each(managedReleases)(
  'carries on a managed shop of %s on PostgreSQL, with its links and its work in flight',
  async (release) => {
    const database = await newPostgres();
    onTestFinished(() => database.remove());

    await expectManagedShopToCarryOn(release, 'postgres', async ({ folder }) => {
      await extract({ file: `${fixtureOf(release)}/data-postgres.tgz`, cwd: folder, preserveOwner: false });
      await askPostgres(await readFile(`${folder}/database.sql`, 'utf8'), database.place.url);
      return database.place.url;
    });
  },
);
