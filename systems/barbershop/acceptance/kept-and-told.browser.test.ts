import { openBrowser } from 'holdfast/service/testing/browser';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { allDayWorkingHours } from '../testing/booking.ts';
import { accountOf, password, shopSettings, visitorAt } from '../testing/managed-shop.ts';
import { personAt } from '../testing/person.ts';
import { cut, smallShopOn } from '../testing/small-shop.ts';
import { hold, walkIn } from '../testing/steps.ts';
import { BrowserUser } from '../testing/visitor.ts';

/** The pages keep what a person has, and say what has happened. */

const shop = smallShopOn();
let browser: Browser;
let barber: Awaited<ReturnType<typeof shop.newBarber>>;

beforeAll(async () => {
  browser = await openBrowser();
  barber = await shop.newBarber('Jun');
  await shop.owner.saveSettings({ ...shopSettings, cutoff_hours: 24 });
});
afterAll(() => browser?.close());

async function come(path, username = undefined, { locale = 'en-GB', width = 390 } = {}) {
  const visitor = await BrowserUser.come(shop.gateway, browser, width, locale);
  onTestFinished(() => visitor.context.close());
  await visitor.context.addInitScript((offsetMs) => {
    const { now } = Date;
    Date.now = () => now() + offsetMs;
  }, shop.nowMs() - Date.now());
  await visitor.open(path);

  const person = personAt(visitor, true);
  if (username !== undefined) await person.submit({ Username: username, Password: password }, 'Sign in');
  return { ...person, open: (next) => visitor.page.goto(`${shop.gateway}/barbershop${next}`) };
}

async function newCustomer(username) {
  const email = `${username}@example.com`;
  await shop.guest.authen.signUp(accountOf(username));
  const { token } = await shop.guest.authen.signIn({ username, password });
  const customer = visitorAt(shop.gateway, async () => ({ authorization: `Bearer ${token}` }));
  await customer.authen.setEmail({ email });
  await customer.authen.verifyEmail((await shop.mail.next(email, 'Confirm your email')).access);
  return customer;
}

const ownerAtCalendar = (days) => come(`/calendar?date=${shop.date(days)}`, 'olga', { width: 1280 });
const visitsIn = (page) => page.locator('.track').getByRole('button', { name: 'Walk-in' });
const dialogCloses = ({ page }) => page.getByRole('dialog').waitFor({ state: 'hidden' });

it("saves only the owner's edits of hours, details, a service and the look", async () => {
  const { owner } = shop;
  const { id } = await shop.newBarber('Max');
  const storedHours = async () => (await owner.shop()).barbers.find((each) => each.id === id).hours;
  const olga = await come(`/hours/${id}`, 'olga');
  await olga.press('Add a date');
  const week = { ...allDayWorkingHours.week, mon: [] };
  await owner.saveHours({ id, hours: { ...allDayWorkingHours, week, dates: { [shop.date(8)]: [] } } });
  await olga.submit({ Date: shop.date(9), 'Working hours': '10-12' }, 'Save changes');
  await dialogCloses(olga);
  const dates = { [shop.date(8)]: [], [shop.date(9)]: [['10:00', '12:00']] };
  expect(await storedHours()).toEqual({ ...allDayWorkingHours, week, dates });

  await olga.submit({ Tuesday: '9-17' }, 'Save working hours');
  await olga.inspect('merged-hours', 'Saved. Customers');
  expect(await storedHours()).toMatchObject({ week: { ...week, tue: [['09:00', '17:00']] }, dates });
  expect(await olga.page.getByLabel('Monday').inputValue()).toBe('');

  await olga.open('/shop');
  await olga.page.getByLabel('Address', { exact: true }).fill('2 Low St');
  const meanwhile = { phone: '555 0100', country: 'GB', rating_mails: false };
  await owner.saveSettings({ ...shopSettings, ...meanwhile });
  await olga.press('Save shop');
  await olga.sees('Saved.');
  expect((await owner.shop()).settings).toMatchObject({ ...meanwhile, address: '2 Low St' });

  await olga.follow('Services');
  await olga.press('Edit');
  const barber_terms = [{ employee_id: id, minutes: null, price: 31 }];
  await owner.saveService({ ...cut, id: 1, price: 25, barber_terms });
  await olga.submit({ Group: 'Hair' }, 'Save service');
  await dialogCloses(olga);
  expect((await owner.shop()).services).toMatchObject([{ group: 'Hair', price: 25, barber_terms }]);

  await olga.follow('Look and legal');
  await olga.page.getByLabel('Page title').fill('Sharp');
  await owner.saveFace({ title: '', colour: null, privacy: 'Private', imprint: '' });
  await olga.press('Save changes');
  await olga.sees('Saved.');
  expect((await owner.shop()).face).toMatchObject({ title: 'Sharp', has_privacy: true });
});

it('keeps a change that somebody else saves while its own save is on the way', async () => {
  const { owner } = shop;
  const { id } = await shop.newBarber('Noa');
  const olga = await come(`/hours/${id}`, 'olga');
  const overtake = (url, change) =>
    olga.page.route(url, (route) => change().then(() => route.continue()), { times: 1 });

  const week = { ...allDayWorkingHours.week, mon: [] };
  await overtake('**/barbers/*/hours', () =>
    owner.saveHours({ id, hours: { ...allDayWorkingHours, week } }),
  );
  await olga.press('Add a date');
  await olga.submit({ Date: shop.date(9), 'Working hours': '10-12' }, 'Save changes');
  await dialogCloses(olga);
  expect((await owner.shop()).barbers.find((each) => each.id === id).hours).toMatchObject({
    week,
    dates: { [shop.date(9)]: [['10:00', '12:00']] },
  });

  const beard = { ...cut, name: 'Beard', barber_ids: [] };
  for (const service of [beard, { ...beard, name: 'Dye' }]) await owner.saveService(service);
  const services = async () => (await owner.shop()).services;
  const rowOf = (name) => olga.page.getByRole('listitem').filter({ hasText: name });
  await olga.open('/shop/services');
  await overtake('**/services/order', () => owner.orderServices({ ids: [2, 1, 3] }));
  await rowOf('Dye').getByRole('button', { name: 'Move up' }).click();
  await expect.poll(services).toMatchObject([{ name: 'Beard' }, { name: 'Dye' }, { name: 'Cut' }]);

  await rowOf('Beard').getByRole('button', { name: 'Edit' }).click();
  await olga.tick('Noa');
  await overtake('**/booking/services', () =>
    owner.saveService({ ...beard, id: 2, barber_ids: [barber.id] }),
  );
  await olga.press('Save service');
  await dialogCloses(olga);
  expect((await services())[0].barber_ids).toEqual([barber.id, id]);
  for (const added of [2, 3]) await owner.removeService({ id: added });
});

it('refuses each kind of save that names an old revision', async () => {
  const { owner } = shop;
  const { revision } = await barber.shopRevision();
  const face = { title: 'Newer', colour: null, privacy: '', imprint: '' };
  await owner.saveFace({ ...face, revision });

  for (const save of [
    () => owner.saveFace({ ...face, revision }),
    () => owner.saveSettings({ ...shopSettings, revision }),
    () => owner.saveService({ ...cut, id: 1, revision }),
    () => owner.orderServices({ ids: [1], revision }),
    () => barber.saveHours({ id: barber.id, hours: allDayWorkingHours, revision }),
  ])
    await expect(save()).rejects.toThrow('has just changed the shop');
});

async function guestAtTimes() {
  const guest = await come(`/book/${barber.id}`);
  await guest.tick('Cut');
  await guest.press('Continue');
  return guest;
}

const heldTimes = async () =>
  (await shop.owner.calendar({ from: shop.date(0) })).visits
    .filter((visit) => visit.held_until !== null)
    .map((visit) => visit.starts_at.slice(11, 16));

it('keeps a held time until another is held, also after a lost response', async () => {
  const guest = await guestAtTimes();
  const { page } = guest;
  const loseNextResponse = () =>
    page.route('**/visits', (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await guest.press('18:00');
  await loseNextResponse();
  await guest.submit({ 'Your name': 'Lou', Email: 'lou@example.com' }, 'Book this time');
  await guest.sees('cannot be reached');
  await guest.submit({ Phone: '0171 234567' }, 'Book this time');
  await guest.sees('Check your mail');
  expect(await heldTimes()).toEqual(['18:00']);

  await page.goBack();
  await guest.press('20:00');
  await guest.sees('Your name');
  await shop.owner.enter(walkIn(barber, shop.at('20:00', 0)));
  await guest.press('Book this time');
  await guest.sees('This slot is taken.');
  await guest.sees('We are holding');
  expect(await heldTimes()).toEqual(['18:00']);

  await guest.press('Book another time');
  await guest.press('21:00');
  await loseNextResponse();
  await guest.press('Book this time');
  await guest.sees('cannot be reached');
  await page.reload();
  await guest.sees('Check your mail');
  expect(await heldTimes()).toEqual(['21:00']);
});

it('books after an invalid request has got no response', async () => {
  const guest = await guestAtTimes();
  await guest.press('22:00');
  await guest.page.route('**/visits', (route) => route.abort(), { times: 1 });
  await guest.submit({ 'Your name': 'Mo', Email: 'mo@example' }, 'Book this time');
  await guest.sees('cannot be reached');

  await guest.submit({ Email: 'mo@example.com' }, 'Book this time');
  await guest.sees('Check your mail');
});

it('offers no time of the former day while another loads', async () => {
  const { page, sees } = await guestAtTimes();
  const times = page.getByRole('group', { name: 'Free times' });
  await times.waitFor();
  const mayRespond = Promise.withResolvers();
  await page.route('**/times?*', (route) => mayRespond.promise.then(() => route.continue()));

  await page.getByLabel('Go to date').fill('2097-02-04');
  await times.waitFor({ state: 'detached' });
  mayRespond.resolve();
  await sees('4 February');
  await times.waitFor();
});

it("offers the desk no time and no visit of the former day while another's load", async () => {
  for (const time of ['10:00', '11:00']) await shop.owner.enter(walkIn(barber, shop.at(time, 30)));
  const olga = await ownerAtCalendar(30);
  const { page } = olga;
  const dialog = page.getByRole('dialog');

  for (const [task, url, choices] of [
    ['Move', '**/desk/times?*', dialog.getByRole('group', { name: 'Free times' })],
    ['Swap', `**/calendar?*${shop.date(31)}*`, dialog.getByLabel('Swap with')],
  ]) {
    await visitsIn(page).first().press('Enter');
    await olga.press(task);
    await choices.waitFor();
    const mayRespond = Promise.withResolvers();
    await page.route(url, (route) => mayRespond.promise.then(() => route.continue()));

    await dialog.getByLabel('Date').fill(shop.date(31));
    await choices.waitFor({ state: 'detached' });
    mayRespond.resolve();
    await choices.waitFor();
    await page.reload();
  }
});

it('warns of the cut-off on the page of a held time, and writes no second full stop', async () => {
  await hold(shop, barber, '16:00', 'gus@example.com', { starts_at: shop.at('16:00', 0) });
  const { id, token } = (await shop.mail.next('gus@example.com', 'Please confirm')).access;
  const guest = await come(`/visit/${id}#${token}`, undefined, { locale: 'en-CA' });
  await guest.inspect('held-past-cutoff', 'This time is so soon');
  expect(await guest.page.getByText('We hold it until').innerText()).toMatch(/p\.m\.$/);
});

it("asks to sign in for a visit, and says what is wrong on a customer's pages", async () => {
  const client = await newCustomer('ann');
  const reserve = (time, more) =>
    client.reserve({ service_ids: [1], employee_id: barber.id, starts_at: shop.at(time), ...more });
  const { id } = await reserve('08:00');
  const ofChild = await reserve('10:00', { for_name: 'Tim' });
  await shop.owner.mark({ id: ofChild.id, action: 'cancel' });

  const ann = await come(`/visit/${id}`, 'ann');
  await ann.sees('Your appointment');

  await ann.open('/chats');
  await ann.follow(/^Jun/);
  await ann.sees(/^Cancelled: Thursday,? 10 January.*10:00 \(UTC\) · For Tim$/);
  const composer = ann.page.getByLabel('Message to');
  await composer.focus();
  await ann.page.keyboard.insertText('x'.repeat(2_600));
  await composer.press('Enter');
  await ann.inspect('long-message', 'This message has 2600 characters. Shorten it to 2500');
  expect(await composer.inputValue()).toHaveLength(2_600);

  await ann.open('/account');
  await ann.submit({ 'Current password': 'not mine', 'New password': 'second secret' }, 'Change password');
  await ann.sees('This is not your current password.');
  await ann.press('Delete account');
  await ann.press('Delete it now');
  await ann.inspect('blocked-deletion', 'To delete your account now, cancel these appointments first');
  expect(await ann.page.getByRole('dialog').locator('.name span').allInnerTexts()).toEqual([
    '08:00 – 08:30',
  ]);

  await ann.press('In 30 days');
  await ann.sees('Your account will be deleted on');
  await ann.open('/chats');
  await ann.sees('Your conversations are hidden');
});

it('tells those who wait for a day that is closed, until it opens again', async () => {
  const busy = await shop.newBarber('Busy');
  const dates = { [shop.date()]: [['10:00', '10:30']] };
  await busy.saveHours({ id: busy.id, hours: { ...allDayWorkingHours, dates } });
  const visit = await shop.owner.enter(walkIn(busy, shop.at('10:00')));
  const client = await newCustomer('wes');
  await client.joinWaitingList({ service_ids: [1], employee_id: busy.id, date: shop.date() });

  const day = { starts_at: shop.at('00:00'), ends_at: shop.at('00:00', 4) };
  await shop.owner.addBlock({ employee_id: busy.id, ...day, keep_ids: [visit.id] });
  expect((await shop.mail.next('wes@example.com', 'Closed')).text).toContain('No times are offered');
  const wes = await come('/appointments', 'wes');
  await wes.inspect('closed-day', 'No times are offered');

  await shop.owner.removeBlock((await shop.owner.blocks())[0]);
  expect((await client.myVisits()).waiting[0].is_closed).toBeUndefined();
});

it("explains a swap with a former barber's visit, and lists none of their days off", async () => {
  const { owner } = shop;
  const former = await shop.newBarber('Gone');
  const kept = await owner.enter(walkIn(former, shop.at('10:00', 5)));
  await owner.enter(walkIn(barber, shop.at('12:00', 5)));
  const day = { starts_at: shop.at('00:00', 20), ends_at: shop.at('00:00', 21) };
  await owner.addBlock({ employee_id: former.id, ...day, reason: 'Fishing' });
  await owner.addBlock({ employee_id: null, ...day, reason: 'Holiday' });
  await owner.depart({ id: former.id, keep_ids: [kept.id] });

  const olga = await ownerAtCalendar(5);
  await visitsIn(olga.page).filter({ hasText: '12:00' }).press('Enter');
  await olga.press('Swap');
  await olga.choose('Swap with', `${kept.id}`);
  await olga.inspect('swap-with-former-barber', 'has left. Use Move');

  await olga.open('/shop/closed');
  await olga.sees('Holiday');
  expect(await olga.page.locator('main').innerText()).not.toContain('Fishing');
});
