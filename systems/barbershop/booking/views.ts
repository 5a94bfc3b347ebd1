import { must } from 'holdfast/std';
import type { Roster } from '../contracts/access.ts';
import type { Block, Customer } from '../contracts/desk.ts';
import type { NamedWaitingEntry, Relative, Visit } from '../contracts/visits.ts';
import { type Appointment, isHold, servicesOf } from './core/appointment.ts';
import type { BlockedTime, Placement } from './core/free-times.ts';
import { minuteMs } from './core/periods.ts';
import { timestampsOf } from './dates.ts';
import { readSettings } from './store/catalog.ts';
import { type CustomerRow, customersOf, findCustomer } from './store/customers.ts';
import type { BookingDatabaseReader } from './store/database.ts';
import type { Entry } from './store/waiting.ts';

export const barberNameOf = ({ staff }: Roster, id: number): string =>
  staff.find((member) => member.id === id)?.name ?? `Former barber ${id}`;

/** The ids of the staff, and then those of `employeeIds` whose accounts are deleted. */
export const barberIdsOf = ({ staff }: Roster, employeeIds: readonly number[]): number[] => [
  ...new Set([...staff.map(({ id }) => id), ...employeeIds]),
];

export const customerNameOf = (customer: CustomerRow | undefined): string =>
  customer === undefined ? 'Deleted customer' : customer.name || 'A customer';

export async function shownVisits(
  from: BookingDatabaseReader,
  appointments: readonly Appointment[],
  roster: Roster,
): Promise<Visit[]> {
  const { currency } = await readSettings(from);
  const customers = await customersOf(from, appointments);

  return appointments.map((each) => ({
    id: each.id,
    employee_id: each.employeeId,
    barber: barberNameOf(roster, each.employeeId),
    customer_id: each.customerId,
    customer: customerNameOf(customers.get(each.customerId)),
    ...timestampsOf(each),
    cleanup_minutes: each.cleanupMs / minuteMs,
    services: servicesOf(each),
    price: each.price,
    currency: each.currency ?? currency,
    state: each.state,
    held_until: isHold(each) ? new Date(each.heldUntilMs).toISOString() : null,
    note: each.note,
    cancel_reason: each.cancelReason,
    stars: each.stars,
    series_id: each.seriesId,
  }));
}

/** Only this view and the next have the staff's notes. */
export async function visitsForStaff(
  from: BookingDatabaseReader,
  appointments: readonly Appointment[],
  roster: Roster,
): Promise<Visit[]> {
  const visits = await shownVisits(from, appointments, roster);
  return visits.map((visit, index) => ({
    ...visit,
    staff_note: appointments[index]?.staffNote || undefined,
  }));
}

export const visitForStaff = async (
  from: BookingDatabaseReader,
  appointment: Appointment,
  roster: Roster,
): Promise<Visit> => must((await visitsForStaff(from, [appointment], roster))[0], 'the visit');

export const shownCustomer = (row: CustomerRow): Customer => ({ ...row, is_blocked: row.is_blocked === 1 });

export const shownRelative = ({ id, name }: CustomerRow): Relative => ({ id, name });

export const shownVisit = async (
  from: BookingDatabaseReader,
  appointment: Appointment,
  roster: Roster,
): Promise<Visit> => must((await shownVisits(from, [appointment], roster))[0], 'the visit');

export const shownEntry = ({ id, date, is_confirmed }: Entry) => ({
  id,
  date,
  is_confirmed: is_confirmed === 1,
});

export const namedEntry = async (
  from: BookingDatabaseReader,
  entry: Entry,
  closedIds: ReadonlySet<number>,
): Promise<NamedWaitingEntry> => ({
  ...shownEntry(entry),
  customer: customerNameOf(await findCustomer(from, entry.customer_id)),
  ...(closedIds.has(entry.id) && { is_closed: true }),
});

export const shownPlace = (placement: Placement): Pick<Visit, 'employee_id' | 'starts_at' | 'ends_at'> => ({
  employee_id: placement.employeeId,
  ...timestampsOf(placement),
});

export const shownBlock = (block: BlockedTime): Block => ({
  id: block.id,
  employee_id: block.employeeId,
  reason: block.reason,
  ...timestampsOf(block),
});
