import {
  type AppointmentState,
  slotOccupyingStates,
  upcomingAppointmentStates,
} from '../../contracts/states.ts';
import { AppointmentChanged, AppointmentErased } from '../../events.ts';
import { type Appointment, calendarSequenceOf, isHold } from '../core/appointment.ts';
import type { AppointmentTransition } from '../core/transitions.ts';
import {
  type AppointmentMail,
  AppointmentMailJob,
  type AppointmentMailKind,
  type BarberMail,
  BarberMailJob,
  type MailedVisit,
  OfferJob,
} from '../jobs.ts';
import { deleteAppointmentsOf, writeAppointment } from '../store/appointment-writes.ts';
import { findCustomer } from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';
import { isAnybodyWaiting } from '../store/waiting.ts';
import type { ChangeContext } from './context.ts';

const placeFields = ['employeeId', 'startsAtMs', 'endsAtMs'] as const;

export async function updateAppointment(
  tx: BookingTransaction,
  before: Appointment,
  values: Partial<Appointment>,
): Promise<Appointment> {
  const after = { ...before, ...values };
  const hasOtherPlace = placeFields.some((field) => after[field] !== before[field]);
  const isQuiet = hasOtherPlace && after.revision === before.revision;

  const counted = isQuiet ? { ...values, quietRevisions: before.quietRevisions + 1 } : values;
  const updated = await writeAppointment(tx, before.id, counted);
  if (!isHold(updated)) await tx.publish(AppointmentChanged, eventPayloadOf(updated));
  return updated;
}

export async function setAppointmentState(
  tx: BookingTransaction,
  appointment: Appointment,
  state: AppointmentState,
  { reason = '', skipsMails, tellsCustomer = true }: Omit<AppointmentTransition, 'from' | 'to'> = {},
): Promise<Appointment> {
  const updated = await updateAppointment(tx, appointment, {
    state,
    cancelReason: reason,
    revision: appointment.revision + 1,
  });

  const isCorrection = !upcomingAppointmentStates.includes(appointment.state);
  const isMailed = tellsCustomer && !skipsMails && !isCorrection;
  if (isMailed && state !== 'no_show') await enqueueMail(tx, updated, state);
  if (!slotOccupyingStates.includes(state)) await wakeWaitingList(tx);
  return updated;
}

export async function enqueueMail(
  tx: BookingTransaction,
  appointment: Appointment,
  kind: AppointmentMailKind,
  details: Pick<AppointmentMail, 'series' | 'keepsStart'> = {},
): Promise<void> {
  const { customerId } = appointment;
  const customer = await findCustomer(tx, customerId);
  if (customer?.email)
    await tx.enqueue(AppointmentMailJob, { ...mailedVisitOf(appointment), kind, customerId, ...details });
}

/** Tells the customer of a new time or new terms. */
export function enqueueChangeMail(
  tx: BookingTransaction,
  before: Appointment,
  after: Appointment,
): Promise<void> {
  if (after.state !== 'confirmed') return enqueueMail(tx, after, 'requested');
  return enqueueMail(tx, after, 'moved', { keepsStart: after.startsAtMs === before.startsAtMs });
}

export const mailedVisitOf = (appointment: Appointment): MailedVisit => ({
  id: appointment.id,
  revision: appointment.revision,
  sequence: calendarSequenceOf(appointment),
  startsAtMs: appointment.startsAtMs,
  endsAtMs: appointment.endsAtMs,
});

/** Tells each customer the present state of these bookings in one mail, however many are theirs. */
export async function enqueueJointMails(
  tx: BookingTransaction,
  bookings: readonly Appointment[],
): Promise<void> {
  for (const own of Map.groupBy(bookings, ({ customerId }) => customerId).values()) {
    const visits = own.flatMap((each) =>
      each.state === 'no_show' ? [] : { ...mailedVisitOf(each), kind: each.state },
    );
    if (own[0] && visits[0])
      await enqueueMail(tx, own[0], visits[0].kind, visits.length > 1 ? { series: visits } : {});
  }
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

/** Call it whenever a time may have become free. At most one such job waits. */
export async function wakeWaitingList(tx: BookingTransaction): Promise<void> {
  if (await isAnybodyWaiting(tx)) await tx.enqueue(OfferJob, {}, { key: 'waiting-list' });
}

export async function eraseAppointmentsOf(tx: BookingTransaction, userId: number): Promise<void> {
  const erased = await deleteAppointmentsOf(tx, userId);
  for (const appointment of erased) await tx.publish(AppointmentErased, eventPayloadOf(appointment));
}

export const eventPayloadOf = ({
  id,
  employeeId,
  customerId,
  startsAtMs,
  endsAtMs,
  price,
  state,
}: Appointment) => ({
  appointmentId: id,
  employeeId,
  customerId,
  startsAtMs,
  endsAtMs,
  price,
  state,
});
