import { z } from 'zod';
import { instantsOf } from './wall-time.ts';

const minuteMs = 60_000;
const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const;

const Time = z.string().regex(/^(([01]\d|2[0-3]):[0-5]\d|24:00)$/, 'must be a time from 00:00 to 24:00');
const Range = z.tuple([Time, Time]).refine(([from, to]) => from < to, 'a range must end after it starts');
const Day = z
  .array(Range)
  .max(48)
  .refine((ranges) => {
    const sorted = ranges.toSorted(([one], [other]) => one.localeCompare(other));
    return sorted.every(([from], index) => from >= (sorted[index - 1]?.[1] ?? ''));
  }, 'ranges must not overlap');

/** A barber's working hours, in the wall-clock time of the barber's zone. */
export const WorkingHoursConfig = z.object({
  time_zone: z.string().refine(isZone, 'must be a time zone such as Europe/Chisinau'),
  slot_minutes: z.int().min(1).max(1_440),
  price: z.number().min(0).max(1e9),
  week: z.partialRecord(z.enum(weekdays), Day),
  dates: z
    .record(z.iso.date(), Day)
    .optional()
    .describe('Hours that replace those of the weekday. If absent, they are unchanged.'),
});
export type WorkingHoursConfig = z.infer<typeof WorkingHoursConfig>;

/** Abbreviations that Node accepts although several places use them: it reads BST as Bangladesh. */
const ambiguousZones = ['ACT', 'ART', 'AST', 'BST', 'CST', 'ECT', 'IST', 'NST', 'SST'];

/** Hours that are stored with an ambiguous zone stay readable. */
export const NewWorkingHoursConfig = WorkingHoursConfig.extend({
  time_zone: WorkingHoursConfig.shape.time_zone.refine(
    (zone) => !ambiguousZones.includes(zone.toUpperCase()),
    {
      error: ({ input }) => `must name a city, such as Europe/London, because ${input} is ambiguous`,
    },
  ),
});

export interface AppointmentSlot {
  readonly startsAtMs: number;
  readonly endsAtMs: number;
}

/**
 * Returns the slots of a date, `2027-03-28`, in order. Each lasts `slot_minutes` of elapsed time, so a range
 * that spans a daylight saving change has fewer or more of them.
 */
export function appointmentSlotsOnDate(hours: WorkingHoursConfig, date: string): AppointmentSlot[] {
  const lengthMs = hours.slot_minutes * minuteMs;
  const slots: AppointmentSlot[] = [];
  for (const { startsAtMs: fromMs, endsAtMs: toMs } of workingPeriodsOnDate(hours, date)) {
    for (let atMs = fromMs; atMs + lengthMs <= toMs; atMs += lengthMs)
      slots.push({ startsAtMs: atMs, endsAtMs: atMs + lengthMs });
  }
  return slots.sort((one, other) => one.startsAtMs - other.startsAtMs);
}

export function workingPeriodsOnDate(
  { time_zone: zone, week, dates }: WorkingHoursConfig,
  date: string,
): AppointmentSlot[] {
  const midnightMs = Date.parse(date);
  const ranges =
    dates?.[date] ?? week[weekdays[new Date(midnightMs).getUTCDay()] as keyof typeof week] ?? [];
  return ranges.map(([from, to]) => ({
    startsAtMs: instantOf(zone, midnightMs + clockMs(from)),
    endsAtMs: instantOf(zone, midnightMs + clockMs(to)),
  }));
}

export function appointmentSlotStartingAt(
  hours: WorkingHoursConfig,
  atMs: number,
): AppointmentSlot | undefined {
  const date = formatLocalTimeInZone(hours.time_zone, atMs).split(' ')[0] as string;
  return appointmentSlotsOnDate(hours, date).find(({ startsAtMs }) => startsAtMs === atMs);
}

/** Formats an instant as local time in the zone, such as `2027-03-28 09:30`. */
export function formatLocalTimeInZone(zone: string, atMs: number): string {
  return new Date(atMs + zoneOffsetMs(zone, atMs)).toISOString().slice(0, -8).replace('T', ' ');
}

/** The first instant at which the zone's clocks show this time or a later one. */
function instantOf(zone: string, wallMs: number): number {
  return instantsOf(wallMs, { offsetMsAt: (atMs) => zoneOffsetMs(zone, atMs) }, 'next')[0];
}

/**
 * Formatters are cached by lower-case zone name, because creating one is slow. There are a few thousand zones
 * at most.
 */
const formats = new Map<string, Intl.DateTimeFormat>();

export function zoneOffsetMs(zone: string, atMs: number): number {
  const key = zone.toLowerCase();
  const format =
    formats.get(key) ?? new Intl.DateTimeFormat('en', { timeZone: zone, timeZoneName: 'longOffset' });
  formats.set(key, format);
  const [, sign, time = '00:00'] = /GMT([+-])(\d\d:\d\d)/.exec(format.format(atMs)) ?? [];
  return sign === '-' ? -clockMs(time) : clockMs(time);
}

const clockMs = (time: string): number =>
  (Number(time.slice(0, 2)) * 60 + Number(time.slice(3))) * minuteMs;

function isZone(zone: string): boolean {
  try {
    return Number.isFinite(zoneOffsetMs(zone, 0));
  } catch {
    return false;
  }
}
