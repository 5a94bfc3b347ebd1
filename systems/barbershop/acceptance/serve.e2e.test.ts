import { rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { accountOf, password, shopSettings, tokenIn, visitorAt } from '../testing/managed-shop.ts';
import { printedLinkIn, ServedShop } from '../testing/served-shop.ts';

async function signUpAt(url, username) {
  const { authen } = visitorAt(url);
  await authen.signUp({ ...accountOf(username), user_type: 'customer' });
  return authen.signIn({ username, password });
}

it('lets the owner in by a command, refuses unsafe starts, and restores a backup', async () => {
  await using shop = new ServedShop();
  await using elsewhere = new ServedShop();
  const served = await shop.serve();
  const guest = visitorAt(served.url);
  const newToken = async () =>
    tokenIn({ url: printedLinkIn([(await shop.run(['barbershop', 'owner'])).text]) });
  const refusalWith = async (env) => {
    const { code, text } = await shop.run(['serve', 'barbershop'], env);
    expect(code, text).not.toBe(0);
    return text;
  };

  const renewed = await newToken();
  await expect(
    guest.authen.readLink({ token: tokenIn({ url: printedLinkIn(served.lines) }) }),
  ).rejects.toThrow('expired');
  await guest.authen.join({ ...accountOf('olga'), password: 'soon forgotten', token: renewed });
  const { token } = await guest.authen.resetPassword({ token: await newToken(), password });
  const owner = visitorAt(served.url, async () => ({ authorization: `Bearer ${token}` }));
  await owner.saveSettings(shopSettings);
  expect(await owner.customers({ text: 'Gus' })).toEqual([]);
  await expect(guest.authen.forgotPassword({ email: 'a@example.com' })).rejects.toThrow('needs email');
  expect(await refusalWith({})).toContain('runs already');

  const remembered = await fetch(`${served.url}/authen/authen/device`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
  });
  const [cookie] = remembered.headers.getSetCookie()[0].split(';');
  const resumeAt = (url) => visitorAt(url, async () => ({ cookie })).authen.resumeSession();
  expect(await resumeAt(served.url)).toMatchObject({ username: 'olga' });

  const archive = `${elsewhere.folder}/shop.tgz`;
  expect(await shop.run(['backup', archive, '--yes'])).toMatchObject({ code: 0 });
  await owner.saveSettings({ ...shopSettings, name: 'A mistake' });
  const alice = await signUpAt(served.url, 'alice');
  await served.kill();
  expect(served.lines.join('\n')).not.toMatch(/LIKE ignores case|share the transform/);
  expect(await refusalWith({ DATABASE_URL: `postgres://${new URL(served.url).host}/none` })).toContain(
    'has its data in SQLite',
  );
  expect(await refusalWith({ AUTH: 'lab' })).toContain('A managed shop cannot run with AUTH=lab');

  expect(await shop.run(['restore', archive, '--yes'])).toMatchObject({ code: 0 });
  const restored = await shop.serve();
  expect(await visitorAt(restored.url).shop()).toMatchObject({ mode: 'managed', settings: shopSettings });
  expect(printedLinkIn(restored.lines)).toBe('');
  await expect(resumeAt(restored.url)).rejects.toMatchObject({ code: 'unauthenticated' });

  const bob = await signUpAt(restored.url, 'bob');
  expect(bob.user_id).toBe(alice.user_id);
  for (const [method, path] of [
    ['POST', '/authen/authen/refresh'],
    ['GET', '/booking/appointments'],
    ['GET', '/chat/chats/list/my'],
  ]) {
    const statusFor = async (user) =>
      (await fetch(restored.url + path, { method, headers: { authorization: `Bearer ${user.token}` } }))
        .status;
    expect([await statusFor(alice), await statusFor(bob)], path).toEqual([401, 200]);
  }
}, 300_000);

it('shows a backup as recent if only DATA_DIR lasts, as in a container', async () => {
  await using elsewhere = new ServedShop();
  await using shop = new ServedShop();
  const env = { DATA_DIR: `${elsewhere.folder}/volume`, HOLDFAST_STARTED_AS: 'holdfast' };
  const { url, lines } = await shop.serve(env);
  const link = tokenIn({ url: printedLinkIn(lines) });
  await visitorAt(url).authen.join({ ...accountOf('olga'), token: link });
  const { token } = await visitorAt(url).authen.signIn({ username: 'olga', password });
  const owner = visitorAt(url, async () => ({ authorization: `Bearer ${token}` }));
  expect(await owner.readiness()).toMatchObject({ is_backup_recent: false, holdfast_command: 'holdfast' });

  expect(await shop.run(['backup', `${elsewhere.folder}/shop.tgz`], env)).toMatchObject({ code: 0 });
  rmSync(`${shop.folder}/last-backup`);
  expect(await owner.readiness()).toMatchObject({ is_backup_recent: true });
}, 300_000);
