import { type Database, sql, type Transaction } from 'holdfast';
import { AppointmentChanged, AppointmentErased } from './events.ts';
import type { AppointmentSlot } from './hours.ts';
import { limits } from './limits.ts';
import type { BookingTables } from './schema.ts';
import { type AppointmentState, slotOccupyingStates, upcomingAppointmentStates } from './states.ts';

export interface Appointment extends AppointmentSlot {
  readonly id: number;
  readonly employeeId: number;
  readonly customerId: number;
  /** The barber's time zone when the appointment was booked. */
  readonly timeZone: string;
  readonly price: number;
  readonly state: AppointmentState;
  readonly transactionId: string;
}

export type BookingTransaction = Transaction<BookingTables>;
export type BookingDatabaseReader = Pick<Database<BookingTables>, 'selectFrom'>;

const columns = [
  'id',
  'employee_id as employeeId',
  'customer_id as customerId',
  'starts_at_ms as startsAtMs',
  'ends_at_ms as endsAtMs',
  'time_zone as timeZone',
  'price',
  'state',
  'transaction_id as transactionId',
] as const;

const all = (from: BookingDatabaseReader) => from.selectFrom('appointments').select(columns);

const involves = (userId: number) => sql<boolean>`(customer_id = ${userId} OR employee_id = ${userId})`;

export const findAppointment = (
  from: BookingDatabaseReader,
  id: number,
): Promise<Appointment | undefined> => all(from).where('id', '=', id).executeTakeFirst();

/**
 * Lists a user's appointments: upcoming ones first, starting with the next, and then past ones, most recent
 * first.
 */
export const appointmentsOf = (
  from: BookingDatabaseReader,
  userId: number,
  nowMs: number,
): Promise<Appointment[]> =>
  all(from)
    .where(involves(userId))
    .orderBy(sql`ends_at_ms <= ${nowMs}`)
    .orderBy(sql`CASE WHEN ends_at_ms > ${nowMs} THEN starts_at_ms ELSE -starts_at_ms END`)
    .orderBy('id', 'desc')
    .limit(limits.appointmentsListedMax)
    .execute();

export const openAppointmentsOf = (from: BookingDatabaseReader, userId: number): Promise<Appointment[]> =>
  all(from).where(involves(userId)).where('state', 'in', upcomingAppointmentStates).execute();

/** Looks for overlap and not for equal times, because a barber may have changed the length of slots. */
export const overlappingAppointments = (
  from: BookingDatabaseReader,
  employeeId: number,
  period: AppointmentSlot,
): Promise<Appointment[]> =>
  all(from)
    .where('employee_id', '=', employeeId)
    .where('ends_at_ms', '>', period.startsAtMs)
    .where('starts_at_ms', '<', period.endsAtMs)
    .where('state', 'in', slotOccupyingStates)
    .execute();

/** Stores a requested appointment. `startSaga` returns the id of its booking saga. */
export async function addAppointment(
  tx: BookingTransaction,
  wanted: Omit<Appointment, 'id' | 'state' | 'transactionId'>,
  startSaga: (appointment: Appointment) => Promise<string>,
): Promise<Appointment> {
  const added = await tx
    .insertInto('appointments')
    .values({
      employee_id: wanted.employeeId,
      customer_id: wanted.customerId,
      starts_at_ms: wanted.startsAtMs,
      ends_at_ms: wanted.endsAtMs,
      time_zone: wanted.timeZone,
      price: wanted.price,
      state: 'requested',
      transaction_id: '',
    })
    .returning(columns)
    .executeTakeFirstOrThrow();
  const transactionId = await startSaga(added);
  await tx
    .updateTable('appointments')
    .set({ transaction_id: transactionId })
    .where('id', '=', added.id)
    .execute();
  return published(tx, { ...added, transactionId });
}

export async function setAppointmentState(
  tx: BookingTransaction,
  appointment: Appointment,
  state: AppointmentState,
): Promise<Appointment> {
  await tx.updateTable('appointments').set({ state }).where('id', '=', appointment.id).execute();
  return published(tx, { ...appointment, state });
}

export async function eraseAppointmentsOf(tx: BookingTransaction, userId: number): Promise<void> {
  const erased = await tx.deleteFrom('appointments').where(involves(userId)).returning(columns).execute();
  for (const appointment of erased) await tx.publish(AppointmentErased, payloadOf(appointment));
}

/** Returns the event's payload. Its schema strips the fields that it does not name. */
const payloadOf = (appointment: Appointment) => ({ ...appointment, appointmentId: appointment.id });

async function published(tx: BookingTransaction, appointment: Appointment): Promise<Appointment> {
  await tx.publish(AppointmentChanged, payloadOf(appointment));
  return appointment;
}
