import { DateTime } from 'luxon';
import type { CSSProperties } from 'react';
import type { Block, Calendar } from '../../../contracts/desk.ts';
import type { Visit } from '../../../contracts/visits.ts';
import { minutesOf, overlap, type Period, periodFrom, timestampOf } from '../../desk/periods.ts';
import { formatInShop, nameText, plusDays } from '../../shop/shop-format.ts';
import { inShop } from '../../shop/shop-time.ts';

export const cellMinutes = 30;
const dayMinutes = 1_440;
const remPerMinute = 3.5 / cellMinutes;
/** An entry's line height and its space above the first line, as in the style sheet. */
const lineRem = 1;
const entryInsetRem = 0.25;

/** One barber on one day. */
export interface GridColumn {
  readonly key: string;
  readonly heading: string;
  readonly barberId: number;
  readonly day: Period;
  readonly open: readonly Period[];
  readonly busy: readonly Period[];
  readonly visits: readonly Visit[];
  readonly blocks: readonly Block[];
  /** The place of a time on the axis, in minutes from midnight. */
  minuteOf(timestamp: string): number;
  timestampAt(minute: number): string;
}

type Days = Calendar & { readonly from: string; readonly days: number };

/** A day's axis counts the minutes that pass, so it has 23 or 25 hours when the clocks change. */
function dayColumnOf(calendar: Calendar, barber: Calendar['barbers'][number], date: string): GridColumn {
  const midnightOf = (each: string): string => timestampOf(inShop(each).toMillis());
  const day = { starts_at: midnightOf(date), ends_at: midnightOf(plusDays(date, 1)) };
  return {
    key: `${barber.id} ${date}`,
    heading: nameText(barber.name),
    barberId: barber.id,
    day,
    open: barber.open.filter((open) => overlap(open, day)),
    busy: barber.busy.filter((busy) => overlap(busy, day)),
    visits: calendar.visits.filter((visit) => visit.employee_id === barber.id && overlap(visit, day)),
    blocks: calendar.blocks.filter(
      (block) => (block.employee_id ?? barber.id) === barber.id && overlap(block, day),
    ),
    minuteOf: (timestamp) => minutesOf({ starts_at: day.starts_at, ends_at: timestamp }),
    timestampAt: (minute) => periodFrom(day.starts_at, minute).ends_at,
  };
}

/** The days of a week share one axis, which therefore shows the time on the clock. */
function weekColumnOf(calendar: Calendar, barber: Calendar['barbers'][number], date: string): GridColumn {
  const midnight = DateTime.fromISO(date, { zone: 'UTC' });
  const { zone } = inShop(date);
  const keepLocalTime = true;
  return {
    ...dayColumnOf(calendar, barber, date),
    heading: formatInShop(date, { weekday: 'short', day: 'numeric' }),
    minuteOf: (timestamp) =>
      inShop(timestamp).setZone('UTC', { keepLocalTime }).diff(midnight).as('minutes'),
    timestampAt: (minutes) =>
      timestampOf(midnight.plus({ minutes }).setZone(zone, { keepLocalTime }).toMillis()),
  };
}

function columnsOf(calendar: Days): GridColumn[] {
  const { barbers, from, days } = calendar;
  if (days === 1) return barbers.map((barber) => dayColumnOf(calendar, barber, from));

  const dates = Array.from({ length: days }, (_, index) => plusDays(from, index));
  return barbers.flatMap((barber) => dates.map((date) => weekColumnOf(calendar, barber, date)));
}

export interface GridLayout {
  readonly columns: readonly GridColumn[];
  /** The minute at which each row begins. There are none if nobody works. */
  readonly cells: readonly number[];
  readonly fromMinute: number;
  readonly toMinute: number;
  /** The time that names a row. */
  labelAt(minute: number): string;
  remOf(minutes: number): string;
  /** How many whole lines of text fit into the entry of a period. */
  linesOf(period: Period): number;
  /** The part of a period that is shown in a column. */
  place(column: GridColumn, period: Period): CSSProperties;
}

/** Every minute has the same height, whatever is booked, so one desk's change rescales no other's day. */
export function layOut(calendar: Days): GridLayout {
  const columns = columnsOf(calendar);
  const used = columns.flatMap(({ open, visits, minuteOf }) =>
    [...open, ...visits].flatMap(({ starts_at, ends_at }) => [minuteOf(starts_at), minuteOf(ends_at)]),
  );
  const lastMinute = Math.max(...columns.map(({ day, minuteOf }) => minuteOf(day.ends_at)));
  const fromMinute = Math.max(0, Math.floor(Math.min(...used) / cellMinutes) * cellMinutes);
  // One more row leaves room to lengthen the last visit.
  const toMinute = Math.min(lastMinute, (Math.ceil(Math.max(...used) / cellMinutes) + 1) * cellMinutes);
  const cellCount = used.length === 0 ? 0 : (toMinute - fromMinute) / cellMinutes;

  const remOf = (minutes: number): string => `${minutes * remPerMinute}rem`;
  const clamp = (minute: number): number => Math.min(Math.max(minute, fromMinute), toMinute);
  const labelling = columns.find(({ day }) => minutesOf(day) === dayMinutes) ?? columns[0];

  return {
    columns,
    cells: Array.from({ length: cellCount }, (_, index) => fromMinute + index * cellMinutes),
    fromMinute,
    toMinute,
    labelAt: (minute) => labelling?.timestampAt(minute) ?? '',
    remOf,
    linesOf: (period) =>
      Math.max(1, Math.floor((minutesOf(period) * remPerMinute - entryInsetRem) / lineRem)),
    place({ minuteOf }, { starts_at, ends_at }) {
      const top = clamp(minuteOf(starts_at));
      return { top: remOf(top - fromMinute), height: remOf(Math.max(0, clamp(minuteOf(ends_at)) - top)) };
    },
  };
}
