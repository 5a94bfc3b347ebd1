import { ApiError, type Database, HoldfastError } from 'holdfast';
import type { Guard } from 'holdfast/transactions';
import type { UserLookup } from '../chat/people.ts';
import { chatMemberLockKeys, userLockKey } from '../deletion/wire.ts';
import { permissionDeniedError } from '../responses.ts';
import { invalidCredentialsError } from '../tokens.ts';
import type { RollingUpgradeGate } from '../upgrade/gate.ts';
import {
  type Appointment,
  addAppointment,
  appointmentsOf,
  type BookingDatabaseReader,
  findAppointment,
  overlappingAppointments,
  setAppointmentState,
} from './appointments.ts';
import { type BookingUserDeletionDependencies, isUserErased, isUserPendingDeletion } from './deletion.ts';
import {
  type AppointmentSlot,
  appointmentSlotStartingAt,
  appointmentSlotsOnDate,
  type WorkingHoursConfig,
} from './hours.ts';
import { limits } from './limits.ts';
import { cancelReminder, scheduleAppointmentReminder } from './reminders.ts';
import { appointmentNoticeOf } from './sagas.ts';
import type { BookingTables } from './schema.ts';
import type { AppointmentTransition } from './states.ts';

export interface BookingDependencies extends BookingUserDeletionDependencies {
  readonly database: Database<BookingTables>;
  readonly guard: Guard<BookingTables>;
  readonly gate: RollingUpgradeGate;
  readonly check: UserLookup;
  readonly confirmMs: number;
}

/** The operations of barbers and customers on working hours and appointments. */
export class BookingOperations {
  readonly #parts: BookingDependencies;

  constructor(parts: BookingDependencies) {
    this.#parts = parts;
  }

  /** Existing appointments keep their time and price. */
  setHours(employeeId: number, given: WorkingHoursConfig): Promise<void> {
    const hours = JSON.stringify(given);
    return this.#parts.guard.write([userLockKey(employeeId)], async (tx) => {
      if (await isUserErased(tx, employeeId)) throw invalidCredentialsError();
      await tx
        .insertInto('working_hours')
        .values({ employee_id: employeeId, hours })
        .onConflict((conflict) => conflict.column('employee_id').doUpdateSet({ hours }))
        .execute();
    });
  }

  /** Returns undefined for a barber who has set no hours. Rejects with `not_found` for a non-barber. */
  async hoursOf(employeeId: number): Promise<WorkingHoursConfig | undefined> {
    const { database, guard } = this.#parts;
    await guard.wait([userLockKey(employeeId)]);
    const hours = await bookableHours(database, employeeId);
    if (hours === undefined) await this.#requireBarber(employeeId);
    return hours;
  }

  async freeSlots(employeeId: number, date: string): Promise<AppointmentSlot[]> {
    const { database, guard, clock } = this.#parts;
    const hours = await this.hoursOf(employeeId);
    const nowMs = clock.wallMs();
    const slots =
      hours === undefined
        ? []
        : appointmentSlotsOnDate(hours, date).filter((slot) => slot.startsAtMs > nowMs);
    const day = { startsAtMs: slots[0]?.startsAtMs ?? 0, endsAtMs: slots.at(-1)?.endsAtMs ?? 0 };
    const taken = await guard.read(
      () => overlappingAppointments(database, employeeId, day),
      (rows) => rows.flatMap(chatMemberLockKeys),
    );
    return slots.filter((slot) =>
      taken.every((each) => each.endsAtMs <= slot.startsAtMs || each.startsAtMs >= slot.endsAtMs),
    );
  }

  async book(customerId: number, employeeId: number, startsAtMs: number): Promise<Appointment> {
    const { database, guard, gate, sagas, clock, confirmMs } = this.#parts;
    await gate.require('Booking');
    const offerIn = async (from: BookingDatabaseReader, hours: WorkingHoursConfig | undefined) => {
      const slot = hours && appointmentSlotStartingAt(hours, startsAtMs);
      if (startsAtMs <= clock.wallMs())
        throw new HoldfastError('invalid_argument', 'This time is in the past.');
      if (hours === undefined || slot === undefined)
        throw new HoldfastError('invalid_argument', "This time is not one of the barber's slots.");
      if ((await overlappingAppointments(from, employeeId, slot)).length > 0)
        throw new ApiError('taken', undefined, 'This slot is taken.');
      return { customerId, employeeId, ...slot, price: hours.price, timeZone: hours.time_zone };
    };
    // Most requests that lose a race for a slot are refused here, without a write lock or a call to authen.
    await offerIn(database, await this.hoursOf(employeeId));
    await this.#requireBarber(employeeId);
    const appointment = await guard.write(chatMemberLockKeys({ customerId, employeeId }), async (tx) => {
      if (await isUserErased(tx, customerId)) throw invalidCredentialsError();
      if (await isUserPendingDeletion(tx, customerId))
        throw new HoldfastError('permission_denied', 'Your account is being deleted.');
      const offer = await offerIn(tx, await bookableHours(tx, employeeId));
      const expiresAtMs = clock.wallMs() + confirmMs;
      return addAppointment(tx, offer, (added) => sagas.booking.start({ ...added, expiresAtMs }, { tx }));
    });
    // A failure of this wait is ignored, because the slot is booked whether or not the chat service is
    // available.
    await sagas.booking
      .wait(appointment.transactionId, { until: 'post-request', timeoutMs: limits.noticeWaitMs })
      .catch(() => {});
    return appointment;
  }

  change(
    userId: number,
    id: number,
    { from, to, isForCustomer }: AppointmentTransition,
  ): Promise<Appointment> {
    const { guard, sagas, clock } = this.#parts;
    return guard.write([], async (tx) => {
      const appointment = await findAppointment(tx, id);
      if (appointment?.customerId !== userId && appointment?.employeeId !== userId)
        throw new ApiError('not_found', undefined, 'Appointment not found.');
      await guard.check(tx, chatMemberLockKeys(appointment));
      if (userId !== appointment.employeeId && !isForCustomer) throw permissionDeniedError();
      const { state, transactionId } = appointment;
      if (!from.includes(state))
        throw new ApiError(
          'wrong_state',
          undefined,
          `The appointment is ${state}, and cannot become ${to}.`,
        );
      if (state === 'requested') await sagas.booking.signal(transactionId, 'reply', to, { tx });
      else if (to === 'cancelled') await sagas.notice.start(appointmentNoticeOf(appointment, to), { tx });
      if (to === 'confirmed') await scheduleAppointmentReminder(tx, appointment, clock);
      else if (state === 'confirmed') await cancelReminder(tx, appointment);
      return setAppointmentState(tx, appointment, to);
    });
  }

  list(userId: number): Promise<Appointment[]> {
    const { database, guard, clock } = this.#parts;
    return guard.read(
      () => appointmentsOf(database, userId, Math.floor(clock.wallMs())),
      (rows) => rows.flatMap(chatMemberLockKeys),
    );
  }

  async #requireBarber(id: number): Promise<void> {
    if ((await this.#parts.check(id))?.userType !== 'employee') throw noSuchBarber();
  }
}

async function bookableHours(
  from: BookingDatabaseReader,
  employeeId: number,
): Promise<WorkingHoursConfig | undefined> {
  if (await isUserPendingDeletion(from, employeeId)) throw noSuchBarber();
  const row = await from
    .selectFrom('working_hours')
    .select('hours')
    .where('employee_id', '=', employeeId)
    .executeTakeFirst();
  if (row === undefined && (await isUserErased(from, employeeId))) throw noSuchBarber();
  return row && JSON.parse(row.hours);
}

const noSuchBarber = (): ApiError => new ApiError('not_found', undefined, 'Barber not found.');
