// One barber's appointments never overlap. Booking, the desk and the import all ask `findOverlap`, in the
// serializable transaction that then writes the appointment.

import type { AppointmentSlot } from '../../contracts/hours.ts';
import { slotOccupyingStates } from '../../contracts/states.ts';
import type { Appointment } from './appointment.ts';
import { lengthMsOf, minuteMs, overlaps } from './periods.ts';

export type VisitLength = Pick<Appointment, 'startsAtMs' | 'endsAtMs' | 'cleanupMs'>;

export type OccupiedPeriod = AppointmentSlot &
  Pick<Appointment, 'id' | 'employeeId' | 'customerId' | 'state'>;

/** A no-show whose whole time went to a walk-in has no length, and occupies nothing. */
export const occupiesChair = (visit: AppointmentSlot & Pick<Appointment, 'state'>): boolean =>
  slotOccupyingStates.includes(visit.state) && lengthMsOf(visit) > 0;

export const withCleanup = ({ startsAtMs, endsAtMs, cleanupMs }: VisitLength): AppointmentSlot => ({
  startsAtMs,
  endsAtMs: endsAtMs + cleanupMs,
});

/** Returns the first of the occupied periods that the visit or its clean-up would overlap. */
export function findOverlap<Period extends AppointmentSlot>(
  occupied: readonly Period[],
  visit: VisitLength,
): Period | undefined {
  const wanted = withCleanup(visit);
  return occupied.find((each) => overlaps(each, wanted));
}

/**
 * The time that cannot be given away. Staff, who pass `nowMs`, can reuse that of visits which have begun:
 * all of a no-show's, and all but the first minute of a completed one.
 */
export const firmPartsOf = (
  occupied: readonly OccupiedPeriod[],
  nowMs: number | undefined,
): OccupiedPeriod[] =>
  occupied.flatMap((period) => {
    const { state, startsAtMs } = period;
    if (nowMs === undefined || startsAtMs > nowMs) return period;
    if (state === 'no_show') return [];
    return state === 'completed' ? { ...period, endsAtMs: startsAtMs + minuteMs } : period;
  });

/** The changes by which a finished visit frees its chair at this time. It remembers what was planned. */
export function shorteningOf(visit: Appointment, freeAtMs: number): Partial<Appointment> {
  const endsAtMs = Math.max(visit.startsAtMs, Math.min(visit.endsAtMs, freeAtMs));
  return {
    endsAtMs,
    cleanupMs: Math.max(0, Math.floor((freeAtMs - endsAtMs) / minuteMs)) * minuteMs,
    plannedLengthMs: visit.plannedLengthMs ?? lengthMsOf(visit),
    plannedCleanupMs: visit.plannedCleanupMs ?? visit.cleanupMs,
  };
}

/** The time that a visit had before it was shortened. */
export const plannedTimeOf = (visit: Appointment): VisitLength => ({
  startsAtMs: visit.startsAtMs,
  endsAtMs: visit.startsAtMs + (visit.plannedLengthMs ?? lengthMsOf(visit)),
  cleanupMs: visit.plannedCleanupMs ?? visit.cleanupMs,
});
