import { ApiError } from 'holdfast/client';
import type { SeenVisit } from '../../contracts/desk.ts';
import { refusalIn } from '../../contracts/refusals.ts';
import { upcomingAppointmentStates } from '../../contracts/states.ts';
import type { Visit } from '../../contracts/visits.ts';

/** Names a visit in a request, which the shop refuses if another desk has changed it since. */
export function asSeen(visit: Visit): { id: number; seen: SeenVisit } {
  const { id, employee_id, starts_at, ends_at, price, services } = visit;
  return { id, seen: { employee_id, starts_at, ends_at, price, services } };
}

export const canMove = ({ state, held_until }: Visit): boolean =>
  held_until === null && upcomingAppointmentStates.includes(state);

export const isChangedMeanwhile = (error: unknown): boolean =>
  error instanceof ApiError && refusalIn(error.publicDetails)?.code === 'visit_changed';

export interface VisitFormProps {
  /** The visit as it was when the form was opened. */
  readonly visit: Visit;
  /** Waits for the form's request, and ends the form unless the user can correct it. */
  readonly settle: (request: Promise<unknown>) => Promise<void>;
}
