import { type Database, type Selectable, sql, type Transaction } from 'holdfast';
import type { AppointmentSlot } from '../contracts/hours.ts';
import {
  type AppointmentState,
  type AppointmentTransition,
  slotOccupyingStates,
  upcomingAppointmentStates,
} from '../contracts/states.ts';
import type { Visit } from '../contracts/visits.ts';
import { AppointmentChanged, AppointmentErased } from '../events.ts';
import { digestOf } from '../quotas.ts';
import type { Placement } from './availability.ts';
import type { ChangeContext } from './context.ts';
import {
  AppointmentMailJob,
  type AppointmentMailKind,
  type BarberMail,
  BarberMailJob,
  type MailedVisit,
  OfferJob,
} from './jobs.ts';
import { limits } from './limits.ts';
import { dayMs, minuteMs } from './periods.ts';
import type { BookingTables } from './schema.ts';

export interface Appointment extends AppointmentSlot {
  readonly id: number;
  readonly employeeId: number;
  readonly customerId: number;
  /** The barber's time zone when the appointment was booked. */
  readonly timeZone: string;
  readonly price: number;
  readonly state: AppointmentState;
  readonly transactionId: string;
  /** The services with their names and prices at the time of booking. `servicesOf` reads it. */
  readonly servicesJson: string;
  /** How long the barber stays occupied after the end. */
  readonly cleanupMs: number;
  /** Null if it was booked before the shop had a currency. */
  readonly currency: string | null;
  readonly note: string;
  /** Counts the changes of its time and state. */
  readonly revision: number;
  /** The secret of the link in its mails. */
  readonly token: string | null;
  /** Set while the customer has yet to accept it. Such a hold occupies its time, and publishes no event. */
  readonly heldUntilMs: number | null;
  readonly stars: number | null;
  readonly cancelReason: string;
  /** Its length and clean-up time before another visit took a part of them. */
  readonly plannedLengthMs: number | null;
  readonly plannedCleanupMs: number | null;
  /** The id of the visit that began its series. */
  readonly seriesId: number | null;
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
  'services as servicesJson',
  'cleanup_ms as cleanupMs',
  'currency',
  'note',
  'revision',
  'token',
  'held_until_ms as heldUntilMs',
  'stars',
  'cancel_reason as cancelReason',
  'planned_length_ms as plannedLengthMs',
  'planned_cleanup_ms as plannedCleanupMs',
  'series_id as seriesId',
] as const;

export const allAppointments = (from: BookingDatabaseReader) =>
  from.selectFrom('appointments').select(columns);

const involves = (userId: number) => sql<boolean>`(customer_id = ${userId} OR employee_id = ${userId})`;

export const findAppointment = (
  from: BookingDatabaseReader,
  id: number,
): Promise<Appointment | undefined> => allAppointments(from).where('id', '=', id).executeTakeFirst();

/**
 * Lists a user's appointments: upcoming ones first, starting with the next, and then past ones, most recent
 * first.
 */
export const appointmentsOf = (
  from: BookingDatabaseReader,
  userId: number,
  nowMs: number,
  customerIds: readonly number[] = [userId],
): Promise<Appointment[]> =>
  allAppointments(from)
    .where((eb) => eb('customer_id', 'in', customerIds).or('employee_id', '=', userId))
    .orderBy(sql`ends_at_ms <= ${nowMs}`)
    .orderBy(sql`CASE WHEN ends_at_ms > ${nowMs} THEN starts_at_ms ELSE -starts_at_ms END`)
    .orderBy('id', 'desc')
    .limit(limits.appointmentsListedMax)
    .execute();

export const openAppointmentsOf = (from: BookingDatabaseReader, userId: number): Promise<Appointment[]> =>
  allAppointments(from).where(involves(userId)).where('state', 'in', upcomingAppointmentStates).execute();

export const servicesOf = ({ servicesJson }: Appointment): Visit['services'] => JSON.parse(servicesJson);
export const hasAccount = ({ customerId }: Appointment): boolean => customerId > 0;

/** The bound on the start lets the index skip the past. */
const endingAfter = (from: BookingDatabaseReader, atMs: number) =>
  allAppointments(from)
    .where('starts_at_ms', '>', atMs - dayMs)
    .where('ends_at_ms', '>', atMs)
    .orderBy('starts_at_ms');

export const upcomingAppointments = (from: BookingDatabaseReader, nowMs: number) =>
  endingAfter(from, nowMs).where('state', 'in', upcomingAppointmentStates);

export const appointmentsDuring = (from: BookingDatabaseReader, period: AppointmentSlot) =>
  endingAfter(from, period.startsAtMs).where('starts_at_ms', '<', period.endsAtMs);

export type OccupiedPeriod = AppointmentSlot &
  Pick<Appointment, 'id' | 'employeeId' | 'customerId' | 'state'>;

/** Lists the times that the barbers' appointments occupy in a period, including their clean-up time. */
export async function occupiedPeriods(
  from: BookingDatabaseReader,
  employeeIds: readonly number[],
  period: AppointmentSlot,
): Promise<OccupiedPeriod[]> {
  if (employeeIds.length === 0) return [];
  const freeAtMs = sql<number>`ends_at_ms + cleanup_ms`;
  return from
    .selectFrom('appointments')
    .select([
      'id',
      'employee_id as employeeId',
      'customer_id as customerId',
      'starts_at_ms as startsAtMs',
      freeAtMs.as('endsAtMs'),
      'state',
    ])
    .where('employee_id', 'in', employeeIds)
    .where('ends_at_ms', '>', period.startsAtMs - limits.cleanupMinutesMax * minuteMs)
    .where('ends_at_ms', '<', period.endsAtMs + dayMs)
    .where(freeAtMs, '>', period.startsAtMs)
    .whereRef('ends_at_ms', '>', 'starts_at_ms')
    .where('starts_at_ms', '<', period.endsAtMs)
    .where('state', 'in', slotOccupyingStates)
    .execute();
}

/** The key covers the caller and the whole input, so only a true repetition finds the earlier booking. */
export const requestKeyOf = (
  input: { readonly request_id?: string | undefined },
  userId: number | undefined,
): string | null => (input.request_id === undefined ? null : digestOf(JSON.stringify([userId, input])));

export const findByRequestKey = async (
  from: BookingDatabaseReader,
  key: string | null,
): Promise<Appointment | undefined> =>
  key === null ? undefined : allAppointments(from).where('request_key', '=', key).executeTakeFirst();

interface NewAppointment extends Placement {
  readonly customerId: number;
  readonly note?: string | undefined;
  readonly requestKey?: string | null | undefined;
  readonly heldBy?: string;
  readonly seriesId?: number;
  readonly bookedFrom?: string | null;
}

/** Stores an appointment, which the same transaction then has to hold, submit or confirm. */
export const addAppointment = (tx: BookingTransaction, wanted: NewAppointment): Promise<Appointment> =>
  tx
    .insertInto('appointments')
    .values({
      employee_id: wanted.employeeId,
      customer_id: wanted.customerId,
      starts_at_ms: wanted.startsAtMs,
      ends_at_ms: wanted.endsAtMs,
      time_zone: wanted.timeZone,
      price: wanted.price,
      currency: wanted.currency,
      services: wanted.servicesJson,
      cleanup_ms: wanted.cleanupMs,
      note: wanted.note ?? '',
      request_key: wanted.requestKey ?? null,
      held_by: wanted.heldBy ?? null,
      booked_from: wanted.bookedFrom ?? null,
      series_id: wanted.seriesId ?? null,
      state: 'requested',
      transaction_id: '',
    })
    .returning(columns)
    .executeTakeFirstOrThrow();

export async function updateAppointment(
  tx: BookingTransaction,
  { id }: Appointment,
  values: Partial<Selectable<BookingTables['appointments']>>,
): Promise<Appointment> {
  const updated = await tx
    .updateTable('appointments')
    .set(values)
    .where('id', '=', id)
    .returning(columns)
    .executeTakeFirstOrThrow();
  if (updated.heldUntilMs === null) await tx.publish(AppointmentChanged, payloadOf(updated));
  return updated;
}

export async function setAppointmentState(
  tx: BookingTransaction,
  appointment: Appointment,
  state: AppointmentState,
  { reason = '', skipsMails }: Pick<AppointmentTransition, 'reason' | 'skipsMails'> = {},
): Promise<Appointment> {
  const updated = await updateAppointment(tx, appointment, {
    state,
    cancel_reason: reason,
    revision: appointment.revision + 1,
  });

  const isCorrection = !upcomingAppointmentStates.includes(appointment.state);
  if (state !== 'no_show' && !isCorrection && !skipsMails) await enqueueMail(tx, updated, state);
  if (!slotOccupyingStates.includes(state)) await wakeWaitingList(tx);
  return updated;
}

export async function enqueueMail(
  tx: BookingTransaction,
  { id, revision, customerId, startsAtMs, endsAtMs }: Appointment,
  kind: AppointmentMailKind,
  series?: MailedVisit[],
): Promise<void> {
  const customer = await tx
    .selectFrom('customers')
    .select('email')
    .where('id', '=', customerId)
    .executeTakeFirst();
  if (customer?.email)
    await tx.enqueue(AppointmentMailJob, { kind, id, revision, customerId, startsAtMs, endsAtMs, series });
}

/** Tells a barber of a change that another person has made. */
export async function enqueueBarberMail(
  tx: BookingTransaction,
  { id, employeeId, startsAtMs, endsAtMs }: Appointment,
  kind: BarberMail['kind'],
  { config, user }: ChangeContext,
  series?: MailedVisit[],
): Promise<void> {
  if (config.SMTP_URL !== undefined && user?.id !== employeeId)
    await tx.enqueue(BarberMailJob, { kind, id, employeeId, startsAtMs, endsAtMs, series });
}

/** Call it whenever a time may have become free. */
export async function wakeWaitingList(tx: BookingTransaction): Promise<void> {
  const anybody = await tx.selectFrom('waiting').select('id').limit(1).executeTakeFirst();
  if (anybody !== undefined) await tx.enqueue(OfferJob, {});
}

export async function eraseAppointmentsOf(tx: BookingTransaction, userId: number): Promise<void> {
  const erased = await tx.deleteFrom('appointments').where(involves(userId)).returning(columns).execute();
  for (const appointment of erased) await tx.publish(AppointmentErased, payloadOf(appointment));
}

const payloadOf = ({ id, employeeId, customerId, startsAtMs, endsAtMs, price, state }: Appointment) => ({
  appointmentId: id,
  employeeId,
  customerId,
  startsAtMs,
  endsAtMs,
  price,
  state,
});
