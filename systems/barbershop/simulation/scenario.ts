import assert from 'node:assert/strict';
import { must } from 'holdfast/std';
import type { Simulated } from 'holdfast/testing';
import type { WorkingHoursConfig } from '../contracts/hours.ts';
import { slotOccupyingStates } from '../contracts/states.ts';
import type { Access } from '../contracts/visits.ts';
import { type PersistentBookingClient, persistentBookingClient, unlessRefused } from './client.ts';

type Role = 'owner' | 'barber' | 'customer';

interface Day extends Record<Role | 'guest', PersistentBookingClient> {
  readonly world: Simulated;
  readonly employee_id: number;
  /** A short and a long service. */
  readonly service_ids: number[];
}

/** The start times that each rescheduled appointment may have in the end. */
export type ExpectedStarts = ReadonlyMap<number, readonly string[]>;

const hours: WorkingHoursConfig = {
  time_zone: 'UTC',
  slot_minutes: 60,
  price: 1,
  week: { tue: [['08:00', '24:00']], wed: [['00:00', '12:00']], thu: [['10:00', '11:00']] },
};
const tuesday = '2097-01-08';
const wednesday = '2097-01-09';
const thursday = '2097-01-10';
const at = (date: string, time: string): string => `${date}T${time}:00.000Z`;

/** Uses every operation of booking, with several people competing for the times around one midnight. */
export async function playShopDay(
  world: Simulated,
  users: Readonly<Record<Role, { id: number; token: string }>>,
): Promise<ExpectedStarts> {
  const clientOf = (role?: Role) =>
    persistentBookingClient(world.address('gateway'), role && users[role].token);
  const owner = clientOf('owner');
  const employee_id = users.barber.id;

  await owner.saveSettings((await owner.shop()).settings);
  await owner.saveHours({ id: employee_id, hours });
  for (const minutes of [20, 35])
    await unlessRefused(
      owner.saveService({
        name: `${minutes} minutes`,
        minutes,
        cleanup_minutes: 5,
        price: minutes,
        barber_ids: null,
      }),
    );
  const service_ids = (await owner.shop()).services.map(({ id }) => id);

  const day = {
    world,
    owner,
    employee_id,
    service_ids,
    barber: clientOf('barber'),
    customer: clientOf('customer'),
    guest: clientOf(),
  };
  const [expected] = await Promise.all([
    competeForMidnight(day),
    bookAndWaitAsGuests(day),
    bookSlots(day),
    workTheDesk(day),
    bookSeries(day),
    swapVisits(day),
    changeFace(day),
  ]);
  await closeDown(day);
  return expected;
}

const requestFor = ({ employee_id, service_ids }: Day, starts_at: string) => ({
  employee_id,
  service_ids,
  starts_at,
  request_id: crypto.randomUUID(),
});

async function competeForMidnight(day: Day): Promise<ExpectedStarts> {
  const { customer, barber, employee_id, service_ids } = day;
  await customer.times({ employee_id, service_ids, from: tuesday });
  const wishes = [
    { from: at(tuesday, '08:00'), to: at(tuesday, '23:30'), service_ids },
    { from: at(tuesday, '09:00'), to: at(wednesday, '00:00'), service_ids: service_ids.slice(1) },
    { from: at(tuesday, '10:00'), to: at(tuesday, '23:50'), service_ids: service_ids.slice(0, 1) },
  ];
  const booked = await Promise.all(
    wishes.map(async (wish) => {
      const { id } = await customer.reserve({
        ...requestFor(day, wish.from),
        service_ids: wish.service_ids,
      });
      await unlessRefused(barber.mark({ id, action: 'confirm' }));
      await customer.otherTimes({ id, employee_id, from: tuesday });
      await customer.quoteMove({ id, employee_id, starts_at: wish.from });
      return { ...wish, id };
    }),
  );

  const moves = booked.map(async ({ id, from, to }) => {
    const { ok } = await customer.reschedule.result({ id, employee_id, starts_at: to });
    return [id, ok ? [to] : [from, to]] as const;
  });
  const rival = barber.enter.result({
    ...requestFor(day, at(wednesday, '00:35')),
    customer: { name: 'Rival' },
  });
  return new Map((await Promise.all([Promise.all(moves), rival]))[0]);
}

async function bookAndWaitAsGuests(day: Day): Promise<void> {
  const { guest, world } = day;
  const wanted = requestFor(day, at(thursday, '10:00'));
  const mistyped = {
    ...requestFor(day, at(tuesday, '16:00')),
    guest: { name: 'First', email: 'frist@example.com' },
  };
  await guest.reserve(mistyped);
  await guest.releaseHold(mistyped);

  await guest.nextTimes({});
  const request = {
    ...wanted,
    expected: await guest.quote(wanted),
    guest: { name: 'First', email: 'first@example.com' },
  };
  await guest.reserve(request);
  const first = await mailedAccess(world, 'first@example.com', 'Please confirm');
  await unlessRefused(guest.acceptByCode({ request, code: first.code }));
  assert.equal((await guest.holdStatus({ request })).status, 'accepted');
  assert.equal((await guest.requestedVisit({ request })).id, first.id);

  for (const email of ['leaves@example.com', 'waits@example.com']) {
    await unlessRefused(
      guest.joinWaitingList({ ...wanted, date: thursday, guest: { name: 'Next', email } }),
    );
    const entry = await mailedAccess(world, email, 'Waiting list');
    await guest.waitingEntry(entry);
    await guest.confirmWaiting(entry);
    if (email.startsWith('leaves')) await unlessRefused(guest.leaveWaitingList(entry));
  }

  await unlessRefused(guest.withdraw(first));
  await unlessRefused(guest.forgetGuest(first));
  const offer = await mailedAccess(world, 'waits@example.com', 'A time has become free');
  await guest.accept(offer);
  assert.equal((await guest.declineHold(offer)).is_released, false);
  assert.equal((await guest.visit(offer)).starts_at, wanted.starts_at);

  await guest.setGuestLanguage({ ...offer, language: 'de' });
  await guest.setRatingMails({ ...offer, is_on: false });
  assert.equal((await guest.ratingMails(offer)).is_on, false);
  await guest.rememberGuest(offer);
  await guest.regular();
  const again = requestFor(day, at(tuesday, '18:00'));
  await unlessRefused(guest.reserveAsRegular(again));
  await unlessRefused(guest.visitRequestedAsRegular({ request: again }));
  await guest.forgetDevice();
}

async function mailedAccess(
  { mails, sleep }: Simulated,
  to: string,
  subject: string,
): Promise<Access & { code: string }> {
  for (let waitedS = 0; waitedS < 600; waitedS++) {
    const mail = mails().find((each) => each.to.includes(to) && each.subject?.startsWith(subject));
    const [, id, token] = /\/(\d+)#(\S+)/.exec(mail?.text ?? '') ?? [];
    const [code = ''] = /^\d{6}$/m.exec(mail?.text ?? '') ?? [];
    if (id !== undefined) return { id: Number(id), token, code };
    await sleep(1_000);
  }
  assert.fail(`${to} never got the mail "${subject}".`);
}

async function bookSlots(day: Day): Promise<void> {
  const { customer, barber, employee_id } = day;
  await customer.hours({ employee_id: `${employee_id}` });
  await customer.slots({ employee_id: `${employee_id}`, date: tuesday });

  for (const [time, outcome] of [
    ['12:00', 'complete'],
    ['13:00', 'noShow'],
    ['14:00', 'cancel'],
  ] as const) {
    const { id } = await customer.reserve(requestFor(day, at(tuesday, time)));
    await unlessRefused(barber.confirm({ id: `${id}` }));
    await unlessRefused(barber[outcome]({ id: `${id}` }));
    if (outcome === 'complete') await unlessRefused(customer.rate({ id, stars: 4 }));
  }
  await customer.myVisits();
  await customer.myRelatives();
}

async function bookSeries(day: Day): Promise<void> {
  const { barber, owner } = day;
  const { id } = await barber.enter({
    ...requestFor(day, at(tuesday, '20:00')),
    customer: { name: 'Regular' },
  });
  const series = { id, every_weeks: 1, count: 2 };
  await barber.seriesDates(series);
  await Promise.all([barber, owner].map((staff) => unlessRefused(staff.bookSeries(series))));
  await unlessRefused(barber.cancelSeries({ id }));
}

async function swapVisits(day: Day): Promise<void> {
  const { barber } = day;
  const enterAt = (time: string) =>
    barber.enter({ ...requestFor(day, at(wednesday, time)), customer: { name: `Booked for ${time}` } });
  const early = await enterAt('03:00');
  const late = await enterAt('05:00');

  const preview = await barber.previewSwap({ id: early.id, other_id: late.id });
  await unlessRefused(
    barber.swap({
      id: early.id,
      to_starts_at: preview.visit.starts_at,
      other: { id: late.id, to_starts_at: preview.other.starts_at },
    }),
  );
}

async function changeFace({ owner, employee_id: id, service_ids }: Day): Promise<void> {
  await owner.saveFace({ title: 'Shop', colour: '#7a1f2b', privacy: '', imprint: '' });
  await owner.legalTexts();
  await owner.readiness();
  await owner.disk();
  await owner.shopRevision();
  await owner.orderServices({ ids: service_ids });

  const picture = { file: new Blob(['RIFF0000WEBP'], { type: 'image/webp' }) };
  await owner.saveLogo(undefined, picture);
  await owner.logo({});
  await owner.removeLogo();
  await owner.saveCover(undefined, picture);
  await owner.cover({});
  await owner.removeCover();
  await owner.savePortrait({ id }, picture);
  await owner.portrait({ id });
  await owner.removePortrait({ id });
}

async function workTheDesk(day: Day): Promise<void> {
  const { owner, barber, guest, employee_id } = day;
  const { id, customer_id } = await barber.enter({
    ...requestFor(day, at(wednesday, '08:00')),
    customer: { name: 'Caller' },
  });
  await barber.move({ id, employee_id, starts_at: at(wednesday, '08:30') });
  await barber.deskTimes({ employee_id, date: wednesday, visit_id: id });
  await barber.deskNextTime({ employee_id, service_ids: day.service_ids });
  await barber.amend({ id, minutes: 50, price: 40 });
  await barber.customers({ text: 'caller' });
  await barber.saveCustomer({
    ...(await barber.customer({ id: customer_id })),
    notes: 'Prefers mornings.',
  });
  await barber.saveStaffNote({ id, staff_note: 'Pays cash.' });

  const twin = await barber.enter({
    ...requestFor(day, at(wednesday, '07:00')),
    outside_hours: true,
    customer: { name: 'Caller' },
  });
  const pair = { id: customer_id, other_id: twin.customer_id };
  await unlessRefused(barber.mark({ id: twin.id, action: 'cancel' }));
  await owner.duplicates();
  await owner.previewMerge(pair);
  await unlessRefused(owner.mergeCustomers(pair));

  await barber.addBlock({
    employee_id,
    starts_at: at(wednesday, '09:00'),
    ends_at: at(wednesday, '10:00'),
    cancel_ids: [id],
  });
  for (const block of await barber.blocks()) await barber.removeBlock({ id: block.id });
  await owner.blockCustomer({ id: customer_id });
  await owner.unblockCustomer({ id: customer_id });
  await unlessRefused(owner.eraseGuest({ id: customer_id }));

  await barber.renewFeed({ id: employee_id });
  const { url } = await barber.feedAddress({ id: employee_id });
  await unlessRefused(guest.feed({ token: new URL(must(url, 'a feed')).searchParams.get('token') ?? '' }));
  await barber.revokeFeed({ id: employee_id });
  try {
    for await (const _ of barber.changes()) break;
  } catch {
    // A fault may break the stream off. The page then connects again.
  }
}

async function closeDown({ owner, employee_id, service_ids }: Day): Promise<void> {
  await owner.completeUnmarked(await owner.unmarked());

  const range = { from: tuesday, to: thursday };
  await Promise.all([
    owner.report(range),
    owner.exportReport(range),
    owner.undeliveredMails(),
    owner.resendMail({ id: 1 }),
    owner.dismissMail({ id: 1 }),
    owner.barberMails({ id: employee_id }),
    owner.setBarberMails({ id: employee_id, is_on: false }),
    owner.exportVisits(range),
    owner.testMail({ email: 'owner@example.com' }),
  ]);

  const keep_ids = (await owner.calendar({ from: tuesday, days: 3 })).visits.map(({ id }) => id);
  await owner.removeService({ id: must(service_ids[0], 'a service'), keep_ids });
  assert.ok((await owner.depart({ id: employee_id, keep_ids })).is_saved);
}

export async function checkCalendar(
  { database }: Pick<Simulated, 'database'>,
  expected: ExpectedStarts,
): Promise<void> {
  const rows = await database('booking')
    .selectFrom('appointments')
    .selectAll()
    .where('state', 'in', slotOccupyingStates)
    .orderBy('employee_id')
    .orderBy('starts_at_ms')
    .execute();

  for (const [index, row] of rows.entries()) {
    const next = rows[index + 1];
    if (next === undefined || next.employee_id !== row.employee_id) continue;
    assert.ok(
      row.ends_at_ms + row.cleanup_ms <= next.starts_at_ms,
      `A chair is booked twice: appointments ${row.id} and ${next.id} overlap.`,
    );
  }
  for (const [id, starts] of expected) {
    const isKept = rows.some(
      (row) => row.id === id && starts.includes(new Date(row.starts_at_ms).toISOString()),
    );
    assert.ok(isKept, `Rescheduling lost a booking: appointment ${id} is not at ${starts.join(' or ')}.`);
  }
}
