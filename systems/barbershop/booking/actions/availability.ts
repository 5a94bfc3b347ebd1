import type { AppointmentSlot } from '../../contracts/hours.ts';
import type { ShopSettings } from '../../contracts/shop.ts';
import type { FreeTimes } from '../../contracts/visits.ts';
import { enforce } from '../../responses.ts';
import {
  type Chair,
  canStartAt,
  chairsOf,
  checkStart,
  choosePlacement,
  offeredStarts,
  type Placement,
} from '../core/free-times.ts';
import type { Order } from '../core/orders.ts';
import type { OccupiedPeriod } from '../core/overlap.ts';
import { dayMs, includesInstant } from '../core/periods.ts';
import { addDays, bookablePeriodOf, periodOfDates, workingRangesAround } from '../dates.ts';
import { limits } from '../limits.ts';
import { occupiedPeriods } from '../store/appointments.ts';
import { blocksDuring } from '../store/blocks.ts';
import type { BookingDatabaseReader } from '../store/database.ts';
import { busyTimesDuring } from '../store/private-calendars.ts';

export function requireBookableStart(settings: ShopSettings, startsAtMs: number, nowMs: number): void {
  enforce(checkStart(settings, bookablePeriodOf(settings, nowMs), startsAtMs, nowMs));
}

/** Reads all that decides whether the order can start at a time within `starts`. */
export async function readChairs(
  from: BookingDatabaseReader,
  order: Order,
  starts: AppointmentSlot,
): Promise<Chair[]> {
  const { options } = order;
  const longestMs = Math.max(0, ...options.map(({ terms }) => terms.durationMs + terms.cleanupMs));
  const period = { startsAtMs: starts.startsAtMs, endsAtMs: starts.endsAtMs + longestMs };
  const blocks = await blocksDuring(from, period);
  const barberIds = options.map(({ barber }) => barber.id);
  const busy = await busyTimesDuring(from, barberIds, period);
  const occupied = await occupiedPeriods(from, barberIds, period);

  return chairsOf(order, {
    rangesOf: ({ hours }) => workingRangesAround(hours, period),
    blocks,
    busy,
    occupied,
  });
}

/** Returns those of the given slots that a customer can book, and the appointments that this depends on. */
export async function freeSlotsAmong(
  from: BookingDatabaseReader,
  order: Order,
  slots: readonly AppointmentSlot[],
  nowMs: number,
): Promise<{ free: AppointmentSlot[]; occupied: OccupiedPeriod[] }> {
  const bookable = bookablePeriodOf(order.settings, nowMs);
  const starts = { startsAtMs: slots[0]?.startsAtMs ?? 0, endsAtMs: slots.at(-1)?.startsAtMs ?? 0 };
  const chairs = await readChairs(from, order, starts);

  const free = slots
    .filter(({ startsAtMs }) => includesInstant(bookable, startsAtMs))
    .filter(({ startsAtMs }) => canStartAt(chairs, startsAtMs));
  return { free, occupied: chairs.flatMap(({ occupied }) => occupied) };
}

/** Lists the free times of consecutive days in the shop's time zone. */
export async function freeDays(
  from: BookingDatabaseReader,
  order: Order,
  firstDate: string,
  count: number,
  nowMs: number,
): Promise<FreeTimes['days']> {
  const zone = order.settings.time_zone;
  const bookable = bookablePeriodOf(order.settings, nowMs);
  const chairs = await readChairs(
    from,
    order,
    periodOfDates(zone, firstDate, addDays(firstDate, count - 1)),
  );

  const { open, free } = offeredStarts(chairs, bookable);
  return Array.from({ length: count }, (_, index) => {
    const date = addDays(firstDate, index);
    const day = periodOfDates(zone, date);
    const starts = open.filter((atMs) => includesInstant(day, atMs));
    const times = starts.filter((atMs) => free.has(atMs)).map((atMs) => new Date(atMs).toISOString());
    return { date, times, is_full: starts.length > 0 && times.length === 0 };
  });
}

/** Lists a week's free times. If it has none, the following weeks are searched for the next. */
export async function freeWeek(
  from: BookingDatabaseReader,
  order: Order,
  firstDate: string,
  nowMs: number,
): Promise<FreeTimes> {
  const days = await freeDays(from, order, firstDate, 7, nowMs);
  const next =
    days.find(hasTimes) ??
    (await firstFreeDay(from, order, addDays(firstDate, 7), limits.searchedWeeksMax - 1, nowMs));
  return { days, next_date: next?.date ?? null };
}

type FreeDay = FreeTimes['days'][number];

const hasTimes = ({ times }: FreeDay): boolean => times.length > 0;

export async function firstFreeDay(
  from: BookingDatabaseReader,
  order: Order,
  firstDate: string,
  weeks: number,
  nowMs: number,
): Promise<FreeDay | undefined> {
  for (let week = 0; week < weeks; week++) {
    const days = await freeDays(from, order, addDays(firstDate, 7 * week), 7, nowMs);
    const found = days.find(hasTimes);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Gives the order to the least busy of the barbers who are free at this time. Appointments cannot overlap,
 * because each is written in the serializable transaction that has checked its time.
 */
export async function placeOrder(
  from: BookingDatabaseReader,
  order: Order,
  startsAtMs: number,
  { isOutsideHoursAllowed = false } = {},
): Promise<Placement> {
  const marginMs = order.options.length > 1 ? dayMs / 2 : 0;
  const chairs = await readChairs(from, order, {
    startsAtMs: startsAtMs - marginMs,
    endsAtMs: startsAtMs + marginMs,
  });
  return enforce(choosePlacement(chairs, startsAtMs, { isOutsideHoursAllowed }));
}
