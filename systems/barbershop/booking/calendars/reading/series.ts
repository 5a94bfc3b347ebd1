import type { AppointmentSlot } from '../../../contracts/hours.ts';
import { dayMs } from '../../core/periods.ts';
import { type CalendarEvent, type Instance, instantOfTime, type ZonedTime } from './events.ts';
import type { RuleExpander } from './rules.ts';
import { readWrittenTime, type WallRange, type WrittenTime } from './wall-time.ts';

/** Lists the busy instances of the events that share a UID. It may add some from outside the window. */
export function* busyInstancesOf(
  events: readonly CalendarEvent[],
  window: AppointmentSlot,
  expander: RuleExpander,
): Generator<Instance> {
  const masters = latestAmong(events.filter(({ replaces }) => replaces === undefined));
  const changed = events.filter(isChange);
  const byInstance = Map.groupBy(changed, ({ replaces }) => instantOfTime(replaces));
  const changes = [...byInstance.values()].flatMap(latestAmong);

  // An invitation comes without its series.
  const exclusions = masters.map((master) => ({ master, excludes: matcherOf(master, master.excluded) }));
  // A change of an excluded instance counts only if it is newer: Apple also excludes those that it changes.
  const isDeleted = ({ replaces, sequence }: Change): boolean =>
    exclusions.some(({ master, excludes }) => excludes(replaces) && sequence <= master.sequence);
  yield* changes.filter((change) => change.isBusy && !isDeleted(change));

  const onwards = changes
    .filter((change) => change.changesLaterInstances)
    .sort((one, other) => instantOfTime(one.replaces) - instantOfTime(other.replaces));
  for (const master of masters) {
    if (!master.isBusy && onwards.length === 0) continue;

    const isDropped = matcherOf(master, [...master.excluded, ...changes.map(({ replaces }) => replaces)]);
    for (const instance of instancesOf(master, wallRangeOf(window, master, onwards), expander)) {
      if (isDropped(instance.start)) continue;

      const change = onwards.findLast(
        ({ replaces }) => instantOfTime(replaces) <= instantOfTime(instance.start),
      );
      if (change === undefined && master.isBusy) yield instance;
      if (change?.isBusy) yield shiftedBy(change, instance);
    }
  }
}

type Change = CalendarEvent & { readonly replaces: ZonedTime };

const isChange = (event: CalendarEvent): event is Change => event.replaces !== undefined;

/** A file may keep outdated versions of an event. */
function latestAmong<Event extends CalendarEvent>(versions: readonly Event[]): Event[] {
  const highest = versions.reduce((max, { sequence }) => Math.max(max, sequence), Number.NEGATIVE_INFINITY);
  return versions.filter(({ sequence }) => sequence === highest);
}

function* instancesOf(
  master: CalendarEvent,
  range: WallRange,
  expander: RuleExpander,
): Generator<Instance> {
  const { start, length, rules, added } = master;
  yield master;
  yield* added;

  for (const rule of rules) {
    const toMs = Math.min(
      range.toMs,
      rule.until === undefined ? range.toMs : lastWallMsOf(rule.until, start),
    );
    if (toMs < range.fromMs) continue;

    for (const wallMs of expander.wallTimesOf(rule, start.wallMs, { ...range, toMs })) {
      if (wallMs > start.wallMs && wallMs >= range.fromMs) yield { start: { ...start, wallMs }, length };
    }
  }
}

/** The wall times at which an instance may start that touches the window, in any zone and after any shift. */
function wallRangeOf(
  window: AppointmentSlot,
  master: CalendarEvent,
  onwards: readonly Change[],
): WallRange {
  const reachMsOf = ({ start, length, replaces = start }: CalendarEvent): number =>
    Math.abs(length.days * dayMs + length.exactMs) + Math.abs(start.wallMs - replaces.wallMs);
  const marginMs = 2 * dayMs + Math.max(...[master, ...onwards].map(reachMsOf));
  return { fromMs: window.startsAtMs - marginMs, toMs: window.endsAtMs + marginMs };
}

function lastWallMsOf(until: string, start: ZonedTime): number {
  const end = readWrittenTime(until);
  if (start.form === 'date' || end.form === 'date') return (dayOf(end) + 1) * dayMs - 1;
  return end.form === 'utc' ? end.wallMs + start.zone.offsetMsAt(end.wallMs) : end.wallMs;
}

/**
 * The day that a time names in a series of whole days. There a time in UTC stands for the first or the last
 * second of a day in its writer's zone, which the file does not name.
 */
function dayOf({ wallMs, form }: WrittenTime): number {
  if (form !== 'utc') return Math.floor(wallMs / dayMs);
  const isLastSecond = new Date(wallMs).getUTCSeconds() === 59;
  return Math.round(wallMs / dayMs) - Number(isLastSecond);
}

/** Returns a test for the instances of a series that these times name. A date names all of its day. */
function matcherOf({ start }: CalendarEvent, named: readonly ZonedTime[]): (time: ZonedTime) => boolean {
  if (start.form === 'date') {
    const days = new Set(named.map(dayOf));
    return (time) => days.has(dayOf(time));
  }

  const days = new Set(named.filter(({ form }) => form === 'date').map(dayOf));
  const instants = new Set(named.filter(({ form }) => form !== 'date').map(instantOfTime));
  return (time) => days.has(Math.floor(time.wallMs / dayMs)) || instants.has(instantOfTime(time));
}

/** Applies `RANGE=THISANDFUTURE`: a later instance moves as far on the clock, and gets the same length. */
function shiftedBy({ start, length, replaces }: Change, instance: Instance): Instance {
  const wallMsOf = (time: ZonedTime): number =>
    instantOfTime(time) + start.zone.offsetMsAt(instantOfTime(time));
  return {
    start: { ...start, wallMs: start.wallMs + wallMsOf(instance.start) - wallMsOf(replaces) },
    length,
  };
}
