import { readFileSync, rmSync } from 'node:fs';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { accountOf, password, shopSettings, tokenIn, visitorAt } from '../testing/managed-shop.ts';
import { printedLinkIn, ServedShop } from '../testing/served-shop.ts';

const guide = readFileSync(new URL('../../../docs/guides/barbershop-owner.md', import.meta.url), 'utf8');

const as = ({ url }, { token }) => visitorAt(url, async () => ({ authorization: `Bearer ${token}` }));

it("follows the owner's guide through nightly backups, the copy and a lost server", async () => {
  await using shop = new ServedShop();
  await using elsewhere = new ServedShop();
  const [lost, restored] = [await newPostgres(), await newPostgres()];
  onTestFinished(() => Promise.all([lost.remove(), restored.remove()]));

  /** Runs the guide's command for the folder `../my-shop`. The nightly one names its file after the day. */
  const follow = async (pattern, env) => {
    const line = pattern
      .exec(guide)[1]
      .replace('-$$(date +%%a)', '')
      .replace('../', `${elsewhere.folder}/`);
    const { code, text } = await shop.run(line.split(' '), env);
    expect(code, text).toBe(0);
    return text;
  };
  const nightly = /^ExecStart=.* --data \.\.\/my-shop (backup .*)'$/m;

  const first = await shop.serve();
  const token = tokenIn({ url: printedLinkIn(first.lines) });
  const { authen } = visitorAt(first.url);
  await authen.join({ ...accountOf('olga'), email: 'olga@example.com', token });
  const olga = await authen.signIn({ username: 'olga', password });
  await follow(nightly);
  await first.stop();

  await follow(/^npx holdfast --data \.\.\/my-shop (db copy.*)$/m, lost.env);
  const moved = await shop.serve(lost.env);
  await as(moved, olga).saveSettings(shopSettings);
  expect(await follow(nightly, lost.env)).toMatch(
    /^Wrote and verified.* and the PostgreSQL database "\w+"\.$/m,
  );
  await moved.kill();

  await lost.remove();
  rmSync(shop.folder, { recursive: true });
  const text = await follow(/^npx holdfast --data \.\.\/my-shop (restore .*)$/m, restored.env);
  expect(text).not.toContain('not restored');

  const after = await shop.serve(restored.env);
  expect((await as(after, olga).ask('GET', '/booking/appointments')).status).toBe(401);
  const again = await visitorAt(after.url).authen.signIn({ username: 'olga', password });
  expect(await as(after, again).shop()).toMatchObject({ mode: 'managed', settings: shopSettings });
  await follow(nightly, restored.env);
}, 600_000);
