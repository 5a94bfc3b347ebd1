import type { Roster } from '../../contracts/access.ts';
import { notFoundError, permissionDeniedError } from '../../responses.ts';
import type { AuthenticatedCaller } from '../../tokens.ts';
import { type Appointment, type BookingDatabaseReader, findAppointment } from '../appointments.ts';
import type { BookingContext } from '../context.ts';
import { type CustomerRow, fillAccountNames } from '../customers/customers.ts';
import { fetchRoster } from '../shop/catalog.ts';

/**
 * What a member of staff may see and change. In an open shop anybody can sign up as a barber, so one whom the
 * owner has not invited gets only their own appointments and customers.
 */
export class DeskAccess {
  readonly roster: Roster;
  readonly isTrusted: boolean;
  readonly #userId: number;

  static async of(context: BookingContext & { readonly user: AuthenticatedCaller }): Promise<DeskAccess> {
    const access = new DeskAccess(await fetchRoster(context), context.user.id);
    await fillAccountNames(context);
    return access;
  }

  private constructor(roster: Roster, userId: number) {
    const member = roster.staff.find(({ id }) => id === userId);
    if (member === undefined || member.has_left) throw permissionDeniedError();
    this.roster = roster;
    this.isTrusted = member.is_trusted;
    this.#userId = userId;
  }

  covers(employeeId: number): boolean {
    return this.isTrusted || employeeId === this.#userId;
  }

  async requireAppointment(from: BookingDatabaseReader, id: number): Promise<Appointment> {
    const appointment = await findAppointment(from, id);
    if (appointment === undefined || !this.covers(appointment.employeeId))
      throw notFoundError('Appointment');
    return appointment;
  }

  customers(from: BookingDatabaseReader) {
    const all = from.selectFrom('customers').selectAll();
    if (this.isTrusted) return all;
    return all.where('id', 'in', (eb) =>
      eb.selectFrom('appointments').select('customer_id').where('employee_id', '=', this.#userId),
    );
  }

  requireCustomer(from: BookingDatabaseReader, id: number): Promise<CustomerRow> {
    return this.customers(from)
      .where('id', '=', id)
      .executeTakeFirstOrThrow(() => notFoundError('Customer'));
  }
}
