import { extract } from 'tar';
import { expect, it } from 'vitest';
import { expectReleasedDataToCarryOn } from './testing/released-data.ts';
import { expectManagedShopToCarryOn, fixtureOf, managedReleases } from './testing/released-shop.ts';

it('carries on the appointments, sagas, reminder and warehouse of 0.4.0 on SQLite', async () => {
  await expectReleasedDataToCarryOn('sqlite');
});

it.each(managedReleases)(
  'carries on a managed shop of %s on SQLite, with its links and its work in flight',
  async (release) => {
    await expectManagedShopToCarryOn(release, 'sqlite', async ({ folder }) => {
      await extract({ file: `${fixtureOf(release)}/data-sqlite.tgz`, cwd: folder, preserveOwner: false });
    });
  },
);

it.each(managedReleases)('restores a backup of %s, and forgets its devices', async (release) => {
  const archive = `${fixtureOf(release)}/backup-sqlite.tgz`;
  const restore = async (shop) => {
    expect(await shop.run(['restore', archive, '--yes'])).toMatchObject({ code: 0 });
  };
  await expectManagedShopToCarryOn(release, 'sqlite', restore, { isRestored: true });
});
