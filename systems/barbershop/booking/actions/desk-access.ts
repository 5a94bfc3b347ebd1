import type { Roster } from '../../contracts/access.ts';
import type { SeenVisit } from '../../contracts/desk.ts';
import { chatMemberLockKeys } from '../../deletion/wire.ts';
import { enforce, notFoundError, permissionDeniedError } from '../../responses.ts';
import type { AuthenticatedCaller } from '../../tokens.ts';
import type { Appointment } from '../core/appointment.ts';
import { findAppointment } from '../store/appointments.ts';
import { requireVisibleCustomer } from '../store/customer-search.ts';
import type { CustomerRow } from '../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { fillAccountNames } from './accounts.ts';
import { checkVisitAsSeen } from './as-seen.ts';
import type { BookingContext } from './context.ts';
import { fetchRoster } from './roster.ts';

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

  /** The barber to whose customers the access is limited, if it is. */
  get onlyBarberId(): number | undefined {
    return this.isTrusted ? undefined : this.#userId;
  }

  requireCustomer(from: BookingDatabaseReader, id: number): Promise<CustomerRow> {
    return requireVisibleCustomer(from, this.onlyBarberId, id);
  }
}

/** The visit that a request changes, and what its sender has seen of it. */
export interface NamedVisit {
  readonly id: number;
  readonly seen?: SeenVisit | undefined;
}

export async function requireCovered(
  tx: BookingTransaction,
  { id, seen }: NamedVisit,
  access: DeskAccess,
  { guard }: BookingContext,
): Promise<Appointment> {
  const appointment = await access.requireAppointment(tx, id);
  await guard.check(tx, chatMemberLockKeys(appointment));
  enforce(checkVisitAsSeen(appointment, seen));
  return appointment;
}
