import {
  type ErrorCode,
  HoldfastError,
  type PointInTime,
  type TimeSpan,
  temporalTypeOf,
} from '../../foundation/std/index.ts';

const msByUnit = {
  weeks: 7 * 86_400_000,
  days: 86_400_000,
  hours: 3_600_000,
  minutes: 60_000,
  seconds: 1_000,
  milliseconds: 1,
  microseconds: 1e-3,
  nanoseconds: 1e-6,
} as const;

/**
 * Returns a Duration as milliseconds, rounded up, and any other value as it is, for the caller to check.
 * Throws if the Duration has months or years. `what` names the value in that error.
 */
export function millisecondsOf(what: string, span: TimeSpan, code: ErrorCode = 'invalid_argument'): number {
  if (temporalTypeOf(span) !== 'Duration') return span as number;

  const duration = span as Temporal.Duration;
  if (duration.years !== 0 || duration.months !== 0) {
    const text = `${what} cannot be ${duration}, because months and years vary in length: use days.`;
    throw new HoldfastError(code, text);
  }

  const units = Object.keys(msByUnit) as (keyof typeof msByUnit)[];
  return Math.ceil(units.reduce((sum, unit) => sum + duration[unit] * msByUnit[unit], 0));
}

export const isDateOrInstant = (value: unknown): value is Exclude<PointInTime, number> =>
  value instanceof Date || temporalTypeOf(value) === 'Instant';

/** Returns a Date or an Instant as milliseconds, and any other value as it is, for the caller to check. */
export function epochMillisecondsOf(time: PointInTime): number {
  if (!isDateOrInstant(time)) return time;
  return time instanceof Date ? time.getTime() : (time as Temporal.Instant).epochMilliseconds;
}
