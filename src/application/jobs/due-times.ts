import { Cron } from 'croner';
import { describeError } from '../../foundation/std/index.ts';
import { refuseAmbiguousSchedule } from './cron-dialects.ts';
import { refuse } from './errors.ts';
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
    const hasFields = cron.trim().startsWith('@') || [5, 6].includes(cron.trim().split(/\s+/).length);
    if (cron.includes(':') || !hasFields) throw new Error('It must have five or six fields.');
    refuseAmbiguousSchedule(cron, timeZone);

    const parsed = new Cron(cron, {
      timezone: timeZone,
      mode: '5-or-6-parts',
      sloppyRanges: true,
      fixedTimeRule: 'no-wildcard',
    });
    const after = (atMs: number): number => parsed.nextRun(new Date(atMs))?.getTime() ?? Infinity;
    if (after(nowMs) === Infinity) throw new Error('It is never due.');

    return { text, after };
  } catch (error) {
    const reason = describeError(error).replace('CronPattern: ', '');
    return refuse(`The schedule ${name} cannot use "${cron}" in ${timeZone}: ${reason}`);
  }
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
