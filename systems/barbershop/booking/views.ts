import { must } from 'holdfast/std';
import type { Roster } from '../contracts/access.ts';
import type { Visit } from '../contracts/visits.ts';
import { type Appointment, type BookingDatabaseReader, servicesOf } from './appointments.ts';
import { type CustomerRow, customersOf } from './customers/customers.ts';
import { minuteMs, timestampsOf } from './periods.ts';
import { readSettings } from './shop/catalog.ts';

export const barberNameOf = ({ staff }: Roster, id: number): string =>
  staff.find((member) => member.id === id)?.name ?? `Former barber ${id}`;

/** The ids of the staff, and then those of `employeeIds` whose accounts are deleted. */
export const barberIdsOf = ({ staff }: Roster, employeeIds: readonly number[]): number[] => [
  ...new Set([...staff.map(({ id }) => id), ...employeeIds]),
];

export const customerNameOf = (customer: CustomerRow | undefined): string =>
  customer === undefined ? 'Deleted customer' : customer.name || 'A customer';

export const serviceNamesOf = (appointment: Appointment, withoutServices = 'Appointment'): string =>
  servicesOf(appointment)
    .map(({ name }) => name)
    .join(' + ') || withoutServices;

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
    held_until: each.heldUntilMs === null ? null : new Date(each.heldUntilMs).toISOString(),
    note: each.note,
    cancel_reason: each.cancelReason,
    stars: each.stars,
    series_id: each.seriesId,
  }));
}

export const shownVisit = async (
  from: BookingDatabaseReader,
  appointment: Appointment,
  roster: Roster,
): Promise<Visit> => must((await shownVisits(from, [appointment], roster))[0], 'the visit');
