import { writeFileSync } from 'node:fs';
import type { ServiceProcess } from 'holdfast/service/testing';
import { openBrowser } from 'holdfast/service/testing/browser';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readTranslations } from '../languages/files.ts';
import { allDayWorkingHours } from '../testing/booking.ts';
import { accountOf, password, shopSettings, tokenIn, visitorAt } from '../testing/managed-shop.ts';
import { personAt } from '../testing/person.ts';
import { printedLinkIn, ServedShop } from '../testing/served-shop.ts';
import { dayMs, walkIn } from '../testing/steps.ts';
import { BrowserUser } from '../testing/visitor.ts';

const shop = new ServedShop();
let served: ServiceProcess;
let browser: Browser;
let api: ReturnType<typeof visitorAt>;
let owner: ReturnType<typeof personAt>;

beforeAll(async () => {
  served = await shop.serve();
  browser = await openBrowser();
  const { token } = await visitorAt(served.url).authen.join({
    ...accountOf('olga'),
    token: tokenIn({ url: printedLinkIn(served.lines) }),
  });
  api = visitorAt(served.url, async () => ({ authorization: `Bearer ${token}` }));
  await api.saveSettings(shopSettings);
  await api.saveService({ name: 'Cut', minutes: 30, cleanup_minutes: 0, price: 20, barber_ids: null });
  await api.saveHours({ id: 1, hours: allDayWorkingHours });

  owner = personAt(await BrowserUser.come(served.url, browser, 390), true);
  await open('/account');
  await owner.submit({ Username: 'olga', Password: password }, 'Sign in');
  await owner.sees('signed in as');
});
afterAll(async () => {
  await browser?.close();
  await shop[Symbol.asyncDispose]();
});

const open = (path) => owner.page.goto(`${served.url}/barbershop${path}`);

async function openByCookie(path) {
  await owner.page.evaluate('localStorage.clear()');
  await open(path);
}

it('lists what is missing to go online, until it is mended', async () => {
  async function missing() {
    await open('/shop/online');
    await owner.sees('Public address');
    return owner.page.locator('[data-missing] h3').allTextContents();
  }
  expect(await missing()).toEqual(['Public address', 'Mail', 'Legal texts', 'Backup']);
  expect(await owner.page.locator('.readiness li', { hasText: 'No web server' }).innerText()).toMatch(
    /Not checked yet.*open this page at your public address/s,
  );

  for (const address of ['192.0.2.1', '192.0.2.2'])
    await api.shop(undefined, { headers: { 'x-forwarded-for': address } });
  await api.saveFace({ title: '', colour: null, privacy: 'Private', imprint: 'Olga' });
  expect(await shop.run(['backup', `${shop.folder}/shop.tgz`])).toMatchObject({ code: 0 });
  expect(await missing()).toEqual(['Public address', 'Web server', 'Mail']);
  expect(served.lines.filter((line) => line.includes('HOLDFAST_TRUSTED_PEERS'))).toHaveLength(1);

  writeFileSync(`${shop.folder}/last-backup`, new Date(Date.now() - 3.5 * dayMs).toISOString());
  expect(await missing()).toContain('Backup');
  await owner.inspect('readiness', '3 days ago');
});

it('asks a remembered device for the password before it makes or shows a link', async () => {
  await openByCookie('/shop/team');
  await owner.press('Create invitation');
  await owner.press('Close');
  await owner.sees('Nothing was changed.');
  await owner.press('Create invitation');
  await owner.submit({ Password: 'a guess' }, 'Confirm password');
  await owner.inspect('password', 'Invalid credentials.');
  expect((await api.authen.team()).invitations).toEqual([]);
  await owner.submit({ Password: password }, 'Confirm password');
  await owner.sees('Invitation link');

  const [invitation] = (await api.authen.team()).invitations;
  for (const [path, { url }] of [
    ['/shop/team', invitation],
    ['/hours', await api.renewFeed({ id: 1 })],
  ]) {
    await openByCookie(path);
    await owner.press('Show link');
    await owner.submit({ Password: password }, 'Confirm password');
    expect(await owner.page.locator('[name=url]').inputValue()).toBe(url);
  }
});

it("shows the family's bookings after a block, and cancels those that are ticked", async () => {
  const visits = [];
  for (const [hour, name] of ['Pat', 'Kim', 'Lou'].entries())
    visits.push(
      await api.enter(
        walkIn({ id: 1 }, `2097-01-07T1${hour}:00:00Z`, { customer: { name, email: 'home@example.com' } }),
      ),
    );

  await open(`/customers/${visits[0].customer_id}`);
  await owner.press('Block customer');
  await owner.press('Yes, block customer');
  await owner.inspect('block', 'The block is saved');
  await owner.tick('Lou');
  await owner.press('Save the change');
  await owner.sees('Please call these customers');

  const calendar = await api.calendar({ from: '2097-01-07' });
  expect(calendar.visits.map(({ state }) => state)).toEqual(['cancelled', 'confirmed', 'cancelled']);
});

it('offers to try again when a page cannot be rendered', async () => {
  await owner.page.route('**/authen/staff', (route) => route.fulfill({ json: { staff: null } }));
  await open('/shop/team');
  await owner.sees('Something went wrong on this page.');

  await owner.page.unrouteAll();
  await owner.press('Try again');
  await owner.sees('Invite a barber');
});

it("shows the problems of a sign-in and of a field in the visitor's language, by their codes", async () => {
  const german = await readTranslations('de');
  const page = await browser.newPage({ locale: 'de' });
  await page.route('**/authen/**', async (route) => {
    const response = await route.fetch();
    const body = (await response.text()).replace(/"message":"[^"]*"/g, '"message":"Other words."');
    await route.fulfill({ response, body });
  });
  async function submit(fields) {
    for (const [name, value] of Object.entries(fields)) await page.fill(`[name=${name}]`, value);
    await page.keyboard.press('Enter');
  }

  await page.goto(`${served.url}/barbershop/account`);
  await submit({ username: 'olga', password: 'a guess' });
  await page.getByText(german['Invalid credentials.']).waitFor();

  await page.goto('about:blank');
  await page.goto((await api.authen.invite({})).url);
  await submit({ ...accountOf('bea'), first_name: ' ' });
  await page.getByText(german['This field may not be blank.']).waitFor();
  await submit(accountOf('olga'));
  await page.getByText(german['A user with this username already exists.']).waitFor();
});

it("explains the gateway's refusal of a deletion by its status", async () => {
  await api.authen.signUp(accountOf('cleo'));
  const { user_id: id, token } = await api.authen.signIn(accountOf('cleo'));
  const cleo = visitorAt(served.url, async () => ({ authorization: `Bearer ${token}` }));
  await cleo.reserve({ employee_id: 1, service_ids: [1], starts_at: '2097-01-08T10:00:00Z' });
  await owner.page.route('**/accounts/*', async (route) =>
    route.fulfill({ response: await route.fetch(), json: { detail: 'Other words.' } }),
  );

  await open(`/customers/${id}`);
  await owner.press('Delete customer');
  await owner.press('Yes, delete customer');
  await owner.sees('The user has upcoming appointments.');
});
