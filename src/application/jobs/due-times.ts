import { Cron } from 'croner';
import { describeError } from '../../foundation/std/index.ts';
import { refuseAmbiguousSchedule } from './cron-dialects.ts';
import { refuse } from './errors.ts';
import { limits } from './limits.ts';
import type { ScheduleTiming } from './options.ts';

export interface ScheduleDueTimes {
  /** A description of the schedule, which changes whenever the due times change. */
  readonly text: string;
  /** The first due time after `atMs`. */
  after(atMs: number): number;
}

export const scheduleTextOf = ({ cron, timeZone = 'UTC', everyMs }: ScheduleTiming): string =>
  everyMs === undefined ? `${cron} (${timeZone})` : `every ${everyMs} ms`;

/** Throws `invalid_argument` for a schedule that is malformed, ambiguous or never due. */
export function scheduleDueTimesOf(name: string, timing: ScheduleTiming, nowMs: number): ScheduleDueTimes {
  const { cron = '', timeZone = 'UTC', everyMs } = timing;
  const text = scheduleTextOf(timing);

  if (everyMs !== undefined) {
    const after = (atMs: number): number => (Math.floor(atMs / everyMs) + 1) * everyMs;
    return { text, after };
  }

  try {
    // Croner would read a text with a colon as the date of a single run, and its message offers seven fields.
    const hasFields = /^@\w+$/.test(cron.trim()) || [5, 6].includes(cron.trim().split(/\s+/).length);
    if (cron.includes(':') || !hasFields) throw new Error('It must have five or six fields.');
    refuseAmbiguousSchedule(cron, timeZone);

    const parsed = parseCron(cron, timeZone);
    if (isNeverDue(cron, timeZone, nowMs)) throw new Error('It is never due.');

    const after = (atMs: number): number => parsed.nextRun(new Date(atMs))?.getTime() ?? Infinity;
    return { text, after };
  } catch (error) {
    const reason = describeError(error).replace('CronPattern: ', '');
    return refuse(`The schedule ${name} cannot use "${cron}" in ${timeZone}: ${reason}`);
  }
}

const parseCron = (cron: string, timezone: string): Cron =>
  new Cron(cron, { timezone, sloppyRanges: true, fixedTimeRule: 'no-wildcard' });

/**
 * An expression may match only the hour that summer time skips. Croner would try each of its seconds for 400
 * years, and block the process for half a minute. So this searches whole minutes, and fewer years.
 */
function isNeverDue(cron: string, timeZone: string, nowMs: number): boolean {
  const fields = cron.trim().split(/\s+/);
  const isNickname = fields.length === 1;
  if (isNickname) return false;

  // Both spell second 0. A wildcard must stay one, because a fixed time runs even if it is skipped.
  const hasWildcardSeconds = fields.length === 6 && /[*/?]/.test(fields[0] as string);
  const second = hasWildcardSeconds ? '*/60' : '0';

  const now = new Date(nowMs);
  const years = `1-${now.getUTCFullYear() + limits.dueWithinYearsMax}`;
  return parseCron([second, ...fields.slice(-5), years].join(' '), timeZone).nextRun(now) === null;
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
