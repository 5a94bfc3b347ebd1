import { openBrowser } from 'holdfast/service/testing/browser';
import { expect, it, onTestFinished, vi } from 'vitest';
import { allDayWorkingHours } from '../testing/booking.ts';
import { busyBetween, calendarOf, startCalendarServer } from '../testing/calendar-server.ts';
import { password, shopSettings } from '../testing/managed-shop.ts';
import { personAt } from '../testing/person.ts';
import { smallShopOn } from '../testing/small-shop.ts';
import { book, dayMs, minuteMs, walkIn } from '../testing/steps.ts';
import { BrowserUser } from '../testing/visitor.ts';

vi.setConfig({ testTimeout: 240_000 });
const shop = smallShopOn(undefined, { SMS_ADDRESS: '{number}@sms.example', CALENDAR_HOSTS: '127.0.0.1' });
const week = Object.fromEntries(
  Object.keys(allDayWorkingHours.week).map((day) => [day, [['09:00', '17:00']]]),
);

/** A browser that has the shop's clock. */
async function come() {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const person = personAt(await BrowserUser.come(shop.gateway, browser, 1280), true);
  const open = async (path) => {
    await person.page.clock.setFixedTime(shop.nowMs());
    await person.page.goto(`${shop.gateway}/barbershop${path}`);
  };
  async function signIn() {
    await open('/account');
    await person.submit({ Username: 'olga', Password: password }, 'Sign in');
    await person.sees('signed in as');
  }
  return { ...person, open, signIn };
}

it('lets a guest and the desk turn texts off, and shows the owner what was not sent', async () => {
  const barber = await shop.newBarber('rosa');
  await shop.owner.saveSettings({ ...shopSettings, country: 'DE' });
  const access = await book(shop, barber, '11:00', 'gus@example.com', { phone: '0151 23456789' });
  const person = await come();

  await person.open(`/visit/${access.id}#${access.token}`);
  await person.press('Turn texts off');
  await person.inspect('own-texts', 'Reminders by text message are off.');

  await shop.pass(2 * dayMs);
  await expect.poll(async () => (await shop.owner.texts()).unsent).toHaveLength(1);
  await person.signIn();
  await person.open('/shop/texts');
  await person.submit({ 'Texts a day': '20' }, 'Save limit');
  await person.submit({ 'Send a test text to': '030 5550100' }, 'Send test text');
  await person.sees('This is not a mobile number.');
  await person.submit({ 'Send a test text to': '0151 23450000' }, 'Send test text');
  await person.inspect('texts', 'Sent this month: 1');
  expect(await shop.owner.texts()).toMatchObject({ daily_max: 20 });

  await person.follow('Gus Guest');
  await person.press('Turn texts on');
  await person.inspect('customer-texts', 'Reminders by text message are on.');
});

it('subscribes to a calendar, marks a clash, and lists a calendar that has failed for a day', async () => {
  const server = await startCalendarServer();
  onTestFinished(server.close);
  const feed = server.publish(calendarOf(busyBetween(shop.at('10:00', 1), shop.at('12:30', 1))));
  const barber = await shop.newBarber('theo');
  await barber.saveHours({ id: barber.id, hours: { ...allDayWorkingHours, week } });
  await barber.enter(walkIn(barber, shop.at('11:00', 1)));
  const person = await come();
  await person.signIn();

  await person.open(`/hours/${barber.id}`);
  await person.submit({ 'Secret address': 'my calendar' }, 'Add calendar');
  await person.sees('Enter an address that starts with');
  await person.submit({ 'Secret address': feed.url }, 'Add calendar');
  await person.sees('Last read on');
  feed.content = 404;
  await person.press('Read now');
  await person.inspect('private-calendars', 'no longer accepts this address');

  await person.open(`/calendar?date=${shop.date(1)}`);
  await person.inspect('busy-day', 'Busy');
  await person.page.getByRole('button', { name: 'Clashes with a private calendar' }).press('Enter');
  await person.inspect('clash', 'Clashes with a private calendar');
  await person.press('Close');
  await person.press('Week');
  await person.inspect('busy-week', 'Busy', 'dark');

  await shop.pass(dayMs + minuteMs);
  await person.page.evaluate('localStorage.clear()');
  await person.page.context().clearCookies();
  await person.signIn();
  await person.open('/shop/online');
  await person.sees('Private calendar of theo');
  await person.choose('Language', 'de');
  await person.inspect('failing-calendar', 'Der Server nimmt diese Adresse nicht mehr an');
});
