import { readFileSync } from 'node:fs';
import { openBrowser } from 'holdfast/service/testing/browser';
import { DateTime, Info } from 'luxon';
import { expect, onTestFinished } from 'vitest';
import { startMailServer } from '../../testing/mail-server.ts';
import { password } from '../../testing/managed-shop.ts';
import { personAt } from '../../testing/person.ts';
import { printedLinkIn, ServedShop } from '../../testing/served-shop.ts';
import { BrowserUser } from '../../testing/visitor.ts';
import { becomeRegular, giveFace, keepSeries } from './regular-day.ts';

/** The shop is in a time zone where it is about ten in the morning, whenever the test runs. */
const zone = Intl.supportedValuesOf('timeZone').find((each) => DateTime.now().setZone(each).hour === 10);
const dateIn = (days) => DateTime.now().setZone(zone).plus({ days }).toISODate();

/** One day of a shop under `holdfast serve`, from its set-up to the dashboard. */
export async function runShopDay(env, { inspects }): Promise<void> {
  await using shop = new ServedShop();
  const mail = await startMailServer();
  onTestFinished(mail.close);
  await using browser = await openBrowser();
  const served = await shop.serve({ ...env, SMTP_URL: mail.url, MAIL_FROM: 'shop@example.com' });
  const [owner, barber, guest] = await Promise.all(
    [1280, 390, 390].map(async (width) =>
      personAt(await BrowserUser.come(served.url, browser, width), inspects),
    ),
  );

  const regular = personAt(await BrowserUser.come(served.url, browser, 390, 'de-DE'), inspects);

  const day = { owner, barber, guest, regular, dateIn, mail, served };
  for (const part of [
    setUp,
    hire,
    bookAsGuest,
    workTheDesk,
    waitForFullDay,
    openAccount,
    closeTheDay,
    workOnPhone,
    mendMail,
    giveFace,
    becomeRegular,
    keepSeries,
    partWithBarber,
  ])
    await part(day);
  const complaints = [owner, barber, guest, regular].flatMap((each) => each.complaints);
  expect(
    complaints.filter((text) => !/status of 40[049]/.test(text)),
    served.lines.join('\n'),
  ).toEqual([]);
}

async function setUp({ owner, served }) {
  await owner.page.goto(printedLinkIn(served.lines));
  await owner.submit(
    { First: 'Olivia', Last: 'Marchetti', Username: 'olivia', Password: '1' },
    'Create account',
  );
  await owner.inspect('setup', 'has at least 8 characters');
  await owner.submit({ Password: password }, 'Create account');
  await owner.choose('Time zone', zone);
  await owner.choose('Country', 'GB');
  expect(await owner.page.getByLabel('Currency').inputValue()).toBe('GBP');
  await owner.choose('Currency', 'EUR');
  await owner.inspect('details', 'Step 1 of 3');
  await owner.submit(
    { 'Shop name': "Marchetti's", Address: '12 Harbour Street', Phone: '555 0100' },
    'Save shop',
  );
  await owner.inspect('services-empty', 'Add what customers can book');

  for (const service of [
    { Name: 'Haircut', 'Clean-up': '10', Price: '24,50' },
    { Name: 'Beard trim', Duration: '20', Price: '15' },
  ]) {
    await owner.press('Add service');
    await owner.submit(service, 'Save service');
    await owner.sees(`${service.Name} · €`);
  }
  await owner.inspect('services', '€24.50');
  for (const [place, text] of [
    ['Calendar', 'Nobody works'],
    ['Customers', 'Customers appear'],
    ['Dashboard', 'Nothing was booked'],
  ]) {
    await owner.follow(place);
    await owner.inspect(`${place.toLowerCase()}-empty`, text);
  }
  await owner.follow('Shop');
  await owner.follow('Mail and access');
  await owner.submit({ 'Send a test': 'olivia@example.com' }, 'Send test mail');
  await owner.inspect('mail', 'on its way');
}

async function hire({ owner, barber, mail }) {
  const everyDay = (hours) =>
    Object.fromEntries(Info.weekdays('long', { locale: 'en' }).map((day) => [day, hours]));
  await owner.follow('Team');
  await owner.submit({ 'Also mail': 'rosa@example.com' }, 'Create invitation');
  await owner.inspect('team', 'Invitation link for');
  await owner.follow('Working hours of Olivia Marchetti');
  await owner.submit(everyDay('14:00-14:30'), 'Save working hours');
  await owner.sees('Saved.');
  await owner.follow('Calendar');

  await barber.page.goto((await mail.next('rosa@example.com', 'Join the team')).url);
  await barber.submit(
    { First: 'Rosa', Last: 'Fernandez-Rodriguez', Username: 'rosa', Password: password },
    'Create account',
  );
  await barber.submit({ Monday: '9-5' }, 'Save working hours');
  await barber.sees('Use the 24-hour clock');
  await barber.submit(everyDay('9am – 6pm'), 'Save working hours');
  await barber.sees('Saved.');
  await barber.sees('09:00-18:00 (9 h)');
  await barber.press('Create feed address');
  await barber.inspect('hours', 'Revoke address');
  await barber.follow('Calendar');
}

async function bookAsGuest({ guest, barber, mail, served }) {
  await guest.page.goto(served.url);
  await guest.tick('Haircut');
  await guest.press('Continue');
  await guest.press(/^Anyone/);
  await guest.press(/^3:00/);
  await guest.submit({ 'Your name': 'Gus Weber', Email: 'gsu@example.com' }, 'Book this time');
  await guest.press('Wrong address? Start again');

  await guest.follow('Services');
  await guest.tick('Beard trim');
  await guest.inspect('book', 'Opening hours');
  await guest.follow('Time');
  await guest.press(/^3:00/);
  await guest.inspect('checkout', '€39.50');
  await guest.submit(
    { 'Your name': 'Gus Weber', Email: 'gus@example.com', Note: '<b>Short</b>' },
    'Book this time',
  );
  await guest.inspect('check-mail', 'We are sending a code');

  await guest.page.goto((await mail.next('gus@example.com', 'Please confirm')).url);
  await guest.inspect('confirm', '<b>Short</b>');
  await barber.sees('Held, not booked yet');
  await guest.press('Confirm booking');
  const booked = await mail.next('gus@example.com', 'Booked');
  await guest.press('Reschedule');
  await guest.inspect('reschedule', /^4:00/);
  await guest.press(/^4:00/);
  await guest.press('Move to this time');
  expect((await mail.next('gus@example.com', 'Moved')).event.uid).toBe(booked.event.uid);
  await barber.sees(/4:00.PM · Haircut \+ Beard trim/);
}

async function workTheDesk({ owner, barber, guest, mail }) {
  await barber.press('New booking');
  await barber.tick('Haircut');
  await barber.submit({ Customer: 'José Silva', Email: 'jose@example.com', Time: '16:30' }, 'Add booking');
  await barber.inspect('new-booking', 'overlaps another');
  await barber.submit({ Time: '08:30' }, 'Add booking');
  await barber.tick('Allow this time anyway');
  await barber.press('Add booking');
  for (const [state, action] of [
    ['Haircut Rosa', 'No-show'],
    ['No-show', 'Undo no-show'],
    ['Haircut Rosa', 'Complete'],
  ]) {
    await barber.press(new RegExp(`^José.*${state}`));
    await barber.press(action);
  }

  await barber.press('Block time');
  await barber.submit({ From: '16:00', Until: '18:00', Reason: 'Dentist' }, 'Block this time');
  await barber.inspect('collision', 'This change affects bookings');
  await barber.page.goBack();
  await barber.sees('Nothing was changed.');
  await barber.press('Block this time');
  await barber.sees('This change affects bookings');
  await barber.press('Save the change');
  await barber.press(/^Gus Weber/);
  await barber.inspect('visit', 'gus@example.com');
  await barber.press('Move');
  await barber.submit({ Time: '12:30' }, 'Move appointment');
  await owner.inspect('day', /12:30.PM · Haircut/);
  await owner.press('Week');
  await owner.inspect('week', 'Week of');

  await barber.follow('Customers');
  await barber.page.getByLabel('Search').fill('jose');
  await barber.inspect('customers', 'José Silva');
  await barber.follow('José Silva');
  await barber.press('Edit');
  await barber.submit({ Notes: 'Number 2 at the sides' }, 'Save customer');
  await barber.page.getByRole('dialog').waitFor({ state: 'hidden' });
  await barber.inspect('customer', 'Number 2 at the sides');

  await guest.page.goto((await mail.next('jose@example.com', 'Thank you')).url);
  await guest.tick('4 of 5 stars');
  await guest.inspect('rate', 'How was it?');
  await guest.press('Send rating');
  await guest.sees('Thank you for your rating.');
  await guest.press('Stop rating mails');
  await guest.sees('We will not mail you');
}

async function waitForFullDay({ owner, guest, mail }) {
  await owner.press('New booking');
  await owner.tick('Haircut');
  await owner.submit(
    { Customer: 'Hana Ito', Email: 'hana@example.com', Date: dateIn(1), Time: '14:00' },
    'Add booking',
  );
  const { url } = await mail.next('hana@example.com', 'Booked');

  await guest.follow('Book');
  await guest.tick('Haircut');
  await guest.press(/^Olivia/);
  await guest.press(/full$/);
  await guest.inspect('full-day', 'is fully booked');
  await guest.press('Join the waiting list');
  await guest.submit({ 'Your name': 'Gus Weber', Email: 'gus@example.com' }, 'Put me on the list');
  await guest.page.goto((await mail.next('gus@example.com', 'Waiting list')).url);
  await guest.press('Confirm');
  await guest.inspect('waiting', 'You are on the waiting list');

  await guest.page.goto(url);
  for (const button of [
    'Cancel appointment',
    'Yes, cancel appointment',
    'Delete my details',
    'Yes, delete my details',
  ])
    await guest.press(button);
  await guest.sees('Your details are deleted.');
  await guest.page.goto((await mail.next('gus@example.com', 'A time has become free')).url);
  await guest.press('Confirm booking');
  await guest.sees(/^Confirmed$/);
}

async function openAccount({ guest, barber, mail }) {
  await guest.follow('Sign in');
  await guest.follow('Sign up');
  await guest.submit(
    { First: 'Gus', Last: 'Weber', Username: 'gus', Password: password, Email: 'gus@example.com' },
    'Sign up',
  );
  await guest.page.goto((await mail.next('gus@example.com', 'Confirm your email')).url);
  await guest.press('Confirm address');
  await guest.inspect('account', 'Your address is gus@example.com.');
  await guest.press('Sign out');
  await guest.follow('Forgot your password?');
  await guest.submit({ Email: 'gus@example.com' }, 'Send me a link');
  await guest.inspect('forgot', 'on its way');
  await guest.page.goto((await mail.next('gus@example.com', 'Choose a new')).url);
  await guest.submit({ 'New password': 'another secret' }, 'Save and sign in');
  await guest.follow('Appointments');
  await guest.inspect('appointments', 'Haircut with Olivia');

  await guest.follow('Barbers');
  await guest.sees('4.0');
  await guest.press('Talk Olivia Marchetti');
  await guest.follow('All chats');
  await guest.follow('Barbers');
  await guest.press('Talk Rosa');
  await guest.submit({ 'Message to': 'On my way' }, 'Send');
  await guest.page.getByText('Not sent yet').waitFor({ state: 'hidden' });
  await barber.follow(/^Chats/);
  await barber.sees('On my way');
}

async function closeTheDay({ owner, mail }) {
  await owner.follow('Shop');
  await owner.follow('Days off');
  await owner.press('Add days off');
  await owner.submit({ 'First day': dateIn(1), Reason: 'Holiday' }, 'Block this time');
  await owner.tick('Cancel Gus');
  await owner.press('Save the change');
  await owner.inspect('days-off', 'The whole shop · Holiday');
  await mail.next('gus@example.com', 'Cancelled');

  await owner.follow('Dashboard');
  await owner.sees('2 booked · 1 completed');
  await owner.inspect('dashboard', 'Median response');
  const [file] = await Promise.all([
    owner.page.waitForEvent('download'),
    owner.press('Export appointments'),
  ]);
  expect(readFileSync(await file.path(), 'utf8')).toContain(
    'Rosa Fernandez-Rodriguez,José Silva,jose@example.com,,Haircut,24.5,EUR,completed,4',
  );
}

async function workOnPhone({ barber }) {
  const { page } = barber;
  const minutesAgo = (minutes) => DateTime.now().setZone(zone).minus({ minutes }).toFormat('HH:mm');
  await barber.follow('Calendar');
  await barber.press('New booking');
  await barber.tick('Beard trim');
  await barber.submit({ Customer: 'Nils Berg', Phone: '07700 900123', Time: minutesAgo(5) }, 'Add booking');
  await barber.sees('Nils Berg');

  // The phone wakes up with a token that has expired.
  await page.evaluate(() => {
    const session = JSON.parse(localStorage.getItem('barbershop.session'));
    localStorage.setItem('barbershop.session', JSON.stringify({ ...session, token: 'old', endsAtMs: 0 }));
  });
  await page.reload();
  const current = page.getByRole('button', { name: /^Nils Berg/ });
  const { x, y, width, height } = await current.boundingBox();
  expect(await page.locator('.time-grid h3').allInnerTexts()).toEqual(['Rosa Fernandez-Rodriguez']);
  await page.mouse.click(x + width / 2, y + height / 2);
  expect(await page.getByRole('link', { name: '07700' }).getAttribute('href')).toBe('tel:07700900123');
  await barber.press('Complete');
  await barber.press('New booking');
  await barber.tick('Haircut');
  await barber.press('Add booking');
  // The walk-in shortens the finished visit, and the shop refuses a change of its former version.
  await page.getByRole('button', { name: /^Walk-in/ }).waitFor();

  await barber.press(/^Nils Berg.*Completed/);
  await barber.press('Change');
  await barber.inspect('change', 'Length (min)');
  await barber.submit({ Price: '12,50' }, 'Save changes');
  await barber.press(/^Nils Berg.*Completed/);
  await barber.sees('€12.50');
  await barber.press('Undo completion');
  await barber.sees('overlaps another');
  await page.goBack();

  await barber.press('New booking');
  await barber.tick('Haircut');
  await page.getByLabel('Phone').fill('+44 7700 900123');
  await barber.press(/^Use Nils Berg/);
  await barber.press(/^2:30/);
  await barber.press('Add booking');
  await barber.inspect('own-day', /2:30.PM · Haircut/);
}

async function mendMail({ owner, mail }) {
  mail.state.refusals.set('tom@example.com', '5.1.1 No such user');
  await owner.follow('Shop');
  await owner.follow('Team');
  await owner.submit({ 'Also mail': 'tom@example.com' }, 'Create invitation');

  await owner.follow('Customers');
  await owner.follow('Nils Berg');
  await owner.sees('€12.50');
  await owner.press('Block customer');
  await owner.press('Yes, block customer');
  await owner.inspect('calls', 'Please call these customers');
  await owner.sees('This customer is blocked');

  // Safari clears local storage after a week, and keeps the cookie.
  await owner.page.evaluate('localStorage.clear()');
  await owner.page.reload();
  await owner.follow('See why');
  await owner.inspect('undelivered', 'this address does not exist');
  mail.state.refusals.clear();
  await owner.press('Send again');
  await mail.next('tom@example.com', 'Join the team');
}

async function partWithBarber({ owner, barber, guest }) {
  // An open page of the barber would log the end of their session as an error.
  await barber.page.close();
  await owner.follow('Shop');
  await owner.follow('Team');
  for (const button of ['Remove', 'Yes, remove', 'Save the change']) await owner.press(button);
  await owner.sees('has left');
  await guest.page.reload();
  await guest.sees('no longer takes appointments');
}
