import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { barriersOf, openBrowser } from '../../application/service/testing/browser/index.ts';
import type { TestProcess } from '../../foundation/host/testing/index.ts';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

/** Follows the barbershop's demo through three starts: with a console, without one, and as a managed shop. */

const folder = new TestFolder();
let up: TestProcess | undefined;
let browser: Browser;
let page: Page;
let gateway: string;

async function start(consoleConfig) {
  up?.child.kill('SIGTERM');
  await up?.exit;

  const servers = `collector: { port: 0 }, console: ${consoleConfig}`;
  folder.write(
    'holdfast.config.ts',
    systemConfigText('barbershop', servers, { authen: 1, booking: 1, chat: 1 }),
  );
  up = folder.start(['up'], { TIMEOUT_MS: '20000' });
  await up.sees(/All \d+ are ready[\s\S]*Ctrl-C stops/, 170_000);
  gateway = `http://127.0.0.1:${(await folder.row('gateway')).port}`;
}

const frontPage = () => new URL(/See it all: (\S+)/.exec(up.out)[1]);
const press = (name) => page.getByRole('button', { name }).click();

async function signInByPrintedLink() {
  const body = JSON.stringify({ token: /\/link#(\S+)/.exec(up.out)[1] });
  const { token } = await (await fetch(`${gateway}/authen/links/signin`, { method: 'POST', body })).json();
  return { authorization: `Bearer ${token}` };
}

async function askForATime(email) {
  await page.goto(`${gateway}/barbershop/book`);
  await page.getByLabel('Haircut').check();
  await press('Continue');
  await press('Anyone');
  await page
    .getByRole('group', { name: 'Days' })
    .getByRole('button', { name: /Wed|Thu/ })
    .last()
    .click();
  await page.getByRole('group', { name: 'Free times' }).getByRole('button').last().click();
  await page.getByLabel('Your name').fill('Pat Quill');
  await page.getByLabel('Email').fill(email);
  await press('Book this time');
}

beforeAll(async () => {
  await start('{ port: 0 }');
  browser = await openBrowser();
  page = await browser.newPage({ locale: 'en-US' });
  page.setDefaultTimeout(60_000);
});

afterAll(async () => {
  await browser?.close();
  await folder.close();
});

it("booking's report and the warehouse give each barber the same revenue", async () => {
  const headers = await signInByPrintedLink();
  const dayOf = (offset) => new Date(Date.now() + offset * 86_400_000).toISOString().slice(0, 10);
  const barbersIn = async (path) => {
    const response = await fetch(`${gateway}${path}?from=${dayOf(-50)}&to=${dayOf(2)}`, { headers });
    return (await response.json()).barbers;
  };

  const booked = (await barbersIn('/booking/report')).map(({ id, revenue }) => [id, revenue[0].amount]);
  const analysed = (await barbersIn('/analytics/barbers')).map((each) => [each.employee_id, each.revenue]);
  expect(new Map(analysed)).toEqual(new Map(booked));
  expect(booked.filter(([, amount]) => amount > 500)).toHaveLength(4);
});

it('"Check your mail" leads a guest to the inbox, whose link confirms the booking', async () => {
  await page.goto(frontPage().href);
  await askForATime('pat@example.com');
  await page.getByRole('link', { name: "Open the demo's inbox" }).click();

  const link = page.getByRole('article').filter({ hasText: 'pat@example.com' }).getByRole('link').first();
  await link.waitFor();
  expect(await barriersOf(page, 'light')).toEqual([]);

  await link.click();
  await press('Confirm booking');
  await page.getByRole('heading', { name: 'Your appointment' }).waitFor();
});

it.each([
  ['a customer', 'Appointments'],
  ['a barber', 'Hours'],
  ['the owner', 'Shop'],
])('one click enters the shop as %s, whose menu has %s', async (role, entry) => {
  await page.goto(frontPage().href);
  await press(`Enter as ${role}`);

  await expect.poll(() => page.getByRole('banner').innerText()).toContain(entry);
});

it("the console lists a visitor's sign-in, but not the front page's polling of the demo", async () => {
  await page.goto(new URL('/requests?service=authen', frontPage()).href);
  await page.getByRole('link', { name: 'POST /rpc/demoLink' }).first().waitFor();

  expect(await page.locator('main').innerText()).not.toContain('demoAccounts');
});

it('without a console, a later start names the mail folder, to which the page refers', async () => {
  await start('false');
  expect(up.out).toMatch(/mails are files in .*\.holdfast\/mail\n/);

  page = await browser.newPage({ locale: 'en-US' });
  await askForATime('sam@example.com');
  await page.getByText('in the folder that the terminal names').waitFor();
});

it('the printed link signs the owner in, and a managed shop has no inbox and no entrance', async () => {
  const headers = await signInByPrintedLink();
  const body = JSON.stringify({ mode: 'managed', keep_barber_ids: [] });
  expect((await fetch(`${gateway}/authen/mode`, { method: 'POST', headers, body })).status).toBe(204);

  await start('{ port: 0 }');
  const { origin, search } = frontPage();
  const demo = `${origin}/api/showcases/barbershop/demo`;
  const entered = await fetch(`${demo}/demo-owner${search}`, { method: 'POST', headers: { origin } });

  expect(await (await fetch(demo + search)).json()).toEqual({});
  expect(await entered.text()).toContain('not an account of a demo');
  expect(up.out).not.toContain('/link#');
});
