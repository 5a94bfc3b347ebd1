import { openBrowser } from 'holdfast/service/testing/browser';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { allDayWorkingHours } from '../testing/booking.ts';
import { accountOf, password, shopSettings, visitorAt } from '../testing/managed-shop.ts';
import { personAt } from '../testing/person.ts';
import { smallShopOn } from '../testing/small-shop.ts';
import { book, completed, dayMs, hold, walkIn } from '../testing/steps.ts';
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

async function come(path, timezoneId = 'UTC') {
  const visitor = await BrowserUser.come(shop.gateway, browser, 390, 'en-GB');
  onTestFinished(() => visitor.context.close());
  const devtools = await visitor.context.newCDPSession(visitor.page);
  await devtools.send('Emulation.setTimezoneOverride', { timezoneId });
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
  await guest.inspect('booked-past-cutoff', 'To change or cancel, please call the shop.');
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

it('releases only a hold by "No, thanks", and claims no release for a dead link', async () => {
  const heldPage = async (time, email) => {
    await hold(shop, barber, time, email);
    const { access } = await shop.mail.next(email, 'Please confirm');
    const guest = await come(`/visit/${access.id}#${access.token}`);
    await guest.sees('Confirm your booking');
    return { guest, access };
  };

  const held = await heldPage('16:00', 'nay@example.com');
  await held.guest.press('No, thanks');
  await held.guest.sees('The time is released.');
  await expect(shop.guest.visit(held.access)).rejects.toMatchObject({ code: 'not_found' });

  const { guest, access } = await heldPage('16:00', 'yea@example.com');
  await guest.page.route('**/decline', (route) => shop.guest.accept(access).then(() => route.continue()));
  await guest.press('No, thanks');
  await guest.inspect('declined-late', 'This booking was confirmed meanwhile');
  const { state, customer_id: id } = await shop.guest.visit(access);
  expect(state).toBe('confirmed');

  await shop.owner.saveCustomer({ id, name: 'Gus Guest', email: 'yes@example.com', notes: '' });
  await guest.page.reload();
  await guest.inspect('dead-link', 'That cancels no confirmed appointment');
  expect(await guest.page.locator('main').innerText()).not.toContain('released');
});

it('warns before a visit is rescheduled into the cut-off', async () => {
  const { id, token } = await book(shop, barber, '17:00', 'soon@example.com', {
    starts_at: shop.at('17:00', 1),
  });
  const guest = await come(`/visit/${id}#${token}`);
  await guest.press('Reschedule');
  await guest.press('18:00');
  await guest.sees('This replaces');
  expect(await guest.page.getByRole('dialog').innerText()).not.toContain('so soon');

  await guest.page.keyboard.press('Escape');
  await guest.press('09:00');
  await guest.inspect('reschedule-into-cutoff', 'This time is so soon');
});

/** A customer with a confirmed address, and their client. */
async function newCustomer(username, email) {
  await shop.guest.authen.signUp(accountOf(username));
  const { token } = await shop.guest.authen.signIn({ username, password });
  const customer = visitorAt(shop.gateway, async () => ({ authorization: `Bearer ${token}` }));
  await customer.authen.setEmail({ email });
  await customer.authen.verifyEmail((await shop.mail.next(email, 'Confirm your email')).access);
  return customer;
}

it('reports a changed password as changed, also after the address of the sign-in has changed', async () => {
  const client = await newCustomer('pia', 'pia@old.example');
  const pia = await come('/account');
  await pia.submit({ Username: 'pia@old.example', Password: password }, 'Sign in');
  await pia.sees(/signed in as pia ·/);
  await client.authen.setEmail({ email: 'pia@new.example' });
  await client.authen.verifyEmail((await shop.mail.next('pia@new.example', 'Confirm your email')).access);

  await pia.submit({ 'Current password': password, 'New password': 'second secret' }, 'Change password');
  await pia.sees('Changed. Other devices have to sign in again.');

  await pia.page.route('**/authen/signin', (route) => route.abort());
  await pia.submit({ 'Current password': 'second secret', 'New password': password }, 'Change password');
  await pia.inspect('password-changed', 'Your password is changed. Sign in with the new one.');
});

it('says at a sign-up that the address is needed, and that its mail must be opened', async () => {
  const { settings } = await shop.guest.shop();
  await shop.owner.saveSettings({ ...settings, verified_email_required: true });
  onTestFinished(() => shop.owner.saveSettings({ ...settings, verified_email_required: false }));

  const una = await come('/signup');
  await una.inspect('address-needed', 'which you must open before you can book');
  expect(await una.page.locator('form').innerText()).not.toContain('optional');
  const form = { 'First name': 'Una', 'Last name': 'Lee', Username: 'una', Password: password };
  await una.submit({ ...form, Email: 'una@example.com' }, 'Sign up');
  await una.inspect('unopened-link', 'Open the link that we sent to una@example.com.');
});

it('names whom a waiting entry is for', async () => {
  const busy = await shop.newBarber('Busy');
  const week = Object.fromEntries(
    Object.keys(allDayWorkingHours.week).map((day) => [day, [['10:00', '10:30']]]),
  );
  await busy.saveHours({ id: busy.id, hours: { ...allDayWorkingHours, week } });
  await shop.owner.enter(walkIn(busy, shop.at('10:00')));
  const parent = await newCustomer('wes', 'wes@example.com');
  await parent.joinWaitingList({
    service_ids: [1],
    employee_id: busy.id,
    date: shop.date(),
    for_name: 'Kid',
  });

  const wes = await come('/appointments');
  await wes.submit({ Username: 'wes', Password: password }, 'Sign in');
  await wes.inspect('waiting-for', 'You are on the waiting list');
  expect(await wes.page.locator('.rows li').innerText()).toContain('For Kid');
});

// This test comes last, because it moves the clock.
it('lists the visits that a later deletion cancels, in its dialog and in one mail', async () => {
  const email = 'del@example.com';
  const client = await newCustomer('del', email);
  const reserve = (time, days) =>
    client.reserve({ service_ids: [1], employee_id: barber.id, starts_at: shop.at(time, days) });
  await reserve('08:00', 20);
  const later = [await reserve('13:00', 35), await reserve('14:00', 45)];

  const del = await come('/account', 'Pacific/Auckland');
  await del.submit({ Username: 'del', Password: password }, 'Sign in');
  await del.press('Delete account');
  await del.inspect('deletion-cancels', 'These appointments are cancelled when your account is deleted');
  const listed = await del.page.getByRole('dialog').locator('.name span').allInnerTexts();
  expect(listed).toEqual(['13:00 – 13:30', '14:00 – 14:30']);

  await del.press('In 30 days');
  const { text } = await shop.mail.next(email, 'Deleting your account');
  expect(text.match(/\d+:\d\d(?=: Cut)/g)).toEqual(['13:00', '14:00']);
  const [, day, hour] = /deleted on \D*(\d+ \w+).*?(\d+):\d\d/.exec(text);
  await del.sees(new RegExp(`Your account will be deleted on .*${day} at ${hour}:`));
  await del.inspect('deletion-pending', 'These appointments are cancelled');

  await shop.pass(31 * dayMs);
  const visitsOf = async (days) => (await shop.owner.calendar({ from: shop.date(days - 31) })).visits;
  await expect
    .poll(() => visitsOf(35))
    .toMatchObject([{ id: later[0].id, state: 'cancelled', customer: 'Deleted customer' }]);
  expect(await shop.owner.customers({ text: email })).toEqual([]);
});
