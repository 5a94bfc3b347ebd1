import type { Appointment } from './appointment.ts';
import { type OccupiedPeriod, type VisitLength, withCleanup } from './overlap.ts';
import { lengthMsOf } from './periods.ts';

type Swapped = VisitLength & Pick<Appointment, 'id' | 'employeeId'>;

const chairMsOf = (visit: Swapped): number => lengthMsOf(withCleanup(visit));

/**
 * Returns the start that `visit` gets by a swap with `other`, whose barber it takes. Neighbours swap their
 * order within the time that they fill, and other visits exchange their starts. `occupied` has the barber's
 * appointments between the two.
 */
export function swappedStartOf(
  visit: Swapped,
  other: Swapped,
  occupied: readonly OccupiedPeriod[],
): number {
  const isEarlier = visit.startsAtMs < other.startsAtMs;
  if (!isEarlier || !areNeighbours(visit, other, occupied)) return other.startsAtMs;

  return withCleanup(other).endsAtMs - chairMsOf(visit);
}

/** Neighbours have one barber, and between them neither a visit nor room for the longer of the two. */
function areNeighbours(first: Swapped, second: Swapped, occupied: readonly OccupiedPeriod[]): boolean {
  if (first.employeeId !== second.employeeId) return false;

  const hasVisitBetween = occupied.some(
    ({ startsAtMs }) => first.startsAtMs < startsAtMs && startsAtMs < second.startsAtMs,
  );
  const gapMs = second.startsAtMs - withCleanup(first).endsAtMs;
  return !hasVisitBetween && gapMs < Math.max(chairMsOf(first), chairMsOf(second));
}
