import { openBrowser } from 'holdfast/service/testing/browser';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { demo } from '../demo/demo.ts';
import { DemoClient } from '../demo/guest.ts';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { testBarberBen, testCustomer } from '../testing/page-users.ts';
import { BrowserUser } from '../testing/visitor.ts';
import { pageSessionAcceptance } from './testing/page-session.ts';

/** Tests the web front end in a real browser against the whole barbershop. */

const script = '<img src=x onerror=alert(1)>';

let shop: BarbershopUnderTest;
let gateway: string;
let browser: Browser;
let ofBen: DemoClient;
let barber: BrowserUser;

beforeAll(async () => {
  [shop, browser] = await Promise.all([BarbershopUnderTest.startSmall({}, { chat: 3 }), openBrowser()]);
  gateway = `http://${shop.gateway}`;
  await demo({ addressOf: () => gateway, print: () => {} });
  ofBen = await DemoClient.signUp(gateway, testBarberBen);
  barber = await BrowserUser.come(gateway, browser);
  await barber.signIn(testBarberBen);
});

afterAll(async () => {
  await browser?.close();
  await shop?.stop();
});

it("serves the booking addresses from the gateway's own files, so that they need no service", async () => {
  const pageAt = async (path: string) => (await fetch(`${gateway}/barbershop${path}`)).text();
  const file = await pageAt('/index.html');
  expect(file).toContain('<div id="page">');
  for (const path of ['/', '/book', '/book/2']) expect(await pageAt(path)).toBe(file);
});

it('a fresh barbershop shows the demo users, chats and ratings', async () => {
  const rosa = await BrowserUser.come(gateway, browser, 375);
  await rosa.signIn({ username: 'rosa', password: 'barbershop' }, '/chats');
  await rosa.page
    .getByRole('link', { name: /Carl Berg.*Can I come a little later today\? 1 unread/ })
    .waitFor();
  await rosa.open('/barbers');
  await rosa.page.getByText('4.8 of 5 stars').waitFor();
  expect(rosa.complaints).toEqual([]);
  await rosa.context.close();
});

it('two users see every message once and in order despite going offline and instance kills', async () => {
  const person = testCustomer('dunn', '<b>Anna</b>', 'Dunn');
  await DemoClient.signUp(gateway, person);
  const anna = await BrowserUser.come(gateway, browser);
  await anna.signIn(person, '/barbers');
  await anna.page.getByRole('button', { name: 'Talk Ben' }).click();
  await anna.say(script);
  await expect.poll(() => anna.said()).toEqual([script]);

  await barber.page.getByRole('link', { name: /^Chats 1 unread/ }).waitFor();
  await barber.openChat('<b>Anna</b> Dunn');
  await expect.poll(() => barber.said()).toEqual([script]);
  await anna.page.getByText('is here').waitFor();
  await anna.page.getByText('Read', { exact: true }).waitFor();
  await barber.page.getByLabel(/^Message to/).pressSequentially('Hm');
  await anna.page.getByText('is typing').waitFor();

  await anna.context.setOffline(true);
  await anna.page.getByText('No connection. Go on writing').waitFor();
  for (const text of ['are you there?', 'I wait']) await anna.say(text);
  for (const text of ['Hello', 'Saturday?', 'At ten?']) await barber.say(text);
  await expect.poll(() => barber.said()).toEqual([script, 'Hello', 'Saturday?', 'At ten?']);
  expect(await anna.page.getByText('Not sent yet').count()).toBe(2);
  await anna.context.setOffline(false);
  const all = [script, 'Hello', 'Saturday?', 'At ten?', 'are you there?', 'I wait'];
  await expect.poll(() => anna.said()).toEqual(all);
  await expect.poll(() => barber.said()).toEqual(all);
  expect(await anna.page.getByText('Not sent yet').count()).toBe(0);
  await anna.page.reload();
  await expect.poll(() => anna.said()).toEqual(all);

  await Promise.all([shop.kill('chat-1'), shop.kill('chat-2')]);
  await Promise.all([anna.say('Ten is fine'), barber.say('Or eleven')]);
  await expect.poll(async () => (await anna.said()).length).toBe(all.length + 2);
  const said = await anna.said();
  expect(new Set(said)).toEqual(new Set([...all, 'Ten is fine', 'Or eleven']));
  await expect.poll(() => barber.said()).toEqual(said);
  expect(await anna.page.getByText('Not sent yet').count()).toBe(0);
  expect([anna.complaints, barber.complaints]).toEqual([[], []]);
  await anna.context.close();
});

it('replaces a WebSocket that goes silent without closing', async () => {
  const person = testCustomer('gwen', 'Gwen', 'Hall');
  const guest = await DemoClient.signUp(gateway, person);
  const chat = await guest.talkTo(ofBen);
  const gwen = await BrowserUser.come(gateway, browser);
  let isDead = false;
  await gwen.page.routeWebSocket(/\/chat\/chat\//, (socket) => {
    const server = socket.connectToServer();
    const dies = !isDead;
    server.onMessage((frame) => {
      if (!(dies && isDead)) socket.send(frame);
    });
  });
  await gwen.signIn(person);
  await gwen.openChat('Ben Kowalski');
  await gwen.say('Hello');
  await expect.poll(() => gwen.page.getByText('Not sent yet').count()).toBe(0);
  isDead = true;
  await ofBen.say(chat, 'Hello Gwen');
  // The page polls the chat list periodically and whenever it becomes visible.
  await gwen.page.evaluate("void document.dispatchEvent(new Event('visibilitychange'))");
  await expect.poll(() => gwen.said()).toEqual(['Hello', 'Hello Gwen']);
  await gwen.context.close();
});

it('a chat reconnects when another tab replaces the token during the reconnection', async () => {
  const person = testCustomer('hugo', 'Hugo', 'Lind');
  const guest = await DemoClient.signUp(gateway, person);
  const chat = await guest.talkTo(ofBen);
  const hugo = await BrowserUser.come(gateway, browser);
  await hugo.signIn(person);
  await hugo.openChat('Ben Kowalski');
  await hugo.page.getByText('Nothing said yet. Say hello.').waitFor();
  const other = await hugo.context.newPage();
  await other.goto(`${gateway}/barbershop/account`);
  await hugo.page.evaluate("void addEventListener('storage', () => { globalThis.hasHeard = true; })");
  let refused = 0;
  await hugo.page.route('**/chats/ticket?*', async (route) => {
    if (refused++ > 0) return route.continue();
    // Simulate a password change in the other tab. This tab learns the new token before it gets the 401.
    await other.evaluate(`{
      const session = JSON.parse(localStorage.getItem('barbershop.session'));
      localStorage.setItem('barbershop.session', JSON.stringify({ ...session, token: session.token + ' ' }));
    }`);
    await expect.poll(() => hugo.page.evaluate('globalThis.hasHeard')).toBe(true);
    return route.fulfill({ status: 401, json: { detail: 'Invalid auth. credentials.' } });
  });
  await hugo.page.evaluate("dispatchEvent(new Event('offline'))");
  await expect.poll(() => refused).toBeGreaterThan(0);
  await ofBen.say(chat, 'Hello Hugo');
  await expect.poll(() => hugo.said()).toEqual(['Hello Hugo']);
  await hugo.context.close();
});

it('loads older messages on scrolling up', async () => {
  const person = testCustomer('dora', 'Dora', 'Maar');
  const texts = Array.from({ length: 120 }, (_, index) => `Message ${index + 1}`);
  const guest = await DemoClient.signUp(gateway, person);
  const chat = await guest.talkTo(ofBen);
  await guest.say(chat, ...texts);
  const dora = await BrowserUser.come(gateway, browser);
  await dora.signIn(person);
  await dora.openChat('Ben Kowalski');
  await expect.poll(() => dora.said()).toEqual(texts.slice(-50));
  const messages = dora.page.getByRole('region', { name: 'Messages' });
  for (const count of [100, 120]) {
    await messages.evaluate((box) => box.scrollTo({ top: 0 }));
    await expect.poll(async () => (await dora.said()).length).toBe(count);
    // The reader's scroll position is preserved.
    expect(await messages.evaluate((box) => box.scrollTop)).toBeGreaterThan(500);
  }
  expect(await dora.said()).toEqual(texts);
  await ofBen.say(chat, 'You talk a lot');
  await dora.say('I do');
  await expect.poll(async () => (await dora.said()).slice(-2)).toEqual(['You talk a lot', 'I do']);
  // Only the messages scroll, not the page around them.
  expect(await dora.page.evaluate('document.documentElement.scrollHeight - innerHeight')).toBe(0);
  await dora.context.close();
});

pageSessionAcceptance(() => ({ gateway, browser }));

/** With SCREENSHOTS set to a folder, it also saves what the page looks like. */
async function inspect(visitor: BrowserUser, name: string): Promise<void> {
  const { page } = visitor;
  expect(await visitor.barriers('light')).toEqual([]);
  expect(await page.evaluate('document.documentElement.scrollWidth - innerWidth')).toBe(0);
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}.png` });
}

it('a barber sets hours and confirms what a customer books, who later cancels and leaves', async () => {
  const people = [
    { ...testBarberBen, username: 'otto', first_name: 'Otto' },
    testCustomer('lena', 'Lena', 'Moss'),
  ] as const;
  for (const person of people) await DemoClient.signUp(gateway, person);
  const otto = await BrowserUser.come(gateway, browser, 800);
  const lena = await BrowserUser.come(gateway, browser, 375);
  const press = ({ page }: BrowserUser, name: string | RegExp) =>
    page.getByRole('button', { name }).click();
  await otto.signIn(people[0], '/appointments');
  await otto.page.getByRole('link', { name: 'Set your working hours' }).click();
  await otto.page.getByLabel('Monday').fill('mornings');
  await otto.page.getByLabel('Price').fill('20');
  await press(otto, 'Save working hours');
  await otto.page.locator('.problem', { hasText: 'Write hours as “7:30-16:00”' }).waitFor();
  await inspect(otto, 'hours');
  await otto.page.getByLabel('Monday').fill('9:00-11:00, 13:00-15:00');
  await press(otto, 'Save working hours');
  await otto.page.getByText('Saved.').waitFor();

  await lena.signIn(people[1], '/barbers');
  await press(lena, 'Book Otto');
  await lena.page.getByLabel('Go to date').fill('2097-01-07');
  await lena.page.getByText('January 7, 2097').waitFor();
  const times = lena.page.getByRole('group', { name: 'Free times' }).getByRole('button');
  await expect.poll(() => times.count()).toBe(8);
  await times.nth(1).click();
  await inspect(lena, 'slots');
  await press(lena, 'Book this time');
  await lena.page.getByText(/2097.*Waiting for the barber.*Otto Kowalski.*€20/).waitFor();
  await otto.open('/appointments');
  await press(otto, /^Lena Moss/);
  await press(otto, /^Confirm$/);
  await otto.page.getByText('To confirm').waitFor({ state: 'hidden' });
  await inspect(otto, 'appointments');
  await otto.openChat('Lena Moss');
  await expect
    .poll(() => otto.said())
    .toEqual(
      ['Request received', 'Confirmed'].map((news) =>
        expect.stringMatching(`^${news}: Monday, January 7, 2097, 9:30`),
      ),
    );

  await lena.open('/account');
  await press(lena, 'Delete account');
  await press(lena, 'Delete it now');
  await lena.page.getByText('The user has upcoming appointments.').waitFor();
  await lena.page.getByText('To delete your account now, cancel these').waitFor();
  await inspect(lena, 'deletion');
  await press(lena, 'In 30 days');
  await lena.page.getByText('Your account will be deleted on').waitFor();
  await lena.open('/account');
  await lena.page.getByRole('button', { name: 'Keep my account' }).scrollIntoViewIfNeeded();
  await inspect(lena, 'grace');
  await press(lena, 'Keep my account');
  await lena.page.getByText('Your account, appointments and conversations are deleted').waitFor();
  await lena.open('/appointments');
  await lena.page.getByRole('link', { name: 'Reschedule or cancel' }).click();
  await press(lena, 'Cancel appointment');
  await press(lena, 'Yes, cancel');
  await lena.page.getByText('Cancelled').waitFor();
  await lena.open('/account');
  await press(lena, 'Delete account');
  await press(lena, 'Delete it now');
  await lena.page.getByText('Your account is deleted').waitFor();
  await otto.open('/customers');
  await otto.page.getByText('Customers appear here').waitFor();
  await Promise.all([otto.context.close(), lena.context.close()]);
});

it('every view is accessible and fits the screen, in light and dark mode at all widths', async () => {
  const { page } = barber;
  const sizes = [
    [320, 'light'],
    [768, 'dark'],
    [1280, 'light'],
  ] as const;
  const finn = await DemoClient.signUp(gateway, testCustomer('finn', 'Finn', 'Olsen'));
  await finn.say(await finn.talkTo(ofBen), 'Hello');
  await barber.openChat('Finn Olsen');
  const chat = page.url().replace(/.*barbershop/, '');
  for (const place of ['/barbers', '/account', '/appointments/hours', chat]) {
    await barber.open(place);
    for (const [width, scheme] of sizes) {
      await page.setViewportSize({ width, height: 700 });
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
      expect(await barber.barriers(scheme)).toEqual([]);
    }
    // Overflowing content scrolls within the page.
    await page.setViewportSize({ width: 768, height: 200 });
    expect(await page.evaluate('document.documentElement.scrollHeight')).toBe(200);
  }
  const stranger = await BrowserUser.come(gateway, browser, 375);
  for (const place of ['/', '/signup']) {
    await stranger.open(place);
    for (const scheme of ['light', 'dark'] as const) expect(await stranger.barriers(scheme)).toEqual([]);
  }
  expect([barber.complaints, stranger.complaints]).toEqual([[], []]);
  await stranger.context.close();
});
