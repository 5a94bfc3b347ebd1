import { randomUUID } from 'node:crypto';
import { on, once } from 'node:events';
import { expect } from 'vitest';
import { WebSocket } from 'ws';
import { calendarOf, eventOf } from '../calendar-server.ts';
import { password, tokenIn } from '../managed-shop.ts';
import { priceOf, services, timeOf, zone } from './model.ts';

// Each action does something to the shop, and tells the model.

const patience = { interval: 20 };
export const placementOf = ({ barber, day, hour }) => ({
  employee_id: barber.id,
  starts_at: timeOf(day, hour).toISO(),
});
const working = ({ barbers }) => barbers.filter(({ isDeleted }) => !isDeleted);
const laterVisits = ({ model, day }) => model.confirmed().filter((visit) => visit.day > day);

function freePlace(month) {
  const days = [1, 2, 3, 4].slice(0, month.plan.daysAhead).map((ahead) => month.day + ahead);
  return month.pick(month.model.freePlaces(working(month), days));
}

/** Waits until exactly the predicted mails have arrived. */
export async function expectMails({ site: { mail }, model }) {
  if (mail.state.isDown) return;
  // The model cannot predict a code, so the one in a mail's body is taken off the end of its subject.
  const lineOf = ({ to, subject, code }) => `${to} ${subject.replace(new RegExp(` - Code ${code}$`), '')}`;
  const received = () => [...mail.received.values()].map(lineOf).sort();
  await expect.poll(received, patience).toEqual(model.mails.toSorted());
}

async function verifyAddress({ site, model }, { authen }, email) {
  await authen.setEmail({ email });
  await authen.verifyEmail((await site.mail.next(email, 'Confirm your email')).access);
  model.tell({ email }, 'Confirm your email address');
}

export async function hire(month, surname, link) {
  const browser = month.site.newBrowser();
  const account = { username: surname, password, first_name: 'Kim', last_name: surname };
  await browser.staySignedIn(await browser.authen.join({ ...account, token: tokenIn(link) }));
  const email = `${surname.toLowerCase()}@example.com`;
  await verifyAddress(month, browser, email);
  return { browser, id: browser.id, email, surname, name: `Kim ${surname}` };
}

/** A new visitor books. Every third brings a child, and every fourth opens an account first. */
export async function welcome(month) {
  const number = month.families.length;
  const surname = `Visitor${number}x`;
  const browser = month.site.newBrowser();
  const family = {
    browser,
    surname,
    email: `${surname.toLowerCase()}@example.com`,
    phone: `${number % 5 === 0 ? '030' : '01512'} 555${1000 + number}`,
  };
  month.families.push(family);

  if (number % 4 === 1 && !month.site.mail.state.isDown) {
    const account = { username: surname, password, first_name: 'Pat', last_name: surname };
    await browser.authen.signUp(account);
    await browser.staySignedIn(await browser.authen.signIn(account));
    await verifyAddress(month, browser, family.email);
    await chat(month, family);
  }
  await bookOnline(month, family, 'Pat');
  if (number % 3 === 1) await bookOnline(month, family, 'Junior');
}

async function chat({ site, barbers }, { browser, surname }) {
  const { body } = await browser.ask('POST', `/chat/chats/start?employee_id=${barbers[1].id}`);
  const socket = new WebSocket(body.connect_url, { ca: site.proxy.ca, headers: await browser.headers() });
  await once(socket, 'open');
  socket.send(JSON.stringify({ type: 'chat_message', message: `This is ${surname}` }));
  for await (const [frame] of on(socket, 'message')) if (String(frame).includes(surname)) break;
  socket.close();
}

export async function bookOnline(month, family, firstName) {
  const { site, model, owner } = month;
  const { browser, email, phone } = family;
  const name = `${firstName} ${family.surname}`;
  const place = freePlace(month);
  const service = month.pick(services);
  const isGuest = browser.id === undefined;
  const who = isGuest ? { guest: { name, email } } : { for_name: name };
  const request = {
    ...placementOf(place),
    ...who,
    phone,
    service_ids: [service.id],
    note: `For ${name}`,
    request_id: randomUUID(),
    expected: await browser.quote({ ...placementOf(place), service_ids: [service.id] }),
  };
  const { id } = await browser.reserve(request);

  let access = isGuest ? undefined : { id };
  if (isGuest && site.mail.state.isDown) {
    const unmailed = async () => (await owner.calendar({ from: timeOf(0, 0).toISODate() })).unmailed_holds;
    await expect.poll(unmailed, patience).toMatchObject([{ id }]);
    await owner.mark({ id, action: 'confirmHold' });
  } else if (isGuest) {
    const mail = await site.mail.next(email, 'Please confirm');
    access = mail.access;
    model.tell(family, 'Please confirm your booking', place);
    await (id % 2 === 0 ? browser.accept(access) : browser.acceptByCode({ request, code: mail.code }));
    expect(await browser.holdStatus({ request })).toEqual({ status: 'accepted' });
  }
  model.book({ ...place, id, family, name, access, service, price: priceOf(service, place.barber) });
  return model.visits.at(-1);
}

/** A guest whose hold was confirmed by staff gets their link once the mail server is back. */
export async function readDelayedLinks({ site, model }) {
  for (const { family } of model.visits.filter((visit) => visit.family.email && !visit.access)) {
    const { access } = await site.mail.next(family.email, 'Booked');
    model.visits.find(({ id }) => id === access.id).access = access;
  }
}

/** The latest visit of each family that has nothing upcoming, and has a link or an account. */
function lastVisits({ model, families }) {
  return families
    .filter((family) => !family.isDeleted && !model.confirmed().some((visit) => visit.family === family))
    .flatMap((family) => model.visits.findLast((visit) => visit.family === family && visit.access) ?? []);
}

export async function comeAgain(month) {
  const last = month.pick(lastVisits(month));
  if (last !== undefined) await bookOnline(month, last.family, 'Pat');
}

export async function bookByPhone(month) {
  const place = freePlace(month);
  const name = `Caller ${month.day}`;
  const phone = `01512 666${1000 + month.day}`;
  const customer = { name, phone };
  const { id } = await month.owner.enter({ ...placementOf(place), service_ids: [1], customer });
  month.model.book({ ...place, id, name, family: { phone }, price: priceOf(services[0], place.barber) });
}

export async function reschedule(month) {
  const visit = month.pick(laterVisits(month).filter(({ access }) => access));
  const place = freePlace(month);
  await visit.family.browser.reschedule({ ...visit.access, ...placementOf(place) });

  const newPrice = priceOf(visit.service, place.barber);
  if (newPrice !== priceOf(visit.service, visit.barber)) visit.price = newPrice;
  month.model.move(visit, place);
}

export async function stopRatingMails(month) {
  const { family, access } = month.pick(laterVisits(month).filter((visit) => visit.access));
  await family.browser.setRatingMails({ ...access, is_on: false });
  family.hasOptedOut = true;
}

export async function stopTexts(month) {
  const { family, access } = month.pick(laterVisits(month).filter((visit) => visit.access));
  await family.browser.setOwnTexts({ ...access, is_on: false });
  family.wantsNoTexts = true;
}

/** The barber is busy for an hour of each day, also after the clocks have changed. */
export async function subscribe({ site }, barber) {
  barber.busyHour = 12;
  const start = `DTSTART;TZID=${zone}:${timeOf(0, barber.busyHour).toFormat("yyyyMMdd'T'HHmmss")}`;
  const { url, path } = site.calendars.publish(
    calendarOf(eventOf(start, 'DURATION:PT1H', 'RRULE:FREQ=DAILY')),
  );
  barber.calendarPath = path;

  const { id, browser } = barber;
  await browser.addPrivateCalendar({ id, url });
  await expect
    .poll(() => browser.privateCalendars({ id }), patience)
    .toMatchObject([{ is_fetching: false, problem: null }]);
}

export async function expectBusyTimes(month) {
  const day = month.day + 1;
  const { barbers } = await month.owner.calendar({ from: timeOf(day, 0).toISODate() });
  for (const { id, busyHour } of working(month)) {
    const starts = barbers.find((each) => each.id === id).busy.map((period) => period.starts_at);
    expect(starts).toEqual(busyHour ? [timeOf(day, busyHour).toUTC().toISO()] : []);
  }
}

/** The owner completes what the barbers forgot to mark the day before. */
export async function catchUp({ owner, model, day }) {
  const forgotten = model.confirmed().filter((visit) => visit.day < day);
  const unmarked = await owner.unmarked();
  expect(unmarked.count).toBe(forgotten.length);
  await owner.completeUnmarked(unmarked);
  for (const visit of forgotten) model.finish(visit, 'completed');
}

export async function cancel(month) {
  const visit = month.pick(laterVisits(month).filter(({ access }) => access));
  await visit.family.browser.withdraw(visit.access);
  month.model.cancel(visit);
}

/** A guest and an account holder delete their families. */
export async function forget(month) {
  const guest = month.pick(lastVisits(month).filter(({ family }) => family.browser.id === undefined));
  await guest?.family.browser.forgetGuest(guest.access);

  const holder = month.pick(lastVisits(month).filter(({ family }) => family.browser.id !== undefined));
  if (holder !== undefined)
    await deleteAccount(month, holder.family.browser, month.pick(['', '?mode=saga']));
  for (const { family } of [guest, holder].filter(Boolean)) family.isDeleted = true;
}

async function deleteAccount({ owner }, { id, ask }, query) {
  expect((await ask('DELETE', `/accounts/${id}${query}`)).status).toBeLessThan(300);
  const lookUp = async () => (await owner.ask('GET', `/authen/utilities/check?user_id=${id}`)).status;
  await expect.poll(lookUp, patience).toBe(400);
}

/** A barber deletes their account, and the owner moves or cancels what they leave behind. */
export async function depart(month) {
  const { owner, model } = month;
  const barber = month.barbers.at(-1);
  await deleteAccount(month, barber.browser, '?mode=saga');
  barber.isDeleted = true;

  const left = model.confirmed().filter((visit) => visit.barber === barber);
  const { without_barber: shown } = await owner.calendar({ from: timeOf(0, 0).toISODate() });
  expect(new Set(shown.map(({ id }) => id))).toEqual(new Set(left.map(({ id }) => id)));

  for (const [index, visit] of left.entries()) {
    if (index % 2 === 0) {
      const place = freePlace(month);
      await owner.move({ id: visit.id, ...placementOf(place) });
      model.move(visit, place);
    } else {
      await owner.mark({ id: visit.id, action: 'cancel', reason: 'Your barber has left.' });
      model.cancel(visit);
    }
  }
}

export async function closeTheDay({ model, day, pick }) {
  for (const visit of model.confirmed()) {
    const { id, barber } = visit;
    if (visit.day === day + 1) model.remind(visit);
    if (visit.day !== day) continue;

    const outcome = pick(['missed', 'discounted', 'forgotten', 'forgotten', ...Array(4).fill('paid')]);
    if (outcome === 'forgotten') continue;
    if (outcome === 'discounted') {
      visit.price -= 5;
      await barber.browser.amend({ id, price: visit.price });
    }
    await barber.browser.mark({ id, action: outcome === 'missed' ? 'noShow' : 'complete' });
    model.finish(visit, outcome === 'missed' ? 'no_show' : 'completed');
  }
}
