import { createClient } from 'holdfast/client';
import { keyHeader, Prng } from 'holdfast/std';
import type { DemoContext } from 'holdfast/topology';
import { DateTime } from 'luxon';
import { AuthenApi } from '../contracts/authen.ts';
import { BookingApi } from '../contracts/booking.ts';
import type { Shop } from '../contracts/shop.ts';
import { limits } from './limits.ts';
import { retryTransient } from './persist.ts';
import { sendJsonRequest } from './request.ts';

const services = [
  { name: 'Haircut', minutes: 30, cleanup_minutes: 0, price: 24 },
  { name: 'Skin fade', minutes: 45, cleanup_minutes: 5, price: 32 },
  { name: 'Beard trim', minutes: 30, cleanup_minutes: 0, price: 15 },
  { name: 'Hot towel shave', minutes: 45, cleanup_minutes: 15, price: 28 },
];
const firstNames = 'Luca Omar Elias Noah Sofia Mateo Ivan Priya Jonas Kofi Hana'.split(' ');
const lastNames = 'Weber Haddad Popescu Silva Jensen Moreau Kaya Ito Walsh Mensah Rossi Nair Cruz'.split(
  ' ',
);
/** The times that the demo's accounts book, 10:30 and 14:00, stay free. */
const startTimes = ['11:00', '12:00', '13:00', '15:00', '16:00', '17:00'];

const ownerClientAt = (baseUrl: string, token: string) =>
  createClient(BookingApi, { baseUrl, headers: { authorization: `Bearer ${token}` } });
type OwnerClient = ReturnType<typeof ownerClientAt>;

/**
 * Gives the demo an owner, services and a week of bookings. Returns a link that signs the owner in, or
 * undefined if the shop has a real owner.
 */
export async function addDemoWeek(
  barberIds: readonly number[],
  { addressOf, clusterKey }: DemoContext,
): Promise<string | undefined> {
  if (clusterKey === undefined) return undefined;
  const baseUrl = addressOf('gateway');
  const newLink = async (): Promise<string | undefined> =>
    (
      await sendJsonRequest<{ url?: string }>(
        addressOf('authen'),
        'POST',
        '/rpc/demoOwnerLink',
        undefined,
        { [keyHeader]: clusterKey },
      )
    ).url;

  const session = await retryTransient(async () => {
    const url = await newLink();
    return url === undefined
      ? undefined
      : createClient(AuthenApi, { baseUrl }).signInByLink({ token: new URL(url).hash.slice(1) });
  });
  if (session === undefined) return undefined;

  const owner = ownerClientAt(baseUrl, session.token);
  const shop = await retryTransient(() => setUp(owner));
  const today = DateTime.now().setZone(shop.settings.time_zone);
  for (let offset = -limits.bookedPastDays; offset < 7 - limits.bookedPastDays; offset++) {
    const day = today.plus({ days: offset });
    const isSunday = day.weekday === 7;
    if (!isSunday) await Promise.all(barberIds.map((id, rank) => fillDay(owner, shop, id, rank, day)));
  }
  return retryTransient(newLink);
}

/** The booking rules stay at their defaults, on which clients of the demo rely. */
async function setUp(owner: OwnerClient): Promise<Shop> {
  const shop = await owner.shop();
  if (shop.is_set_up) return shop;

  for (const service of services) {
    if (!shop.services.some(({ name }) => name === service.name))
      await owner.saveService({ ...service, barber_ids: null });
  }
  await owner.saveSettings({
    ...shop.settings,
    name: "Marchetti's",
    address: '12 Harbour Street',
    phone: '555 0100',
  });
  return owner.shop();
}

/** A barber and a day always give the same bookings, so a repeated run finds their times taken. */
async function fillDay(
  owner: OwnerClient,
  shop: Shop,
  barberId: number,
  rank: number,
  day: DateTime,
): Promise<void> {
  const offered = shop.services.filter(({ barber_ids: ids }) => ids === null);
  if (offered.length === 0) return;

  for (const [index, time] of startTimes.entries()) {
    const serial = (day.ordinal * 4 + rank) * startTimes.length + index;
    const prng = new Prng(serial);
    if (prng.below(10) < 2 + rank) continue;

    const wanted = {
      employee_id: barberId,
      starts_at: DateTime.fromISO(`${day.toISODate()}T${time}`, { zone: day.zone }).toISO() ?? '',
      service_ids: offered
        .slice(prng.below(offered.length))
        .slice(0, 1)
        .map(({ id }) => id),
      customer: {
        name: `${firstNames[serial % firstNames.length]} ${lastNames[serial % lastNames.length]}`,
        phone: `555 01${10 + prng.below(90)}`,
      },
      outside_hours: true,
    };
    const entered = await retryTransient(() => owner.enter.result(wanted));
    if (!entered.ok || Date.parse(entered.value.ends_at) > Date.now()) continue;

    const action = prng.below(12) === 0 ? 'noShow' : 'complete';
    await retryTransient(() => owner.mark.result({ id: entered.value.id, action }));
  }
}
