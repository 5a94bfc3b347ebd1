import { DateTime } from 'luxon';
import { type AppointmentSlot, type WorkingHoursConfig, workingPeriodsOnDate } from '../contracts/hours.ts';
import type { ShopSettings } from '../contracts/shop.ts';
import { clipPeriods, contains, dayMs, joinPeriods, minuteMs } from './core/periods.ts';
import { limits } from './limits.ts';

export const addDays = (date: string, days: number): string =>
  new Date(Date.parse(date) + days * dayMs).toISOString().slice(0, -'T00:00:00.000Z'.length);

export const dateInZone = (zone: string, atMs: number): string =>
  DateTime.fromMillis(atMs, { zone }).toISODate() ?? '';

/** The period from the start of the date `from` to the end of the date `to`. */
export const periodOfDates = (zone: string, from: string, to = from): AppointmentSlot => ({
  startsAtMs: DateTime.fromISO(from, { zone }).toMillis(),
  endsAtMs: DateTime.fromISO(addDays(to, 1), { zone }).toMillis(),
});

export const timestampsOf = ({
  startsAtMs,
  endsAtMs,
}: AppointmentSlot): { starts_at: string; ends_at: string } => ({
  starts_at: new Date(startsAtMs).toISOString(),
  ends_at: new Date(endsAtMs).toISOString(),
});

export function workingRangesAround(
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
export function bookablePeriodOf(
  { time_zone: zone, notice_minutes: notice, horizon_days: horizon }: ShopSettings,
  nowMs: number,
): AppointmentSlot {
  const startsAtMs = nowMs + notice * minuteMs + 1;
  if (horizon === null) return { startsAtMs, endsAtMs: Number.POSITIVE_INFINITY };
  return { startsAtMs, endsAtMs: periodOfDates(zone, addDays(dateInZone(zone, nowMs), horizon)).endsAtMs };
}

/** A guest waits for the mail about their hold, but an offer comes at any time, also while they sleep. */
export function offerDeadlineMs(zone: string, nowMs: number): number {
  const deadline = DateTime.fromMillis(nowMs + limits.holdMs, { zone });
  const day = deadline.hour >= limits.nightFromHour ? deadline.plus({ days: 1 }) : deadline;
  const morning = day.set({ hour: limits.nightUntilHour }).startOf('hour');
  return Math.max(deadline.toMillis(), morning.toMillis());
}
