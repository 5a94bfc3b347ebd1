import type { Appointment } from './appointment.ts';
import type { Chair } from './free-times.ts';
import { type VisitLength, withCleanup } from './overlap.ts';
import { contains, lengthMsOf, overlaps } from './periods.ts';

type Swapped = VisitLength & Pick<Appointment, 'employeeId'>;

type BarberTime = Pick<Chair, 'open' | 'blocked' | 'occupied'>;

const chairMsOf = (visit: Swapped): number => lengthMsOf(withCleanup(visit));

/**
 * Returns the start that `visit` gets by a swap with `other`, whose barber it takes. Neighbours swap their
 * order within the time that they fill, and other visits exchange their starts. `chair` is that barber's
 * time around `other`.
 */
export function swappedStartOf(visit: Swapped, other: Swapped, chair: BarberTime): number {
  const isEarlier = visit.startsAtMs < other.startsAtMs;
  if (!isEarlier || !areNeighbours(visit, other, chair)) return other.startsAtMs;

  return withCleanup(other).endsAtMs - chairMsOf(visit);
}

/** Neighbours have one barber. Any time between them is free, and too short for the longer of the two. */
function areNeighbours(first: Swapped, second: Swapped, { open, blocked, occupied }: BarberTime): boolean {
  if (first.employeeId !== second.employeeId) return false;

  const gap = { startsAtMs: withCleanup(first).endsAtMs, endsAtMs: second.startsAtMs };
  if (lengthMsOf(gap) <= 0) return true;

  const isOpen = open.some((each) => contains(each, gap));
  const isTaken = [...blocked, ...occupied].some((each) => overlaps(each, gap));
  return isOpen && !isTaken && lengthMsOf(gap) < Math.max(chairMsOf(first), chairMsOf(second));
}
