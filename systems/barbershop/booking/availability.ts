import { type AppointmentSlot, type WorkingHoursConfig, workingPeriodsOnDate } from '../contracts/hours.ts';
import type { ShopSettings } from '../contracts/shop.ts';
import type { FreeTimes } from '../contracts/visits.ts';
import { refusalError } from '../responses.ts';
import { type BookingDatabaseReader, type OccupiedPeriod, occupiedPeriods } from './appointments.ts';
import { limits } from './limits.ts';
import type { BookableBarber, Order, Terms } from './orders.ts';
import {
  addDays,
  clipPeriods,
  contains,
  dateInZone,
  dayMs,
  joinPeriods,
  minuteMs,
  overlaps,
  periodOfDates,
  totalMsOf,
} from './periods.ts';
import { blocksDuring, blocksOfBarber } from './shop/blocks.ts';

/** One barber's time around a period. */
interface Chair {
  readonly barber: BookableBarber;
  readonly terms: Terms;
  readonly ranges: readonly AppointmentSlot[];
  /** The ranges, joined where they touch. */
  readonly open: readonly AppointmentSlot[];
  readonly blocked: readonly AppointmentSlot[];
  /** Appointments with their clean-up time. */
  readonly occupied: readonly OccupiedPeriod[];
}

/** A free time of one barber. It stays free only within the transaction that found it. */
export interface Placement extends AppointmentSlot, Omit<Terms, 'durationMs'> {
  readonly employeeId: number;
  readonly timeZone: string;
}

function workingRangesAround(
  hours: WorkingHoursConfig,
  { startsAtMs, endsAtMs }: AppointmentSlot,
): AppointmentSlot[] {
  const ranges: AppointmentSlot[] = [];
  const last = dateInZone(hours.time_zone, endsAtMs);
  for (
    let date = dateInZone(hours.time_zone, startsAtMs);
    Date.parse(date) <= Date.parse(last);
    date = addDays(date, 1)
  ) {
    ranges.push(...workingPeriodsOnDate(hours, date));
  }
  return ranges;
}

export const openPeriodsDuring = (hours: WorkingHoursConfig, period: AppointmentSlot): AppointmentSlot[] =>
  clipPeriods(joinPeriods(workingRangesAround(hours, period)), period);

export const isWithinHours = (hours: WorkingHoursConfig, slot: AppointmentSlot): boolean =>
  openPeriodsDuring(hours, slot).some((open) => contains(open, slot));

/** The period in which a customer's booking may start. The horizon includes all of its last day. */
function bookablePeriodOf(
  { time_zone: zone, notice_minutes: notice, horizon_days: horizon }: ShopSettings,
  nowMs: number,
): AppointmentSlot {
  const startsAtMs = nowMs + notice * minuteMs + 1;
  if (horizon === null) return { startsAtMs, endsAtMs: Number.POSITIVE_INFINITY };
  return { startsAtMs, endsAtMs: periodOfDates(zone, addDays(dateInZone(zone, nowMs), horizon)).endsAtMs };
}

export function requireBookableStart(settings: ShopSettings, startsAtMs: number, nowMs: number): void {
  const bookable = bookablePeriodOf(settings, nowMs);
  if (startsAtMs <= nowMs) throw refusalError('in_past');
  if (startsAtMs < bookable.startsAtMs) throw refusalError('too_soon', settings.notice_minutes);
  if (startsAtMs >= bookable.endsAtMs) throw refusalError('too_far_ahead', settings.horizon_days);
}

/** Reads all that decides whether the order can start at a time within `starts`. */
async function readChairs(
  from: BookingDatabaseReader,
  { options, replacesId, reusesTimeAtMs }: Order,
  starts: AppointmentSlot,
): Promise<Chair[]> {
  const longestMs = Math.max(0, ...options.map(({ terms }) => terms.durationMs + terms.cleanupMs));
  const period = { startsAtMs: starts.startsAtMs, endsAtMs: starts.endsAtMs + longestMs };
  const blocks = await blocksDuring(from, period);
  const occupied = await occupiedPeriods(
    from,
    options.map(({ barber }) => barber.id),
    period,
  );

  return options.map(({ barber, terms }) => {
    const ranges = workingRangesAround(barber.hours, period);
    return {
      barber,
      terms,
      ranges,
      open: joinPeriods(ranges),
      blocked: blocksOfBarber(blocks, barber.id),
      occupied: occupied
        .filter(({ id, employeeId }) => employeeId === barber.id && id !== replacesId)
        .flatMap((each) => firmPartOf(each, reusesTimeAtMs) ?? []),
    };
  });
}

/** The time that staff cannot give away: none of a no-show's, and the first minute of a completed visit. */
export function firmPartOf(period: OccupiedPeriod, nowMs: number | undefined): OccupiedPeriod | undefined {
  const { state, startsAtMs } = period;
  if (nowMs === undefined || startsAtMs > nowMs) return period;
  if (state === 'no_show') return undefined;
  return state === 'completed' ? { ...period, endsAtMs: startsAtMs + minuteMs } : period;
}

/** Cleaning up may go on after closing time. */
function isOpenAt({ terms, open, blocked }: Chair, startsAtMs: number): boolean {
  const slot = { startsAtMs, endsAtMs: startsAtMs + terms.durationMs };
  return open.some((each) => contains(each, slot)) && !blocked.some((each) => overlaps(each, slot));
}

function isFreeAt({ terms, occupied }: Chair, startsAtMs: number): boolean {
  const slot = { startsAtMs, endsAtMs: startsAtMs + terms.durationMs + terms.cleanupMs };
  return !occupied.some((each) => overlaps(each, slot));
}

/** Times are offered on the barber's grid, and right after another appointment, which leaves no gap. */
function startsOf({ barber, ranges, occupied, blocked }: Chair): number[] {
  const starts = [...occupied, ...blocked].map(
    ({ endsAtMs }) => Math.ceil(endsAtMs / limits.offeredStepMs) * limits.offeredStepMs,
  );
  for (const { startsAtMs, endsAtMs } of ranges) {
    for (let atMs = startsAtMs; atMs < endsAtMs; atMs += barber.hours.slot_minutes * minuteMs)
      starts.push(atMs);
  }
  return starts;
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
    .filter(({ startsAtMs }) =>
      chairs.some((chair) => isOpenAt(chair, startsAtMs) && isFreeAt(chair, startsAtMs)),
    );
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

  const open = new Set<number>();
  const free = new Set<number>();
  for (const chair of chairs) {
    for (const atMs of startsOf(chair)) {
      if (free.has(atMs) || !includesInstant(bookable, atMs) || !isOpenAt(chair, atMs)) continue;
      open.add(atMs);
      if (isFreeAt(chair, atMs)) free.add(atMs);
    }
  }

  const sorted = [...open].sort((one, other) => one - other);
  return Array.from({ length: count }, (_, index) => {
    const date = addDays(firstDate, index);
    const day = periodOfDates(zone, date);
    const starts = sorted.filter((atMs) => includesInstant(day, atMs));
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
  let next = days.find(({ times }) => times.length > 0);
  for (let week = 1; next === undefined && week < limits.searchedWeeksMax; week++) {
    const later = await freeDays(from, order, addDays(firstDate, 7 * week), 7, nowMs);
    next = later.find(({ times }) => times.length > 0);
  }
  return { days, next_date: next?.date ?? null };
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
  const working = chairs.filter((chair) => isOutsideHoursAllowed || isOpenAt(chair, startsAtMs));
  if (working.length === 0) throw refusalError('outside_hours');

  const [chosen] = working
    .filter((chair) => isFreeAt(chair, startsAtMs))
    .sort((one, other) => totalMsOf(one.occupied) - totalMsOf(other.occupied));
  if (chosen === undefined) throw refusalError('taken');

  const { durationMs, ...terms } = chosen.terms;
  return {
    ...terms,
    employeeId: chosen.barber.id,
    timeZone: chosen.barber.hours.time_zone,
    startsAtMs,
    endsAtMs: startsAtMs + durationMs,
  };
}

const includesInstant = ({ startsAtMs, endsAtMs }: AppointmentSlot, atMs: number): boolean =>
  startsAtMs <= atMs && atMs < endsAtMs;
