import { readFile } from 'node:fs/promises';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { askPostgres } from '../../../src/storage/database/testing/postgres/index.ts';
import { ServedShop } from '../testing/served-shop.ts';
import { expectReleasedDataToCarryOn } from './testing/released-data.ts';
import {
  expectForgottenDevices,
  expectManagedShopToCarryOn,
  expectRememberedDevices,
  fixtureOf,
  managedReleases,
} from './testing/released-shop.ts';

it('carries on the appointments, sagas, reminder and warehouse of 0.4.0 on PostgreSQL', async () => {
  const url = await newDatabaseUrl();

  await expectReleasedDataToCarryOn('postgres', async (folder) => {
    await askPostgres(await readFile(`${folder}/database.sql`, 'utf8'), url);
    return url;
  });
});

async function newDatabaseUrl() {
  const database = await newPostgres();
  onTestFinished(() => database.remove());
  return database.place.url;
}

const loaderOf =
  (release) =>
  async ({ folder }) => {
    const url = await newDatabaseUrl();
    await extract({ file: `${fixtureOf(release)}/data-postgres.tgz`, cwd: folder, preserveOwner: false });
    await askPostgres(await readFile(`${folder}/database.sql`, 'utf8'), url);
    return url;
  };

it.each(managedReleases)(
  'carries on a managed shop of %s on PostgreSQL, with its links and its work in flight',
  (release) => expectManagedShopToCarryOn(release, 'postgres', loaderOf(release)),
);

it('forgets the devices of users and guests after a restore on PostgreSQL', async () => {
  const { cookies } = JSON.parse(await readFile(`${fixtureOf('0.12.0')}/responses-postgres.json`, 'utf8'));
  await using shop = new ServedShop();
  await using elsewhere = new ServedShop();
  const former = { DATABASE_URL: await loaderOf('0.12.0')(shop) };
  const restored = { DATABASE_URL: await newDatabaseUrl() };
  const run = async (command, env) => {
    const { code, text } = await shop.run([command, `${elsewhere.folder}/shop.tgz`, '--yes'], env);
    expect(code, text).toBe(0);
  };

  const served = await shop.serve(former);
  await expectRememberedDevices(served.url, cookies);
  await run('backup', former);
  await served.stop();

  await run('restore', restored);
  await expectForgottenDevices((await shop.serve(restored)).url, cookies);
}, 300_000);
