import type { Clock } from 'holdfast/host';
import { must } from 'holdfast/std';
import { AppointmentChanged } from '../../events.ts';
import { eventPayloadOf } from '../actions/changes.ts';
import { addRatings } from '../actions/rate.ts';
import { scheduleAppointmentReminder } from '../actions/reminders.ts';
import { endWaitsServedBy } from '../actions/served-waits.ts';
import type { Appointment } from '../core/appointment.ts';
import { insertAppointments } from '../store/appointment-writes.ts';
import type { BookingTransaction } from '../store/database.ts';
import { addFormerBarber, isFormerBarber } from '../store/former-barbers.ts';
import { newGuestIds } from '../store/transfer.ts';
import { importKeyOf } from './chairs.ts';
import type { DirectoryEntry } from './customer-index.ts';
import type { TransferredField } from './fields.ts';
import type { VisitRow } from './reading/visits.ts';

export interface AcceptedVisit {
  readonly visit: VisitRow;
  readonly barberId: number | undefined;
  readonly customer: DirectoryEntry | undefined;
}

/** Stores imported visits. Unlike a booking, that sends no confirmation and posts no notice. */
export class VisitWriter {
  readonly #tx: BookingTransaction;
  readonly #reminderClock: Clock | undefined;
  readonly #formerBarberIds = new Map<string, number>();
  readonly #ratings = new Map<number, { sum: number; count: number }>();
  #deletedCustomerId: number | undefined;

  /** Without a clock it schedules no reminders. */
  constructor(tx: BookingTransaction, reminderClock: Clock | undefined) {
    this.#tx = tx;
    this.#reminderClock = reminderClock;
  }

  async write(accepted: readonly AcceptedVisit[]): Promise<void> {
    if (accepted.length === 0) return;

    const rows = [];
    for (const { visit, barberId, customer } of accepted) {
      const employeeId = barberId ?? (await this.#formerBarberId(visit.barber.name));
      rows.push(appointmentOf(visit, employeeId, customer?.id ?? (await this.#idWithoutRecord())));
      if (visit.stars !== null && !isFormerBarber(employeeId)) this.#countRating(employeeId, visit.stars);
    }

    const hasReminder = Number(this.#reminderClock !== undefined);
    const stored = await insertAppointments(
      this.#tx,
      rows.map((row) => ({ ...row, hasReminder })),
    );
    await this.#tx.publish(AppointmentChanged, ...stored.map(eventPayloadOf));
    await endWaitsServedBy(this.#tx, stored);
    await this.remind(stored.filter(({ state }) => state === 'confirmed'));
  }

  /** Schedules the reminders of stored visits, if this import sends any. */
  async remind(visits: readonly Appointment[]): Promise<void> {
    if (this.#reminderClock === undefined) return;
    for (const visit of visits) await scheduleAppointmentReminder(this.#tx, visit, this.#reminderClock);
  }

  /** Adds the stars of the written visits to their barbers' ratings. */
  async finish(): Promise<void> {
    for (const [employeeId, ratings] of this.#ratings) await addRatings(this.#tx, employeeId, ratings);
  }

  #countRating(employeeId: number, stars: number): void {
    const { sum = 0, count = 0 } = this.#ratings.get(employeeId) ?? {};
    this.#ratings.set(employeeId, { sum: sum + stars, count: count + 1 });
  }

  async #formerBarberId(name: string): Promise<number> {
    const id = this.#formerBarberIds.get(name) ?? (await addFormerBarber(this.#tx, name));
    this.#formerBarberIds.set(name, id);
    return id;
  }

  /** An id without a record is what a deletion leaves. */
  async #idWithoutRecord(): Promise<number> {
    this.#deletedCustomerId ??= must((await newGuestIds(this.#tx, 1))[0], 'an id');
    return this.#deletedCustomerId;
  }
}

const appointmentOf = (
  visit: VisitRow,
  employeeId: number,
  customerId: number,
): Pick<Appointment, TransferredField | 'importKey'> => ({
  ...visit,
  employeeId,
  customerId,
  importKey: importKeyOf(employeeId, visit),
});
