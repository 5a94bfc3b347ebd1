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

/** Throws `invalid_argument` for a schedule that is malformed, ambiguous or never due. */
export function scheduleDueTimesOf(
  name: string,
  { cron = '', timeZone = 'UTC', everyMs }: ScheduleTiming,
  nowMs: number,
): ScheduleDueTimes {
  if (everyMs !== undefined) {
    const after = (atMs: number): number => (Math.floor(atMs / everyMs) + 1) * everyMs;
    return { text: `every ${everyMs} ms`, after };
  }

  try {
    // Croner would read a text with a colon as the date of a single run.
    if (cron.includes(':')) throw new Error('It must have five or six fields.');
    refuseAmbiguousSchedule(cron, timeZone);

    const parsed = new Cron(cron, {
      timezone: timeZone,
      mode: '5-or-6-parts',
      sloppyRanges: true,
      fixedTimeRule: 'no-wildcard',
    });
    const after = (atMs: number): number => parsed.nextRun(new Date(atMs))?.getTime() ?? Infinity;
    if (after(nowMs) === Infinity) throw new Error('It is never due.');

    return { text: `${cron} (${timeZone})`, after };
  } catch (error) {
    return refuse(`The schedule ${name} cannot use "${cron}" in ${timeZone}: ${describeError(error)}`);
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
