import { openBrowser } from 'holdfast/service/testing/browser';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { allDayWorkingHours } from '../testing/booking.ts';
import { password, shopSettings } from '../testing/managed-shop.ts';
import { personAt } from '../testing/person.ts';
import { cut, smallShopOn } from '../testing/small-shop.ts';
import { walkIn } from '../testing/steps.ts';
import { BrowserUser } from '../testing/visitor.ts';
import { calendarLayoutAcceptance } from './testing/calendar-layout.ts';
import { deskDialogAcceptance } from './testing/desk-dialogs.ts';
import { deskEntryAcceptance } from './testing/desk-entries.ts';
import { guestCodeAcceptance } from './testing/guest-code.ts';

const shop = smallShopOn();
const time_zone = 'Europe/London';
let browser: Browser;
let owner: ReturnType<typeof personAt>;
let jun: Awaited<ReturnType<typeof shop.newBarber>>;
let max: typeof jun;

async function come(width) {
  const visitor = await BrowserUser.come(shop.gateway, browser, width, 'en-GB');
  await visitor.context.addInitScript((offsetMs) => {
    const { now } = Date;
    Date.now = () => now() + offsetMs;
  }, shop.nowMs() - Date.now());
  return visitor;
}

beforeAll(async () => {
  browser = await openBrowser();
  await shop.owner.saveSettings({ ...shopSettings, time_zone });
  jun = await shop.newBarber('Jun');
  max = await shop.newBarber('Max');
  for (const { id } of [jun, max]) {
    const week = Object.fromEntries(
      Object.keys(allDayWorkingHours.week).map((day) => [day, [['09:00', '17:00']]]),
    );
    await shop.owner.saveHours({ id, hours: { time_zone, slot_minutes: 30, price: 20, week } });
  }
  await shop.owner.saveService({
    ...cut,
    id: 1,
    barber_terms: [{ employee_id: max.id, minutes: 45, price: 32 }],
  });

  const visitor = await come(1280);
  await visitor.signIn({ username: 'olga', password }, '/calendar');
  owner = personAt(visitor, true);
});
afterAll(() => browser?.close());

const open = (path) => owner.page.goto(`${shop.gateway}/barbershop${path}`);
const entryOf = (name) => owner.page.locator('.track').getByRole('button', { name });
const dialogCloses = () => owner.page.getByRole('dialog').waitFor({ state: 'hidden' });

const enter = (barber, starts_at, name, more = {}) =>
  shop.owner.enter(walkIn(barber, starts_at, { customer: { name, ...more }, outside_hours: true }));

const stored = async ({ id, customer_id }) =>
  (await shop.owner.customer({ id: customer_id })).visits.find((visit) => visit.id === id);

/** The middle of an element, and the point that lies some minutes and columns from it. */
async function wayOf(element, { minutes = 0, columns = 0 }) {
  await element.scrollIntoViewIfNeeded();
  const box = await element.boundingBox();
  const cell = await owner.page.locator('.cell').first().boundingBox();
  const from = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  return { from, to: { x: from.x + columns * cell.width, y: from.y + (minutes / 30) * cell.height } };
}

async function drag(element, distance, beforeRelease = async () => {}) {
  const { mouse } = owner.page;
  const { from, to } = await wayOf(element, distance);
  await mouse.move(from.x, from.y);
  await mouse.down();
  await mouse.move(to.x, to.y, { steps: 4 });
  await beforeRelease();
  await mouse.up();
}

it("moves a visit to another barber by mouse, on that barber's terms, and changes its length", async () => {
  const visit = await enter(jun, shop.at('10:00', 1), 'Ann', { email: 'ann@example.com' });
  await open(`/calendar?date=${shop.date(1)}`);

  await drag(entryOf('Ann'), { minutes: 60, columns: 1 }, () => owner.sees('11:00 – 11:30'));
  await owner.tick(/Max.*45 min, €32/);
  await owner.sees('11:00 – 11:45');
  await owner.inspect('drop', 'The customer gets a mail.');
  expect(await stored(visit)).toEqual(visit);
  await owner.press('Move appointment');
  await shop.mail.next('ann@example.com', 'Moved');
  expect(await stored(visit)).toMatchObject({
    employee_id: max.id,
    starts_at: shop.at('11:00', 1),
    ends_at: shop.at('11:45', 1),
    price: 32,
  });

  await dialogCloses();
  await drag(entryOf(/^Ann 11:00/).locator('.edge'), { minutes: 15 });
  await owner.press('Change length');
  await dialogCloses();
  expect(await stored(visit)).toMatchObject({ ends_at: shop.at('12:00', 1), price: 32 });
});

it('springs back from a taken time, from Escape, and from a time that is taken meanwhile', async () => {
  const visit = await enter(jun, shop.at('10:00', 2), 'Bea');
  await enter(jun, shop.at('11:00', 2), 'Cal');
  await open(`/calendar?date=${shop.date(2)}`);
  const ghostGoes = () => owner.page.locator('.ghost').waitFor({ state: 'detached' });

  await drag(entryOf('Bea'), { minutes: 43 }, () => owner.sees('10:45 – 11:15 · Taken'));
  await ghostGoes();
  await owner.inspect('refused', 'That time is taken: Cal, 11:00 – 11:30.');
  await owner.press('Next day');
  await owner.page.getByText('That time is taken').waitFor({ state: 'detached' });
  await owner.press('Previous day');

  await drag(entryOf('Bea'), { minutes: -30 }, () => owner.page.keyboard.press('Escape'));
  await ghostGoes();
  expect(await owner.page.getByRole('dialog').count()).toBe(0);

  await drag(entryOf('Bea'), { minutes: -30 });
  await owner.sees('The customer gets no mail now.');
  await enter(jun, shop.at('09:30', 2), 'Dan');
  await owner.press('Move appointment');
  await owner.sees('This overlaps another appointment');
  await ghostGoes();
  expect(await stored(visit)).toEqual(visit);
});

it('refuses a drop after another desk has changed the visit during the drag', async () => {
  const visit = await enter(jun, shop.at('10:00', 3), 'Eve');
  await open(`/calendar?date=${shop.date(3)}`);

  await drag(entryOf('Eve'), { minutes: 60 }, async () => {
    await max.move({ id: visit.id, employee_id: max.id, starts_at: shop.at('09:00', 3) });
    await entryOf(/^Eve 0?9:00/).waitFor();
  });
  await owner.press('Move appointment');
  await owner.sees('Somebody else has just changed this appointment.');
  expect(await stored(visit)).toMatchObject({ employee_id: max.id, starts_at: shop.at('09:00', 3) });

  await expect(jun.amend({ id: visit.id, minutes: 60, seen: visit })).rejects.toThrow('Somebody else');
});

const desk = () => ({ owner, jun, max, enter, open, entryOf, stored, drag, dialogCloses, come });
deskDialogAcceptance(shop, desk);
deskEntryAcceptance(shop, desk);
calendarLayoutAcceptance(shop, desk);

it('keeps the hours in place when a short or an early visit arrives, and snaps a drop to it', async () => {
  await enter(jun, shop.at('12:00', 21), 'Uma');
  await open(`/calendar?date=${shop.date(21)}`);
  const before = await entryOf('Uma').boundingBox();

  const short = await enter(jun, shop.at('10:03', 21), 'Val');
  await jun.amend({ id: short.id, minutes: 10 });
  await enter(max, shop.at('07:00', 21), 'Wim');
  await entryOf('Wim').waitFor();
  const after = await entryOf('Uma').boundingBox();
  expect([after.height, Math.round(after.y)]).toEqual([before.height, Math.round(before.y)]);

  await drag(entryOf('Uma'), { minutes: -104 });
  await owner.sees('10:13 – 10:43');
  await owner.press('Go back');
});

it('scrolls by a swipe, and drags a visit and its grip after a long press', async () => {
  const { page } = owner;
  const visit = await enter(jun, shop.at('10:00', 4), 'Fay');
  const session = await page.context().newCDPSession(page);
  await session.send('Emulation.setTouchEmulationEnabled', { enabled: true });
  await page.setViewportSize({ width: 390, height: 844 });
  onTestFinished(async () => {
    await session.send('Emulation.setTouchEmulationEnabled', { enabled: false });
    await page.setViewportSize({ width: 1280, height: 740 });
  });
  await open(`/calendar?date=${shop.date(4)}`);

  const touch = (type, ...touchPoints) => session.send('Input.dispatchTouchEvent', { type, touchPoints });
  async function slide(element, distance, { isPressed }) {
    const { from, to } = await wayOf(element, distance);
    const started = touch('touchStart', from);
    if (isPressed) await page.locator('.ghost').waitFor();
    const moves = [0.5, 1].map((part) =>
      touch('touchMove', { x: from.x + part * (to.x - from.x), y: from.y + part * (to.y - from.y) }),
    );
    await Promise.all([started, ...moves, touch('touchEnd')]);
  }
  const scrollTop = () => page.locator('.time-grid').evaluate((grid) => grid.scrollTop);

  await slide(entryOf('Fay'), { minutes: 30, columns: 1 }, { isPressed: true });
  await owner.press('Move appointment');
  await dialogCloses();
  await slide(entryOf(/^Fay 10:30/).locator('.edge'), { minutes: 30 }, { isPressed: true });
  await owner.sees('11:00 – 11:30');
  await owner.press('Go back');
  await page.locator('.ghost').waitFor({ state: 'detached' });
  await slide(entryOf(/^Fay 10:30/).locator('.grip'), { minutes: 30 }, { isPressed: true });
  await owner.press('Change length');
  await dialogCloses();
  const dragged = await stored(visit);
  expect(dragged).toMatchObject({
    employee_id: max.id,
    starts_at: shop.at('10:30', 4),
    ends_at: shop.at('11:30', 4),
    price: 20,
  });
  expect(await scrollTop()).toBe(0);

  // A busy machine can deliver the first move so late that the swipe would be a long press.
  await page.evaluate(() => {
    const { setTimeout } = window;
    window.setTimeout = (run, ms) => setTimeout(run, 100 * ms);
  });
  await slide(entryOf('Fay'), { minutes: -60 }, { isPressed: false });
  await expect.poll(scrollTop).toBeGreaterThan(0);
  expect(await page.getByRole('dialog').count()).toBe(0);
});

it.each([
  ['forward', '2097-03-31T00:30:00.000Z', /0?2:30 – 0?3:00/, '2097-03-31T01:30:00.000Z'],
  ['back', '2097-10-27T00:00:00.000Z', /0?1:00 GMT – 0?1:30 GMT/, '2097-10-27T01:00:00.000Z'],
])(
  'moves a visit by one hour across the time at which the clocks go %s',
  async (name, start, shown, moved) => {
    const visit = await enter(jun, start, name);
    await open(`/calendar?date=${start.slice(0, 10)}`);

    await drag(entryOf(name), { minutes: 60 });
    await owner.sees('outside the working hours');
    expect(await owner.page.getByRole('dialog').innerText()).toMatch(shown);
    await owner.press('Move appointment');
    await dialogCloses();
    expect((await stored(visit)).starts_at).toBe(moved);
  },
);

it("keeps the time of day in a barber's week in which the clocks change", async () => {
  const visit = await enter(max, '2097-03-30T10:00:00.000Z', 'Gil');
  await open('/calendar?date=2097-03-30');
  await owner.press('Week');
  await owner.sees('Week of');
  await owner.choose('Show', `${max.id}`);

  await drag(entryOf('Gil'), { columns: 1 });
  await owner.press('Move appointment');
  await dialogCloses();
  expect((await stored(visit)).starts_at).toBe('2097-03-31T09:00:00.000Z');
  await owner.inspect('barber-week', 'Gil');
});

it('keeps the chosen week and barber through Back and a reload', async () => {
  const { page } = owner;
  await enter(max, shop.at('10:00', 15), 'Una');
  await open(`/calendar?date=${shop.date(8)}&barber=999`);
  await page.getByRole('heading', { name: /^Jun/ }).waitFor();
  await owner.press('Week');
  await owner.press('Next week');
  await owner.choose('Show', `${max.id}`);
  await entryOf('Una').click();
  await owner.follow('Customer details');
  await owner.sees('Total spent');

  for (const comeBack of [() => page.goBack(), () => page.reload()]) {
    await comeBack();
    await entryOf('Una').waitFor();
    expect(await page.locator('.time-grid h3').count()).toBe(7);
    expect(await page.getByLabel('Show').inputValue()).toBe(`${max.id}`);
  }
});

it('keeps the dialog of a drop until the calendar shows the new time', async () => {
  const { page } = owner;
  await enter(jun, shop.at('10:00', 17), 'Ora');
  await open(`/calendar?date=${shop.date(17)}`);
  await drag(entryOf('Ora'), { minutes: 60 });

  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  await page.route('**/desk/calendar?*', (route) => released.then(() => route.continue()));
  onTestFinished(() => page.unrouteAll());
  const moved = page.waitForResponse((response) => response.request().method() !== 'GET');
  await owner.press('Move appointment');
  await (await moved).finished();
  await page.evaluate(() => new Promise(requestAnimationFrame));
  expect(await page.getByRole('dialog').count()).toBe(1);

  release();
  await dialogCloses();
  expect(await entryOf('Ora').innerText()).toContain('11:00');
});

it('books a clicked free time from the end of the visit above it, with the button in view', async () => {
  const { page } = owner;
  await enter(jun, shop.at('09:10', 18), 'Pat');
  await open(`/calendar?date=${shop.date(18)}`);
  const { to } = await wayOf(entryOf('Pat'), { minutes: 25 });
  await page.mouse.click(to.x, to.y);
  await owner.tick('Cut');
  await owner.inspect('new-booking', /^Jun.*09:40$/);

  const { y, height } = await page.getByRole('button', { name: 'Add booking' }).boundingBox();
  const dialog = await page.getByRole('dialog').boundingBox();
  expect(y + height).toBeLessThan(dialog.y + dialog.height);
  await owner.press('Add booking');
  await entryOf(/^Walk-in 09:40/).waitFor();
});

it("folds the busy days of all barbers' week on a phone", async () => {
  const { page } = owner;
  for (let hour = 10; hour < 17; hour++) await enter(jun, shop.at(`${hour}:00`, 30), 'Quin');
  const size = page.viewportSize();
  onTestFinished(() => page.setViewportSize(size));
  await page.setViewportSize({ width: 390, height: 844 });
  await open(`/calendar?date=${shop.date(30)}&unit=week`);
  await owner.inspect('week', 'Visits: 7');

  const entries = page.getByRole('button', { name: 'Quin' });
  expect(await entries.count()).toBe(0);
  await page.getByText('Visits: 7').click();
  expect(await entries.count()).toBe(7);
});

it('shows whole lines and a sign for a note, and offers no outcome before a visit begins', async () => {
  const { page } = owner;
  const name = 'Maximiliane Featherstonehaugh';
  for (const [hour, minutes] of [
    [10, 15],
    [11, 20],
    [12, 25],
  ]) {
    const visit = walkIn(jun, shop.at(`${hour}:00`, 16), { customer: { name }, note: 'In a hurry' });
    await shop.owner.amend({ id: (await shop.owner.enter(visit)).id, minutes });
  }
  await open(`/calendar?date=${shop.date(16)}&unit=week&barber=${jun.id}`);
  await entryOf(name).first().locator('.icon').waitFor();

  const isCut = await entryOf(name).evaluateAll((entries) =>
    entries.map((entry) => {
      const edge = entry.getBoundingClientRect().bottom;
      const { top, bottom } = entry.querySelector('b + span').getBoundingClientRect();
      return top < edge && edge < bottom;
    }),
  );
  expect(isCut).toEqual([false, false, false]);

  await entryOf(name).first().click();
  await owner.sees('Cancel appointment');
  expect(await page.getByRole('button', { name: /^(Complete|No-show)$/ }).count()).toBe(0);
});

it('shows colours, states and the present, and keeps the names in view', async () => {
  const { page } = owner;
  await shop.owner.saveService({ ...cut, name: 'Shave' });
  await open('/shop/services');
  await owner.press('Edit');
  await owner.tick('Pink');
  await owner.inspect('colours', 'Colour in the calendar');
  await owner.press('Save service');
  await dialogCloses();

  const missed = await enter(jun, shop.at('11:00', 0), 'Hal');
  await shop.owner.mark({ id: missed.id, action: 'noShow' });
  await shop.owner.enter(walkIn(max, shop.at('12:30', 0), { service_ids: [2] }));
  await open('/calendar');
  await owner.inspect('today', 'No-show', 'dark');
  expect(
    await page.locator('.track .entry').evaluateAll((all) => all.map(({ dataset }) => dataset.colour)),
  ).toEqual(['pink', 'orange']);

  const topOf = async (locator) => (await locator.first().boundingBox()).y;
  const now = await topOf(page.locator('.now'));
  expect(now).toBeGreaterThan(await topOf(entryOf('Hal')));
  expect(now).toBeLessThan(await topOf(entryOf('Walk-in')));

  const names = await topOf(page.locator('.time-grid h3'));
  await page.locator('.hour').last().scrollIntoViewIfNeeded();
  expect(await topOf(page.locator('.time-grid h3'))).toBeCloseTo(names, 0);
});

it('refuses a drop on the start of a completed visit, and warns of one in the past', async () => {
  await enter(jun, shop.at('09:00', 0), 'Vic');
  const done = await enter(jun, shop.at('10:00', 0), 'Wes');
  await shop.owner.mark({ id: done.id, action: 'complete' });
  await open('/calendar');

  await drag(entryOf('Vic'), { minutes: 60 });
  await owner.sees('That time is taken: Wes');
  await owner.page.locator('.ghost').waitFor({ state: 'detached' });

  await drag(entryOf('Vic'), { minutes: 75 });
  await owner.sees('This time is in the past.');
  await owner.press('Move appointment');
  await entryOf(/^Vic 10:15/).click();
  await owner.press('Complete');
  await dialogCloses();
});

it("begins a customer's page with their figures, and books the last visit again", async () => {
  const first = await enter(max, shop.at('10:00', -9), 'Ivy', { phone: '07700 900123' });
  const another = (days) =>
    shop.owner.enter(
      walkIn(max, shop.at('10:00', days), { customer_id: first.customer_id, outside_hours: true }),
    );
  await shop.owner.mark({ id: first.id, action: 'complete' });
  await shop.owner.mark({ id: (await another(-5)).id, action: 'complete' });
  await shop.owner.mark({ id: (await another(-2)).id, action: 'noShow' });
  await shop.owner.saveCustomer({
    id: first.customer_id,
    name: 'Ivy',
    phone: '07700 900123',
    notes: 'No dye',
  });

  await open(`/customers/${first.customer_id}`);
  await owner.press('Book again');
  await owner.inspect('book-again', /^Max.* 7 Jan.*, 13:00$/);
  const timeField = await owner.page.getByLabel('Time', { exact: true }).boundingBox();
  expect(timeField.y + timeField.height).toBeLessThan(
    (await owner.page.locator('.form-end').boundingBox()).y,
  );
  await owner.submit({ Date: shop.date(6), Time: '15:00' }, 'Add booking');
  // The form shows that time too, before it is saved.
  await owner.page.locator('.customer-overview').getByText('13 Jan, 15:00').waitFor();
  await owner.inspect('customer', '13 Jan, 15:00');
  const facts = (await owner.page.locator('.customer-overview').innerText()).replace(/\s+/g, ' ');
  expect(facts).toMatch(/13 Jan, 15:00 Cut with Max.*2 Jan, 10:00.*Visits 2 No-shows 1 Total spent €64$/);
  await owner.sees('No dye');
});

it('asks about the afternoon, a usual length and a namesake, and proposes reminders', async () => {
  const { page } = owner;
  const { customer_id: id } = await enter(jun, shop.at('09:00', 8), 'Kai', { email: 'kai@example.com' });
  await open('/shop/data');
  const buffer = Buffer.from(`date,time,barber,client\n${shop.date(8)},2:30,Jun Fernandez-Rodriguez,Kai`);
  await page
    .getByLabel('File of appointments')
    .setInputFiles({ name: 'diary.csv', mimeType: 'text/csv', buffer });

  await page.getByLabel('In which time zone').selectOption(time_zone);
  await page.getByLabel('Usual length').selectOption('45');
  await owner.inspect('implausible', 'outside their barber’s hours: 1');
  expect(await page.getByRole('button', { name: 'Import now' }).count()).toBe(0);

  await page.getByLabel('in the afternoon?').selectOption('afternoon');
  await owner.inspect('namesakes', 'Your old program may still send');
  await owner.tick('kai@example.com');
  await owner.press('Import now');
  await owner.sees('The import is complete.');
  expect((await shop.owner.customer({ id })).visits[0]).toMatchObject({
    starts_at: shop.at('14:30', 8),
    ends_at: shop.at('15:15', 8),
  });
  const headers = {
    authorization: `Bearer ${(await shop.guest.authen.signIn({ username: 'olga', password })).token}`,
  };
  expect(await (await fetch(`${shop.gateway}/booking/imports/reminders`, { headers })).json()).toEqual({
    count: 0,
  });
});

guestCodeAcceptance(shop, come, () => jun);
