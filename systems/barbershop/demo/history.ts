import { must, Prng } from 'holdfast/std';
import { DateTime } from 'luxon';
import type { Shop } from '../contracts/shop.ts';
import { limits } from './limits.ts';

const firstNames = 'Luca Omar Elias Noah Sofia Mateo Ivan Priya Jonas Kofi Hana'.split(' ');
const lastNames = 'Weber Haddad Popescu Silva Jensen Moreau Kaya Ito Walsh Mensah Rossi Nair Cruz'.split(
  ' ',
);
/** The times that the demo's accounts book, 10:30 and 14:00, stay free. */
const startHours = [11, 12, 13, 15, 16, 17];
const sunday = 7;

type Row = Readonly<Record<string, string | number>>;

/** Invents the visits of the last weeks and the next days, as the rows of an import. */
export function inventVisits(shop: Shop, barberIds: readonly number[]): Row[] {
  const today = DateTime.now().setZone(shop.settings.time_zone).startOf('day');
  const barbers = shop.barbers.filter(({ id }) => barberIds.includes(id));

  const rows: Row[] = [];
  for (let offset = -limits.historyDays; offset <= limits.bookedDaysAhead; offset++) {
    const day = today.plus({ days: offset });
    if (day.weekday === sunday) continue;

    for (const [rank, { name }] of barbers.entries()) {
      for (const hour of startHours) {
        const visit = visitAt(day.set({ hour }), rank, shop);
        if (visit !== undefined) rows.push({ barber: name, ...visit });
      }
    }
  }
  return rows;
}

/** A barber and a time always give the same visit, so a repeated import adds nothing. */
function visitAt(start: DateTime, barberRank: number, shop: Shop): Row | undefined {
  const prng = new Prng((start.ordinal * 24 + start.hour) * 10 + barberRank);
  const offered = shop.services.filter(({ barber_ids }) => barber_ids === null);
  const isFree = prng.below(10) < 2 + barberRank;
  if (isFree || offered.length === 0) return undefined;

  const service = must(offered[prng.below(offered.length)], 'a service');
  const customer = prng.below(firstNames.length * lastNames.length);
  const isOver = start.plus({ minutes: service.minutes }) < DateTime.now();
  const pastState = ['cancelled', 'cancelled', 'no_show'][prng.below(24)] ?? 'completed';

  return {
    start: start.toISO({ suppressMilliseconds: true }) ?? '',
    minutes: service.minutes,
    customer: `${firstNames[customer % firstNames.length]} ${lastNames[customer % lastNames.length]}`,
    phone: `555 01${10 + (customer % 90)}`,
    services: service.name,
    price: service.price,
    state: isOver ? pastState : 'confirmed',
  };
}
