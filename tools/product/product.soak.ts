// A small product in a pnpm workspace, on the packed package: better-auth, Stripe, a form with a file, a mail
// from a .tsx template and a React page. Needs Chromium, PostgreSQL and the npm registry.

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { freePort } from 'holdfast/service/testing';
import { openBrowser } from 'holdfast/service/testing/browser';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createTestUserShell, npmPackCheckout } from '../package/testing/user.ts';
import { startFakeSmtpServer, startFakeStripeServer } from './testing/stand-ins.ts';

const work = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast-product-')));
const patiently = { timeout: 60_000 };
const artwork = { name: 'Écrou.pdf', mimeType: 'application/pdf', buffer: randomBytes(2_000_000) };
const withoutModules = (file) => path.basename(file) !== 'node_modules';

function terminal(folder) {
  const user = createTestUserShell(work, folder);
  user.env.PATH = [
    path.join(user.cwd, 'node_modules/.bin'),
    path.dirname(process.execPath),
    user.env.PATH,
  ].join(path.delimiter);
  return user;
}

const shop = terminal('prints/apps/shop');

beforeAll(async () => {
  fs.cpSync(path.join(import.meta.dirname, 'workspace'), path.join(work, 'prints'), { recursive: true });
  fs.renameSync(await npmPackCheckout(terminal('clone')), path.join(work, 'prints/holdfast.tgz'));
  await terminal('prints').run('npx --yes pnpm@12 install');
  await shop.run('vite build web');
}, 600_000);

afterAll(() => fs.rmSync(work, { recursive: true, force: true }), 300_000);

async function postgres() {
  const database = await newPostgres();
  onTestFinished(() => database.remove());
  return database.env;
}

/** Starts the shop with its mock external services and empty data. */
async function start({ cwd, env: inherited }, command, database) {
  const port = String(await freePort());
  const url = `http://127.0.0.1:${port}`;
  const secret = randomBytes(24).toString('hex');
  const stripe = await startFakeStripeServer(url, secret);
  const smtp = await startFakeSmtpServer();
  const env = {
    ...inherited,
    ...database,
    ...(command === 'serve' ? { PORT: port } : { SHOP_PORT: port }),
    ...{ SHOP_URL: url, AUTH_SECRET: secret, SMTP_URL: smtp.url },
    ...{ STRIPE_URL: stripe.url, STRIPE_KEY: 'sk_test_none', STRIPE_WEBHOOK_SECRET: secret },
  };

  const child = spawn('holdfast', [command, '--data', fs.mkdtempSync(path.join(work, 'data-'))], {
    cwd,
    env,
  });
  const exit = once(child, 'exit');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  onTestFinished(async ({ task }) => {
    child.kill();
    await exit;
    if (task.result.state === 'fail') console.log(output);
  });

  await expect.poll(() => output, patiently).toMatch(command === 'up' ? /Ctrl-C stops/ : /listening/);
  await expect.poll(async () => (await fetch(`${url}/api/auth/ok`)).status, patiently).toBe(200);
  return { url, stripe, smtp, output: () => output };
}

async function signUp(browser, url, email) {
  const page = await (await browser.newContext()).newPage();
  await page.goto(url);
  await page.getByLabel('Email').fill(email);
  await page.getByLabel('Password').fill('long enough');
  await page.getByRole('button', { name: 'Sign up' }).click();
  await page.getByLabel('Title').fill('Nut & bolt');
  await page.getByLabel('Glossy').check();
  await page.getByLabel('Artwork').setInputFiles(artwork);
  return page;
}

async function statusAfter(page, button) {
  const responded = page.waitForResponse('**/api/orders');
  await page.getByRole('button', { name: button }).click();
  return (await responded).status();
}

async function expectShopToWork({ url, stripe, smtp, output }) {
  await using browser = await openBrowser();
  const page = await signUp(browser, url, 'ada@example.com');
  await page.getByRole('button', { name: 'Order' }).click();
  await page.getByRole('button', { name: 'Pay' }).click();
  expect(await page.getByRole('listitem').textContent()).toBe('Nut & bolt: 1 glossy, paid');
  expect(stripe.deliveries).toEqual([401, 204, 204]);

  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link').click()]);
  expect(download.suggestedFilename()).toBe(artwork.name);
  expect(fs.readFileSync(await download.path()).equals(artwork.buffer)).toBe(true);

  await page.goto(`${stripe.url}/hostile`);
  expect(await statusAfter(page, 'Pay')).toBe(403);
  // The mail package refuses this address.
  expect(await statusAfter(await signUp(browser, url, 'bob@example.invalid'), 'Order')).toBe(403);

  const receipts = () => smtp.mails.map(({ to, html }) => [to[0].address, html.trim()]);
  const receipt = ['ada@example.com', '<p>We are printing 1 of <b>Nut &amp; bolt</b>.</p>'];
  await expect.poll(receipts, patiently).toEqual([receipt]);
  expect(
    output()
      .split('\n')
      .filter((line) => /warn|error/i.test(line) && !/refused|No mail reaches/.test(line)),
  ).toEqual([]);
}

it('has two copies of Holdfast, table types that both databases agree on, and no type error', async () => {
  // The packages name different versions of `@types/node`, a peer of Holdfast, so pnpm installs it twice.
  const copies = ['apps/shop', 'packages/mail'].map((each) =>
    fs.realpathSync(path.join(work, 'prints', each, 'node_modules/holdfast')),
  );
  expect(copies[0]).not.toBe(copies[1]);

  await shop.run('holdfast db types --check');
  await shop.run(`holdfast db types --check --postgres ${(await postgres()).DATABASE_URL}`);
  await shop.run('tsc');
});

it.each([
  ['up', 'SQLite'],
  ['up', 'PostgreSQL'],
  ['serve', 'SQLite'],
  ['serve', 'PostgreSQL'],
])('works in Chromium under %s, on %s', async (command, engine) => {
  await expectShopToWork(await start(shop, command, engine === 'SQLite' ? {} : await postgres()));
});

it.each(['SQLite', 'PostgreSQL'])('keeps its invariant in a simulation on %s', async (engine) => {
  const server = engine === 'SQLite' ? '' : `--postgres ${(await postgres()).DATABASE_URL}`;
  expect(await shop.run(`holdfast simulate --seeds 5 --workers 1 ${server}`)).toMatch(/5 seeds/);
});

it("works after the steps of its Dockerfile, run on a copy of the build's context", async () => {
  await shop.run('SHOP_INSTANCES=1 holdfast render compose');
  const read = (name) => fs.readFileSync(path.join(shop.cwd, name), 'utf8');
  const context = path.join(shop.cwd, /context: (.*)/.exec(read('compose.yaml'))[1]);
  const project = JSON.parse(/^ARG PROJECT=(.*)/m.exec(read('Dockerfile'))[1]);
  const [, install] = /^RUN (.*)/m.exec(read('Dockerfile').replaceAll('\\\n', ''));

  fs.cpSync(context, path.join(work, 'image'), { recursive: true, filter: withoutModules });
  const image = terminal(`image/${project}`);
  fs.rmSync(path.join(image.cwd, 'web/dist'), { recursive: true });
  await terminal('image').run(
    `PROJECT=${project}; PNPM_VERSION=12; PATH=${work}/global/bin:$PATH; ${install}`,
  );
  expect(fs.existsSync(path.join(image.cwd, 'node_modules/vite'))).toBe(false);

  image.env.NODE_ENV = 'production';
  await image.run('holdfast run --warm');
  await expectShopToWork(await start(image, 'serve', {}));
});
