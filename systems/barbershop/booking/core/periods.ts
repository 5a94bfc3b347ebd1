import type { AppointmentSlot as Period } from '../../contracts/hours.ts';

export const minuteMs = 60_000;
export const hourMs = 3_600_000;
export const dayMs = 86_400_000;

export const overlaps = (one: Period, other: Period): boolean =>
  one.startsAtMs < other.endsAtMs && other.startsAtMs < one.endsAtMs;

export const contains = (outer: Period, inner: Period): boolean =>
  outer.startsAtMs <= inner.startsAtMs && inner.endsAtMs <= outer.endsAtMs;

export const lengthMsOf = ({ startsAtMs, endsAtMs }: Period): number => endsAtMs - startsAtMs;

export const totalMsOf = (periods: readonly Period[]): number =>
  periods.reduce((sum, each) => sum + lengthMsOf(each), 0);

/** Sorts periods, and joins those that touch, such as an evening and the night that follows it. */
export function joinPeriods(periods: readonly Period[]): Period[] {
  const joined: { startsAtMs: number; endsAtMs: number }[] = [];
  for (const { startsAtMs, endsAtMs } of periods.toSorted(
    (one, other) => one.startsAtMs - other.startsAtMs,
  )) {
    const last = joined.at(-1);
    if (last !== undefined && startsAtMs <= last.endsAtMs)
      last.endsAtMs = Math.max(last.endsAtMs, endsAtMs);
    else joined.push({ startsAtMs, endsAtMs });
  }
  return joined;
}

/** Returns the parts of the periods that lie within `bounds`. */
export const clipPeriods = (periods: readonly Period[], bounds: Period): Period[] =>
  periods
    .filter((each) => overlaps(each, bounds))
    .map((each) => ({
      startsAtMs: Math.max(each.startsAtMs, bounds.startsAtMs),
      endsAtMs: Math.min(each.endsAtMs, bounds.endsAtMs),
    }));

export const includesInstant = ({ startsAtMs, endsAtMs }: Period, atMs: number): boolean =>
  startsAtMs <= atMs && atMs < endsAtMs;
