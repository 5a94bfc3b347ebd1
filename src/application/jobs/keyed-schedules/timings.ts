import { checkOptions, type KnownOptions } from '../../../foundation/std/index.ts';
import type { ScheduleOptions } from '../../../storage/database/index.ts';
import { millisecondsOf } from '../../background/index.ts';
import type { TimedSchedule } from '../due-runs.ts';
import { type ScheduleDueTimes, scheduleDueTimesOf } from '../due-times.ts';
import { refuse } from '../errors.ts';
import { limits } from '../limits.ts';
import { checkedTimingOf } from '../options.ts';

const scheduleOptions: KnownOptions<ScheduleOptions> = {
  key: true,
  cron: true,
  timeZone: true,
  everyMs: true,
  catchUp: true,
  overlap: true,
  allowSubMinute: true,
};

export const checkScheduleOptionNames = (options: ScheduleOptions): void =>
  checkOptions('schedule', options, scheduleOptions, 'internal');

/** Parses the timings of keyed schedules. Many schedules share one, and parsing costs more than a row. */
export class ScheduleTimings {
  readonly #parsed = new Map<string, TimedSchedule>();

  /** Returns the timing to store. Throws `invalid_argument` for one that a customer may have got wrong. */
  storedTextOf(name: string, options: ScheduleOptions, nowMs: number): string {
    const everyMs = options.everyMs && millisecondsOf(`everyMs of ${name}`, options.everyMs);
    const timing = checkedTimingOf(name, { ...options, everyMs });
    const { cron = '', timeZone = 'UTC' } = timing;
    const areTexts = typeof cron === 'string' && typeof timeZone === 'string';
    if (!areTexts || cron.length + timeZone.length > limits.cronLengthMax)
      refuse(
        `The schedule ${name} needs an expression and a zone of up to ${limits.cronLengthMax} characters.`,
      );

    const text = JSON.stringify(everyMs === undefined ? { ...timing, timeZone } : timing);
    const { times } = this.parse(name, text, nowMs);
    if (options.allowSubMinute !== true && isDueTwiceInAMinute(times, nowMs))
      refuse(`The schedule ${name} cannot use ${times.text}: It is due more often than once a minute.`);
    return text;
  }

  parse(name: string, text: string, nowMs: number): TimedSchedule {
    const known = this.#parsed.get(text);
    if (known !== undefined) return known;

    const timing = JSON.parse(text);
    const parsed = { ...timing, times: withRecentResults(scheduleDueTimesOf(name, timing, nowMs)) };
    if (this.#parsed.size >= limits.parsedTimingsMax) this.#parsed.clear();
    this.#parsed.set(text, parsed);
    return parsed;
  }
}

/**
 * An expression has the same seconds in every minute in which it is due, and an interval is constant. So the
 * first two due times from the start of such a minute decide.
 */
function isDueTwiceInAMinute(times: ScheduleDueTimes, nowMs: number): boolean {
  const { scheduleIntervalMsMin: minuteMs } = limits;
  const minuteStartMs = Math.floor(times.after(nowMs) / minuteMs) * minuteMs;
  const firstMs = times.after(minuteStartMs - 1);
  return times.after(firstMs) - firstMs < minuteMs;
}

/** Remembers the latest few stretches without a due time, because each search costs about 0.1 ms. */
function withRecentResults(times: ScheduleDueTimes): ScheduleDueTimes {
  const recent: { readonly fromMs: number; readonly nextMs: number }[] = [];

  const after = (atMs: number): number => {
    const known = recent.find(({ fromMs, nextMs }) => fromMs <= atMs && atMs < nextMs);
    if (known !== undefined) return known.nextMs;

    const nextMs = times.after(atMs);
    if (recent.unshift({ fromMs: atMs, nextMs }) > limits.recentDueTimesMax) recent.pop();
    return nextMs;
  };
  return { text: times.text, after };
}
