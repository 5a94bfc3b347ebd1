import { allDayWorkingHours } from './booking.ts';

export const minuteMs = 60_000;
export const dayMs = 86_400_000;
/** How long to wait for jobs and events. A single mail may take the 10 s that the default allows for all. */
export const hangMs = 60_000;

export const hold = (shop, barber, time, email, more = {}) =>
  shop.guest.reserve({
    service_ids: [1],
    employee_id: barber.id,
    starts_at: shop.at(time),
    guest: { name: 'Gus Guest', email },
    ...more,
  });

export async function book(shop, barber, time, email, more = {}) {
  await hold(shop, barber, time, email, more);
  const { access } = await shop.mail.next(email, 'Please confirm');
  await shop.guest.accept(access);
  return access;
}

export async function verify({ mail, app }, user, email) {
  await user.authen.setEmail({ email });
  await user.authen.verifyEmail((await mail.next(email, 'Confirm your email')).access);
  await app.delivered(hangMs);
}

/** A barber who has one time a day. */
export const newBusyBarber = (shop) =>
  shop.newBarber({
    week: Object.fromEntries(
      Object.keys(allDayWorkingHours.week).map((day) => [day, [['10:00', '10:30']]]),
    ),
  });

export const joinWaitingList = (shop, barber, email) =>
  shop.guest.joinWaitingList({
    service_ids: [1],
    employee_id: barber.id,
    date: shop.date(),
    guest: { name: 'W', email },
  });

export async function storedText({ app }) {
  const tables = {
    booking: [
      'customers',
      'customer_aliases',
      'appointments',
      'waiting',
      'kept_blocks',
      'booking_failed_mails',
    ],
    authen: ['users', 'links', 'former_addresses', 'authen_failed_mails'],
  };
  const reads = Object.entries(tables).flatMap(([service, names]) =>
    names.map((name) => app.database(service).selectFrom(name).selectAll().execute()),
  );
  return JSON.stringify(await Promise.all(reads));
}

export const walkIn = (barber, starts_at, more = {}) => ({
  employee_id: barber.id,
  starts_at,
  service_ids: [1],
  customer: { name: 'Walk-in' },
  ...more,
});

/** Enters a visit of this morning, and completes it. */
export async function completed(shop, barber, time, more = {}) {
  const visit = await shop.owner.enter(walkIn(barber, shop.at(time, 0), more));
  await shop.owner.mark({ id: visit.id, action: 'complete' });
  return visit;
}

const onePixelPng =
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';
export const logo = new Blob([Buffer.from(onePixelPng, 'base64')], { type: 'image/png' });
