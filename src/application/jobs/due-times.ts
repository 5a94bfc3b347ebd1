import { Cron } from 'croner';
import { describeError } from '../../foundation/std/index.ts';
import { refuse } from './errors.ts';
import type { ScheduleTiming } from './options.ts';

export interface ScheduleDueTimes {
  /** A description of the schedule, which changes whenever the due times change. */
  readonly text: string;
  /** Why the schedule may not mean what its author thinks. */
  readonly warnings: readonly string[];
  /** The first due time after `atMs`. */
  after(atMs: number): number;
}

/** Throws `invalid_argument` for an expression that is malformed or never due, and for an unknown zone. */
export function scheduleDueTimesOf(
  name: string,
  { cron = '', timeZone = 'UTC', everyMs }: ScheduleTiming,
  nowMs: number,
): ScheduleDueTimes {
  if (everyMs !== undefined) {
    const after = (atMs: number): number => (Math.floor(atMs / everyMs) + 1) * everyMs;
    return { text: `every ${everyMs} ms`, warnings: [], after };
  }

  try {
    // Croner would read a text with a colon as the date of a single run.
    if (cron.includes(':')) throw new Error('It must have five or six fields.');
    refuseAwsYear(cron);
    const doubts = [weekdayDoubtOf(cron), timeZoneDoubtOf(timeZone)].filter((each) => each !== undefined);
    const warnings = doubts.map((doubt) => `The schedule ${name} uses "${cron}" in ${timeZone}. ${doubt}`);

    const parsed = new Cron(cron, {
      timezone: timeZone,
      mode: '5-or-6-parts',
      sloppyRanges: true,
      fixedTimeRule: 'no-wildcard',
    });
    const after = (atMs: number): number => parsed.nextRun(new Date(atMs))?.getTime() ?? Infinity;
    if (after(nowMs) === Infinity) throw new Error('It is never due.');

    return { text: `${cron} (${timeZone})`, warnings, after };
  } catch (error) {
    return refuse(`The schedule ${name} cannot use "${cron}" in ${timeZone}: ${describeError(error)}`);
  }
}

const fieldsOf = (cron: string): string[] => cron.trim().split(/\s+/);

/** AWS has six fields that end with a year, and `?` for one of its two days. Here all would shift by one. */
function refuseAwsYear(cron: string): void {
  const fields = fieldsOf(cron);
  const [, , awsDay, , awsWeekday] = fields;
  const isAws = fields.length === 6 && (awsDay === '?') !== (awsWeekday === '?');
  if (!isAws) return;

  throw new Error(
    'Six fields begin with seconds and have no year, unlike on AWS: remove the year, and write * for ?.',
  );
}

/** A `?` suggests Quartz, which numbers the days differently. It has no day 0, and 1-5 is cron's week. */
function weekdayDoubtOf(cron: string): string | undefined {
  const weekday = fieldsOf(cron).at(-1) ?? '';
  const isAmbiguous = /(^|,)[1-7]/.test(weekday) && !weekday.includes('0') && weekday !== '1-5';
  if (!cron.includes('?') || !isAmbiguous) return undefined;
  return 'Day 1 is Monday here, but Sunday in Quartz and on AWS: name the days, such as MON.';
}

/** Node reads BST as Bangladesh, and EST as a zone without summer time. Throws for an unknown zone. */
function timeZoneDoubtOf(timeZone: string): string | undefined {
  const resolved = new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;
  if (resolved === 'UTC') return undefined;

  const remedy = 'name a city, such as Europe/London';
  if (/^[a-z]{3}$/i.test(timeZone)) return `That abbreviation is read as ${resolved}: ${remedy}.`;
  if (resolved.startsWith('Etc/GMT')) return `In that name, + is behind UTC and - is ahead: ${remedy}.`;
  return undefined;
}

/**
 * The last due time between `firstMs`, itself a due time, and `endMs`. It uses binary search, because there
 * may be millions of due times in between.
 */
export function lastDueTime(times: ScheduleDueTimes, firstMs: number, endMs: number): number {
  let last = firstMs;
  let boundMs = endMs;
  while (last < boundMs) {
    const middleMs = Math.floor((last + boundMs) / 2);
    const next = times.after(middleMs);
    if (next <= endMs) last = next;
    else boundMs = middleMs;
  }
  return last;
}
