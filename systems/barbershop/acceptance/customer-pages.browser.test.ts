import { openBrowser } from 'holdfast/service/testing/browser';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { allDayWorkingHours } from '../testing/booking.ts';
import { password, shopSettings } from '../testing/managed-shop.ts';
import { personAt } from '../testing/person.ts';
import { smallShopOn } from '../testing/small-shop.ts';
import { book, completed, hold, walkIn } from '../testing/steps.ts';
import { BrowserUser } from '../testing/visitor.ts';

const shop = smallShopOn();
let browser: Browser;
let barber: Awaited<ReturnType<typeof shop.newBarber>>;

beforeAll(async () => {
  browser = await openBrowser();
  barber = await shop.newBarber('Jun');
  await shop.owner.saveSettings({ ...shopSettings, cutoff_hours: 24 });
});
afterAll(() => browser?.close());

async function come(path) {
  const visitor = await BrowserUser.come(shop.gateway, browser, 390, 'en-GB');
  onTestFinished(() => visitor.context.close());
  await visitor.context.addInitScript((offsetMs) => {
    const { now } = Date;
    Date.now = () => now() + offsetMs;
  }, shop.nowMs() - Date.now());
  await visitor.open(path);
  const open = (next) => visitor.page.goto(`${shop.gateway}/barbershop${next}`);
  return { ...personAt(visitor, true), open };
}

it('keeps the address of a sign-up, and shows the family before a new address and a deletion', async () => {
  const [former, current] = ['ann@work.example', 'ann@home.example'];
  await book(shop, barber, '10:00', former, { guest: { name: 'Tim Lee', email: former } });
  const spouse = await book(shop, barber, '11:00', former, { guest: { name: 'Joe Lee', email: former } });

  const ann = await come('/signup');
  const form = { 'First name': 'Ann', 'Last name': 'Lee', Username: 'ann', Password: password };
  await ann.submit({ ...form, Email: 'ann@work' }, 'Sign up');
  await ann.inspect('mistyped-address', 'Please correct the marked fields.');

  await ann.page.route('**/authen/email', (route) =>
    route.request().method() === 'POST'
      ? route.fulfill({ status: 503, json: { detail: '' } })
      : route.continue(),
  );
  await ann.submit({ Email: former }, 'Sign up');
  await ann.inspect('unsent-address', 'we could not send the link');
  await ann.page.unrouteAll();
  await ann.press('Send confirmation link');

  const openLink = async (email) =>
    ann.open(`/link#${(await shop.mail.next(email, 'Confirm your email')).access.token}`);
  await openLink(former);
  await ann.press('Confirm address');
  await ann.sees(`Your address is ${former}.`);
  await ann.submit({ 'Email address': current }, 'Send confirmation link');
  await openLink(current);
  await ann.inspect('followers', 'Who moves to the new address with you?');
  await ann.tick('Joe Lee');
  await ann.press('Confirm address');
  expect((await shop.mail.next(current, 'Booked')).text).toContain('Tim Lee');
  await shop.guest.visit(spouse);

  await ann.press('Delete account');
  await ann.inspect('deletion', 'These appointments stay booked');
  expect(await ann.page.getByRole('dialog').getByText(/^For /).allInnerTexts()).toEqual(['For Tim Lee']);
});

it('names no cut-off that has passed, and follows a booking until it is cancelled', async () => {
  const guest = await come(`/book/${barber.id}`);
  await guest.tick('Cut');
  await guest.press('Continue');
  await guest.press('20:00');
  await guest.inspect('past-cutoff', 'This time is so soon');
  await guest.submit({ 'Your name': 'Lou', Email: 'lou@example.com' }, 'Book this time');

  const { code, text, access } = await shop.mail.next('lou@example.com', 'Please confirm');
  expect(text).toContain('This time is so soon');
  await guest.tick('Remember me');
  await guest.submit({ 'Six-digit': code }, 'Confirm booking');
  await guest.sees('You are booked');
  await shop.mail.next('lou@example.com', 'Booked');

  await shop.owner.mark({ id: access.id, action: 'cancel' });
  await guest.page.getByRole('heading', { name: 'Cancelled' }).waitFor();
  await guest.inspect('cancelled-tab', 'Cancelled');

  await guest.open('/book');
  await guest.press('21:00');
  await guest.press('Book this time');
  const { id } = (await shop.mail.next('lou@example.com', 'Booked')).access;
  await shop.owner.mark({ id, action: 'cancel' });
  await guest.page.reload();
  await guest.page.getByRole('heading', { name: 'Cancelled' }).waitFor();
});

it('says how long a time is held, and brings the other times into view on a phone', async () => {
  await hold(shop, barber, '15:00', 'gus@example.com');
  const { id, token } = (await shop.mail.next('gus@example.com', 'Please confirm')).access;
  const guest = await come(`/visit/${id}#${token}`);
  await guest.inspect('held', /We hold it until .*\d:\d\d/);
  await guest.press('Confirm booking');

  await guest.page.setViewportSize({ width: 390, height: 664 });
  await guest.press('Reschedule');
  const firstTime = guest.page.getByRole('button', { name: /^\d+:\d\d$/ }).first();
  const heading = await guest.page.getByRole('heading', { name: 'Choose a time' }).boundingBox();
  const { y, height } = await firstTime.boundingBox();
  expect(heading.y).toBeGreaterThan(0);
  expect(y + height).toBeLessThan(664);
  await guest.inspect('reschedule', 'Choose a time');
});

it('compares an owner who cuts hair with the barbers', async () => {
  const { owner } = shop;
  await owner.saveHours({ id: owner.id, hours: allDayWorkingHours });
  await completed(shop, owner, '11:00', { customer: { name: 'Rae', email: 'rae@example.com' } });
  await shop.guest.rate({ ...(await shop.mail.next('rae@example.com', 'Thank you')).access, stars: 4 });

  await expect
    .poll(async () => {
      await owner.ask('POST', '/analytics/etl/run');
      return (await owner.ask('GET', '/analytics/barbers')).body.barbers;
    })
    .toMatchObject([{ first_name: 'olga', rating: '4.0', completed: 1 }, { first_name: 'Jun' }]);

  const olga = await come('/dashboard');
  await olga.submit({ Username: 'olga', Password: password }, 'Sign in');
  await olga.page.getByRole('rowheader', { name: /^olga/ }).scrollIntoViewIfNeeded();
  await olga.inspect('owner-compared', 'Barbers compared');
});

it('lists a walk-in once it has a name, a phone or an address', async () => {
  const { owner } = shop;
  const listedIds = async () => (await owner.customers({})).map(({ id }) => id);
  const details = [{ name: 'Sam' }, { phone: '0171 234567' }, { email: 'walk@example.com' }];

  for (const [index, known] of details.entries()) {
    const { customer_id: id } = await owner.enter(walkIn(barber, shop.at(`0${index}:00`, 9)));
    expect(await listedIds()).not.toContain(id);
    await owner.saveCustomer({ id, name: 'Walk-in', notes: '', ...known });
    expect(await listedIds()).toContain(id);
  }
});
