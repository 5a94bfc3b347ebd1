// These checks keep one desk from overwriting a change that another has made meanwhile.

import type { SeenCustomer, SeenVisit } from '../../contracts/desk.ts';
import { Refusal } from '../../contracts/refusals.ts';
import { type Appointment, servicesOf } from '../core/appointment.ts';

const idsTextOf = (services: readonly { readonly id: number }[]): string =>
  services.map(({ id }) => id).join();

export function checkVisitAsSeen(visit: Appointment, seen: SeenVisit | undefined): Refusal | undefined {
  if (seen === undefined) return undefined;

  const isAsSeen =
    visit.employeeId === seen.employee_id &&
    visit.startsAtMs === Date.parse(seen.starts_at) &&
    visit.endsAtMs === Date.parse(seen.ends_at) &&
    visit.price === seen.price &&
    (seen.services === undefined || idsTextOf(servicesOf(visit)) === idsTextOf(seen.services));
  return isAsSeen ? undefined : new Refusal('visit_changed');
}

/** A staff note conflicts only with another note. */
export function checkNoteAsSeen(visit: Appointment, seen: SeenVisit | undefined): Refusal | undefined {
  const isAsSeen = seen?.staff_note === undefined || visit.staffNote === seen.staff_note;
  return isAsSeen ? undefined : new Refusal('visit_changed');
}

export function checkCustomerAsSeen(
  customer: SeenCustomer,
  seen: SeenCustomer | undefined,
): Refusal | undefined {
  if (seen === undefined) return undefined;

  const fields = ['name', 'email', 'phone', 'notes'] as const;
  return fields.every((field) => customer[field] === seen[field])
    ? undefined
    : new Refusal('customer_changed');
}
