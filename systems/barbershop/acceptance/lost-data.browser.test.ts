import { execSync } from 'node:child_process';
import { copyFileSync, readFileSync, rmSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { openBrowser } from 'holdfast/service/testing/browser';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { accountOf, password, shopSettings, tokenIn, visitorAt } from '../testing/managed-shop.ts';
import { printedLinkIn, ServedShop } from '../testing/served-shop.ts';
import { BrowserUser } from '../testing/visitor.ts';
import { fixtureOf } from './testing/released-shop.ts';

const env = { PASSWORD_MEMORY_KIB: '8' };
const ownerAt = (url, token) => visitorAt(url, async () => ({ authorization: `Bearer ${token}` }));

it('keeps the good backup through a deleted folder, an empty start and the nightly backup', async () => {
  await using shop = new ServedShop();
  await using elsewhere = new ServedShop();
  const archive = `${elsewhere.folder}/shop.tgz`;
  const nightly = () => shop.run(['backup', archive, '--yes']);

  const first = await shop.serve(env);
  const invitation = tokenIn({ url: printedLinkIn(first.lines) });
  const { token } = await visitorAt(first.url).authen.join({ ...accountOf('olga'), token: invitation });
  const owner = ownerAt(first.url, token);
  await owner.saveSettings({ ...shopSettings, name: 'Backed up' });
  expect(await nightly()).toMatchObject({ code: 0 });
  const good = readFileSync(archive);
  await owner.saveSettings({ ...shopSettings, name: 'After the backup' });

  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const visitor = await BrowserUser.come(first.url, browser, 1280, 'en-GB');
  await visitor.signIn({ username: 'olga', password }, '/calendar');

  rmSync(shop.folder, { recursive: true });
  await expect(owner.saveSettings({ ...shopSettings, name: 'Lost' })).rejects.toThrow();
  expect((await fetch(`${first.url}/ready`)).status).toBe(503);
  await visitor.page.reload();
  await visitor.page.getByText('was deleted or moved on the server').waitFor();
  expect(await nightly()).toMatchObject({ code: 1 });

  const [, rescue] = /with: (cp .*?-wal) ;/.exec(await first.line(/booking.sqlite was deleted/));
  execSync(rescue, { cwd: elsewhere.folder });
  await first.stop();
  using rescued = new DatabaseSync(`${elsewhere.folder}/rescued-booking.sqlite`);
  expect(JSON.stringify(rescued.prepare('SELECT * FROM shop_settings').all())).toContain(
    'After the backup',
  );

  const empty = await shop.serve(env);
  expect(await nightly()).toMatchObject({ code: 1, text: expect.stringContaining('other data') });
  expect(readFileSync(archive).equals(good)).toBe(true);
  await empty.stop();

  expect(await shop.run(['restore', archive, '--yes'])).toMatchObject({ code: 0 });
  const { url } = await shop.serve(env);
  const restored = ownerAt(url, (await visitorAt(url).authen.signIn({ username: 'olga', password })).token);
  expect((await restored.shop()).settings.name).toBe('Backed up');
  expect(await restored.readiness()).toMatchObject({ is_backup_recent: true });
  await expect(ownerAt(url, token).readiness()).rejects.toMatchObject({ code: 'unauthenticated' });
  expect(await nightly()).toMatchObject({ code: 0 });
});

it("replaces an archive of 0.10.0 with that release's data, and not with a new shop", async () => {
  await using upgraded = new ServedShop();
  await using fresh = new ServedShop();
  await using elsewhere = new ServedShop();
  const archive = `${elsewhere.folder}/shop.tgz`;
  copyFileSync(`${fixtureOf('0.10.0')}/backup-sqlite.tgz`, archive);

  await fresh.serve(env);
  expect(await fresh.run(['backup', archive, '--yes'])).toMatchObject({ code: 1 });

  await extract({
    file: `${fixtureOf('0.10.0')}/data-sqlite.tgz`,
    cwd: upgraded.folder,
    preserveOwner: false,
  });
  await upgraded.serve(env);
  expect(await upgraded.run(['backup', archive, '--yes'])).toMatchObject({ code: 0 });
  expect(await upgraded.run(['backup', archive, '--yes'])).toMatchObject({ code: 0 });
});
