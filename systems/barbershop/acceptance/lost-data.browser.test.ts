import { execSync } from 'node:child_process';
import { copyFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { openBrowser } from 'holdfast/service/testing/browser';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { accountOf, password, shopSettings, tokenIn, visitorAt } from '../testing/managed-shop.ts';
import { personAt } from '../testing/person.ts';
import { printedLinkIn, ServedShop } from '../testing/served-shop.ts';
import { BrowserUser } from '../testing/visitor.ts';
import { fixtureOf } from './testing/released-shop.ts';

const env = { PASSWORD_MEMORY_KIB: '8' };
const ownerAt = (url, token) => visitorAt(url, async () => ({ authorization: `Bearer ${token}` }));

/** A running shop that has changed since its nightly backup. */
async function backedUpShop() {
  const shop = new ServedShop();
  const elsewhere = new ServedShop();
  for (const each of [shop, elsewhere]) onTestFinished(() => each[Symbol.asyncDispose]());
  const archive = `${elsewhere.folder}/shop.tgz`;
  const nightly = () => shop.run(['backup', archive, '--yes']);

  const first = await shop.serve(env);
  const invitation = tokenIn({ url: printedLinkIn(first.lines) });
  const { token } = await visitorAt(first.url).authen.join({ ...accountOf('olga'), token: invitation });
  const owner = ownerAt(first.url, token);
  await owner.saveSettings({ ...shopSettings, name: 'Backed up' });
  expect(await nightly()).toMatchObject({ code: 0 });
  await owner.saveSettings({ ...shopSettings, name: 'After the backup' });
  return { shop, archive, nightly, first, token, owner };
}

it('rescues a deleted folder as the guide says, and then makes the next nightly backup', async () => {
  const { shop, nightly, first, owner } = await backedUpShop();
  const { url: link } = await owner.authen.invite({});
  await visitorAt(first.url).authen.join({ ...accountOf('jun'), token: tokenIn({ url: link }) });

  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const barber = await BrowserUser.come(first.url, browser, 1280, 'en-GB');
  await barber.signIn({ username: 'jun', password }, '/calendar');
  const signedOut = await BrowserUser.come(first.url, browser, 390, 'en-GB');
  await signedOut.open('/signin');

  const linesBefore = first.lines.length;
  rmSync(shop.folder, { recursive: true });
  await expect(owner.saveSettings({ ...shopSettings, name: 'Lost' })).rejects.toThrow('Do not stop');
  expect((await fetch(`${first.url}/ready`)).status).toBe(503);
  expect(await owner.disk()).toMatchObject({ is_data_gone: true });

  const warning = /so nothing can be saved. Do not stop the shop: its log says/;
  await personAt(barber, true).inspect('data-gone-staff', warning);
  const visitor = personAt(signedOut, true);
  await visitor.submit({ Username: 'olga', Password: password }, 'Sign in');
  await visitor.inspect('data-gone-sign-in', warning);
  await visitor.page.reload();
  await visitor.sees(warning);

  expect(await nightly()).toMatchObject({ code: 1 });
  expect(existsSync(shop.folder)).toBe(false);

  // Every background task fails at least once in this time.
  await setTimeout(12_000);
  const lines = first.lines.slice(linesBefore);
  const rescues = lines.filter((line) => line.includes('rescue='));
  expect(rescues).toEqual([expect.stringMatching(/It cannot save .*warehouse\.duckdb/)]);
  expect(lines.filter((line) => line.includes("The dashboard's history"))).toHaveLength(1);
  // The gateway still logs each request that fails.
  const others = lines.filter((line) => /(WARN|ERROR) service=(?!gateway )/.test(line));
  expect(others.length, others.join('\n')).toBeLessThan(10);

  const guide = readFileSync(new URL('../../../docs/guides/barbershop-owner.md', import.meta.url), 'utf8');
  const [, filter] = /^ *sudo journalctl -u shop.*? \| (.*)$/m.exec(guide);
  const command = execSync(filter, { input: lines.join('\n'), encoding: 'utf8' });
  expect(execSync(command, { encoding: 'utf8' })).toContain('The data is saved');
  await first.stop();

  const { url } = await shop.serve(env);
  const { token } = await visitorAt(url).authen.signIn({ username: 'olga', password });
  const rescued = ownerAt(url, token);
  expect((await rescued.shop()).settings.name).toBe('After the backup');
  await rescued.saveSettings({ ...shopSettings, name: 'After the rescue' });
  await expect
    .poll(async () => {
      await rescued.ask('POST', '/analytics/etl/run');
      return (await rescued.ask('GET', '/analytics/barbers')).body.barbers;
    })
    .toMatchObject([{ first_name: 'jun' }]);
  expect(await nightly()).toMatchObject({ code: 0 });
});

it('keeps the good backup through a deleted folder, an empty start and the nightly backup', async () => {
  const { shop, archive, nightly, first, token } = await backedUpShop();
  const good = readFileSync(archive);
  rmSync(shop.folder, { recursive: true });
  await first.stop();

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
