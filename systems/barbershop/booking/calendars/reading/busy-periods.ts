import type { AppointmentSlot } from '../../../contracts/hours.ts';
import type { CodedProblem } from '../../../contracts/problems.ts';
import { staffProblem } from '../../../contracts/staff-problems.ts';
import { clipPeriods, dayMs, joinPeriods, lengthMsOf, overlaps } from '../../core/periods.ts';
import { limits } from '../../limits.ts';
import { CalendarError } from '../errors.ts';
import { parseComponent, splitComponents, writtenDateOf } from './components.ts';
import { type CalendarEvent, type Instance, instantOfTime, readEvent } from './events.ts';
import { RuleExpander } from './rules.ts';
import { busyInstancesOf } from './series.ts';
import { instantOf, ZoneTable } from './zones.ts';

export interface ReadingOptions {
  readonly window: AppointmentSlot;
  /** The zone of whole days, and of times without one. */
  readonly barberZone: string;
  /** How the UIDs of the shop's own visits end. */
  readonly ownUidSuffix: string;
}

export interface CalendarReading {
  /** In order, joined, and cut to the window. */
  readonly periods: AppointmentSlot[];
  /** Why they may be wrong or incomplete. */
  readonly problem: CodedProblem | undefined;
}

const zoneNameLengthMax = 60;

/** Reads an iCalendar file (RFC 5545). A bad event is reported, and the others still count. */
export function readBusyPeriods(
  bytes: Uint8Array,
  { window, barberZone, ownUidSuffix }: ReadingOptions,
): CalendarReading {
  /** For each unreadable event, its date if that much can be read. */
  const badDates: (string | undefined)[] = [];
  function eachReadable<Item, Result>(
    items: Iterable<Item>,
    read: (item: Item) => Result,
    dateOf?: (item: Item) => string | undefined,
  ): Result[] {
    return [...items].flatMap((item) => {
      try {
        return [read(item)];
      } catch (error) {
        if (error instanceof CalendarError) throw error;
        badDates.push(dateOf?.(item));
        return [];
      }
    });
  }

  const components = Map.groupBy(splitComponents(bytes), ({ name }) => name);
  const expander = new RuleExpander();
  const definitions = eachReadable(components.get('VTIMEZONE') ?? [], parseComponent);
  const zones = new ZoneTable(definitions, barberZone, expander, window.endsAtMs + 366 * dayMs);
  const events = eachReadable(
    components.get('VEVENT') ?? [],
    (text) => readEvent(parseComponent(text), zones),
    writtenDateOf,
  );
  badDates.push(...(components.get('VFREEBUSY') ?? []).map(writtenDateOf));

  let unknownZone: string | undefined;
  function periodsOfSeries(series: readonly CalendarEvent[]): AppointmentSlot[] {
    const periods = Array.from(busyInstancesOf(series, window, expander), periodOf).filter(
      (period) => lengthMsOf(period) > 0 && overlaps(period, window),
    );
    if (periods.length > 0) unknownZone ??= series.find((event) => event.unknownZone)?.unknownZone;
    return periods;
  }

  const foreign = events.filter(({ uid }) => !uid.endsWith(ownUidSuffix));
  const busy = eachReadable(
    Map.groupBy(foreign, ({ uid }, index) => uid || index).values(),
    periodsOfSeries,
    ([first]) => first && new Date(first.start.wallMs).toISOString().split('T')[0],
  ).flat();

  const periods = clipPeriods(joinPeriods(busy), window);
  if (periods.length > limits.busyPeriodsMax)
    throw new CalendarError('calendar_too_many', limits.busyPeriodsMax);
  return { periods, problem: problemOf(unknownZone, badDates) };
}

/** An event that ends before it starts blocks the time in between. */
function periodOf({ start, length }: Instance): AppointmentSlot {
  const oneMs = instantOfTime(start);
  const otherMs = instantOf(start.wallMs + length.days * dayMs, start.zone) + length.exactMs;
  return { startsAtMs: Math.min(oneMs, otherMs), endsAtMs: Math.max(oneMs, otherMs) };
}

function problemOf(
  unknownZone: string | undefined,
  badDates: readonly (string | undefined)[],
): CodedProblem | undefined {
  if (unknownZone !== undefined)
    return staffProblem('calendar_unknown_zone', unknownZone.slice(0, zoneNameLengthMax).toWellFormed());
  if (badDates.length === 0) return undefined;

  const latest = badDates
    .filter((date) => date !== undefined)
    .sort()
    .at(-1);
  return latest === undefined
    ? staffProblem('calendar_bad_events', badDates.length)
    : staffProblem('calendar_bad_events_dated', badDates.length, latest);
}
