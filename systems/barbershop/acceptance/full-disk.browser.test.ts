import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openBrowser } from 'holdfast/service/testing/browser';
import { expect, it, onTestFinished } from 'vitest';
import { mayMount, SmallDisk } from '../../../src/application/service/testing/index.ts';
import { accountOf, password, shopSettings, tokenIn, visitorAt } from '../testing/managed-shop.ts';
import { printedLinkIn, ServedShop } from '../testing/served-shop.ts';
import { BrowserUser } from '../testing/visitor.ts';

it.runIf(mayMount)("names a full disk on the owner's page, until there is space again", async () => {
  const disk = new SmallDisk(200);
  onTestFinished(() => disk.remove());
  await using shop = new ServedShop(disk.folder);
  const { url, lines } = await shop.serve({ PASSWORD_MEMORY_KIB: '8' });
  const link = { url: printedLinkIn(lines) };
  const { token } = await visitorAt(url).authen.join({ ...accountOf('olga'), token: tokenIn(link) });
  const owner = visitorAt(url, async () => ({ authorization: `Bearer ${token}` }));
  await owner.saveSettings(shopSettings);
  expect(await owner.disk()).toEqual({ is_full: false, is_data_gone: false });

  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const visitor = await BrowserUser.come(url, browser, 1280, 'en-GB');
  await visitor.signIn({ username: 'olga', password }, '/calendar');

  const filler = join(disk.folder, 'filler');
  const { bavail, bsize } = statfsSync(disk.folder);
  expect(() => writeFileSync(filler, Buffer.alloc((bavail + 1) * bsize))).toThrow('ENOSPC');

  await visitor.page.reload();
  await visitor.page.getByText('disk is full').waitFor();

  rmSync(filler);
  expect(await owner.disk()).toEqual({ is_full: false, is_data_gone: false });
});
