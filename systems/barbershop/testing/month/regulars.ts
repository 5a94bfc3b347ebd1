import { expect } from 'vitest';
import { bookOnline, expectMails, placementOf } from './actions.ts';
import { services } from './model.ts';

/** The owner imports three customers. One books online, one gets a series, and one is deleted. */
export async function moveIn(month) {
  const { owner, site } = month;
  const families = [0, 1, 2].map((number) => ({
    browser: site.newBrowser(),
    surname: `Settler${number}x`,
    email: `settler${number}x@example.com`,
    phone: `040 555900${number}`,
  }));
  month.families.push(...families);
  const rows = families.map(
    ({ surname, email, phone }) => `Pat ${surname},${email},${phone},Knows ${surname}`,
  );
  await owner.transfer.store('customers', ['name,email,phone,notes', ...rows]);
  await expectMails(month);

  const [booker, regular, leaver] = families;
  const recordOf = async ({ surname }) => (await owner.customers({ text: surname }))[0];
  await bookSeries(month, regular, await recordOf(regular));

  const imported = await recordOf(booker);
  const { access } = await bookOnline(month, booker, 'Pat');
  expect((await booker.browser.visit(access)).customer_id).toBe(imported.id);
  await booker.browser.rememberGuest(access);

  await owner.eraseGuest(await recordOf(leaver));
  leaver.isDeleted = true;
}

/** The series begins on the day before summer time, and its last two visits are cancelled at once. */
async function bookSeries(month, family, { id: customer_id, name }) {
  const { owner, model } = month;
  const first = { barber: month.barbers[1], day: 1, hour: 9 };
  const { id } = await owner.enter({ ...placementOf(first), service_ids: [1], customer_id });
  const later = await owner.bookSeries({ id, every_weeks: 1, count: 4 });
  const visits = [{ id }, ...later].map((each, week) => ({
    ...first,
    day: first.day + 7 * week,
    id: each.id,
    family,
    name,
    service: services[0],
    price: services[0].price,
    state: 'confirmed',
  }));
  const repeated = visits.slice(1);

  model.book(visits[0]);
  model.visits.push(...repeated);
  for (const person of [family, first.barber]) model.tell(person, 'Series booked', repeated[0]);
  await expectMails(month);

  const { text } = await month.site.mail.next(family.email, 'Series booked');
  for (const each of repeated)
    each.access = { id: each.id, token: text.match(`/visit/${each.id}#(\\S+)`)[1] };

  await owner.cancelSeries({ id: later[2].id });
  for (const each of repeated.slice(2)) each.state = 'cancelled';
  for (const person of [family, first.barber]) model.tell(person, 'Series cancelled', repeated[2]);
}
