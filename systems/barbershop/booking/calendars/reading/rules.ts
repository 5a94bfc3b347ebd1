import ICAL from 'ical.js';
import { RRuleTemporal } from 'rrule-temporal';
import { limits } from '../../limits.ts';
import { CalendarError } from '../errors.ts';
import type { Rule, WallRange } from './wall-time.ts';

/**
 * Expands the rules of one file in wall time, and bounds the repetitions of all of them together. ical.js's
 * own expansion rolls 29 February over into March, and often ignores BYSETPOS.
 */
export class RuleExpander {
  #remaining: number = limits.calendarRepetitionsMax;

  /** The start, which always counts (RFC 5545, 3.3.10), and its repetitions. The caller applies `until`. */
  wallTimesOf(rule: Rule, startMs: number, { fromMs, toMs }: WallRange): number[] {
    const { count, until: _, ...pattern } = rule;
    const start = new Date(startMs).toISOString().replace(/[-:]|\.\d+/g, '');
    const recurrence = new RRuleTemporal({
      rruleString: `DTSTART:${start}\nRRULE:${ICAL.Recur.fromData(pattern as never)}`,
      maxIterations: this.#remaining,
      maxCandidateEvaluations: this.#remaining,
    });

    // Only a count depends on the repetitions before the range.
    const firstMs = Math.max(startMs + 1, count ? startMs : fromMs);
    const wallTimes = this.#between(recurrence, firstMs, toMs);
    return [startMs, ...wallTimes].slice(0, count || undefined);
  }

  #between(recurrence: RRuleTemporal, fromMs: number, toMs: number): number[] {
    const tooMany = new CalendarError('calendar_too_many', limits.calendarRepetitionsMax);
    try {
      const times = recurrence.between(new Date(fromMs), new Date(toMs), true);
      this.#remaining -= times.length;
      if (this.#remaining <= 0) throw tooMany;
      return times.map(({ epochMilliseconds }) => epochMilliseconds);
    } catch (error) {
      throw error instanceof Error && error.message.startsWith('Maximum') ? tooMany : error;
    }
  }
}
