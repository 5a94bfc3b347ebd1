import { extract } from 'tar';
import { expect, it } from 'vitest';
import { expectReleasedDataToCarryOn } from './testing/released-data.ts';
import { expectManagedShopToCarryOn, managedFixture } from './testing/released-shop.ts';

it('carries on the appointments, sagas, reminder and warehouse of 0.4.0 on SQLite', async () => {
  await expectReleasedDataToCarryOn('sqlite');
}, 120_000);

it('carries on a managed shop of 0.5.0 on SQLite, with its links and its work in flight', async () => {
  await expectManagedShopToCarryOn('sqlite', async ({ folder }) => {
    await extract({ file: `${managedFixture}/data-sqlite.tgz`, cwd: folder, preserveOwner: false });
  });
}, 120_000);

it('restores a backup of 0.5.0', async () => {
  await expectManagedShopToCarryOn('sqlite', async (shop) => {
    expect(await shop.run(['restore', `${managedFixture}/backup-sqlite.tgz`, '--yes'])).toMatchObject({
      code: 0,
    });
  });
}, 120_000);
