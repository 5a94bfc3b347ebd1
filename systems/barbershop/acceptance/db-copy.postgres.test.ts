import { newPostgres } from 'holdfast/database/testing/postgres';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { startMailServer } from '../testing/mail-server.ts';
import { accountOf, password, shopSettings, tokenIn, visitorAt } from '../testing/managed-shop.ts';
import { printedLinkIn, ServedShop } from '../testing/served-shop.ts';
import { openAndCopy } from './testing/moved-data.ts';
import { expectReleasedDataToCarryOn } from './testing/released-data.ts';
import { expectManagedShopToCarryOn, fixtureOf, managedReleases } from './testing/released-shop.ts';

it('moves a restored, managed shop with its sessions, its revocations and a mailed link', async () => {
  await using shop = new ServedShop();
  await using elsewhere = new ServedShop();
  const mail = await startMailServer();
  onTestFinished(mail.close);
  const database = await newPostgres();
  onTestFinished(() => database.remove());
  const env = { SMTP_URL: mail.url };

  const first = await shop.serve(env);
  const token = tokenIn({ url: printedLinkIn(first.lines) });
  await visitorAt(first.url).authen.join({ ...accountOf('olga'), email: 'olga@example.com', token });
  await first.stop();
  // A restore replaces the token keys, which must not happen again after the copy.
  for (const command of ['backup', 'restore'])
    expect(await shop.run([command, `${elsewhere.folder}/shop.tgz`, '--yes'])).toMatchObject({ code: 0 });

  const before = await shop.serve(env);
  const { authen } = visitorAt(before.url);
  const as = ({ url }, session) =>
    visitorAt(url, async () => ({ authorization: `Bearer ${session.token}` }));
  const olga = await authen.signIn({ username: 'olga', password });
  await as(before, olga).saveSettings(shopSettings);
  await authen.signUp({ ...accountOf('alice'), user_type: 'customer' });
  const alice = await authen.signIn({ username: 'alice', password });
  await as(before, alice).authen.signOut();
  await as(before, olga).authen.invite({ email: 'nina@example.com' });
  const invitation = await mail.next('nina@example.com', 'Join the team');
  await before.kill();

  const moved = { ...env, ...database.env };
  expect((await shop.run(['serve', 'barbershop'], moved)).text).toContain(
    `npx holdfast --data ${shop.folder} db copy`,
  );
  const copy = await shop.run(['db', 'copy', '--yes'], moved);
  expect(copy.code, copy.text).toBe(0);
  expect((await shop.run(['serve', 'barbershop'], env)).text).toContain('it would now use SQLite');

  const after = await shop.serve(moved);
  expect(await as(after, olga).shop()).toMatchObject({ mode: 'managed', settings: shopSettings });
  expect((await as(after, olga).ask('GET', '/booking/appointments')).status).toBe(200);
  expect((await as(after, alice).ask('GET', '/booking/appointments')).status).toBe(401);
  const nina = await visitorAt(after.url).authen.join({ ...accountOf('nina'), token: tokenIn(invitation) });
  expect(nina.user_id).toBe(alice.user_id + 1);
});

it('carries on the data of 0.4.0 after a copy', async () => {
  await expectReleasedDataToCarryOn('sqlite', undefined, openAndCopy);
});

it.each(managedReleases)('carries on a managed shop of %s after a copy', async (release) => {
  const load = async ({ folder }) => {
    await extract({ file: `${fixtureOf(release)}/data-sqlite.tgz`, cwd: folder, preserveOwner: false });
  };
  await expectManagedShopToCarryOn(release, 'sqlite', load, { move: openAndCopy });
});
