import {
  type Appointment,
  type BookingTransaction,
  enqueueMail,
  findAppointment,
  hasAccount,
  setAppointmentState,
  updateAppointment,
  wakeWaitingList,
} from './appointments.ts';
import type { Placement } from './availability.ts';
import { type BookingContext, type ChangeContext, nowMsOf } from './context.ts';
import { removeUnusedGuest } from './customers/customers.ts';
import { wrongStateError } from './errors.ts';
import { ExpiryJob } from './jobs.ts';
import { limits } from './limits.ts';
import { cancelReminder, scheduleAppointmentReminder } from './reminders.ts';
import { appointmentNoticeOf } from './sagas.ts';
import { readSettings } from './shop/catalog.ts';
import { type AppointmentTransition, appointmentTransitions, upcomingAppointmentStates } from './states.ts';

/** Holds a new appointment's time until its customer accepts it by a mailed link. */
export async function holdAppointment(
  tx: BookingTransaction,
  appointment: Appointment,
  kind: 'hold' | 'offer',
  context: ChangeContext,
): Promise<Appointment> {
  await enqueueMail(tx, appointment, kind);
  // The short deadline begins once the mail is sent, so that a mail server that is down costs no booking.
  return holdUntil(tx, appointment, nowMsOf(context) + limits.unmailedHoldMs);
}

export async function holdUntil(
  tx: BookingTransaction,
  appointment: Appointment,
  untilMs: number,
): Promise<Appointment> {
  const dueAtMs = Math.min(untilMs, appointment.startsAtMs);
  await tx.enqueue(ExpiryJob, { what: 'hold', id: appointment.id }, { dueAtMs });
  return updateAppointment(tx, appointment, { held_until_ms: dueAtMs });
}

/** A hold was never a booking, so nothing is kept of it. */
export async function dropHold(tx: BookingTransaction, { id, customerId }: Appointment): Promise<void> {
  await tx.deleteFrom('appointments').where('id', '=', id).execute();
  await removeUnusedGuest(tx, customerId);
  await wakeWaitingList(tx);
}

/** Passes a customer's new or accepted appointment to the shop, which confirms it or has a barber do so. */
export async function submitAppointment(
  tx: BookingTransaction,
  appointment: Appointment,
  context: BookingContext,
): Promise<Appointment> {
  const { id, customerId, employeeId, startsAtMs, timeZone } = appointment;
  const { auto_confirm: isAutomatic } = await readSettings(tx);
  const expiresAtMs = nowMsOf(context) + Math.round(context.config.BOOKING_CONFIRM_S * 1_000);

  // A guest has no chat, so their booking involves no other service, and needs no saga.
  const transactionId = hasAccount(appointment)
    ? await context.sagas.booking.start(
        { id, customerId, employeeId, startsAtMs, timeZone, expiresAtMs },
        { tx },
      )
    : '';
  const requested = await updateAppointment(tx, appointment, {
    transaction_id: transactionId,
    held_until_ms: null,
  });
  if (isAutomatic) return applyTransition(tx, requested, appointmentTransitions.confirm, context);

  if (transactionId === '') await tx.enqueue(ExpiryJob, { what: 'request', id }, { dueAtMs: expiresAtMs });
  await enqueueMail(tx, requested, 'requested');
  return requested;
}

/** Changes an appointment's state, with its saga, chat notice, reminder and mail. */
export async function applyTransition(
  tx: BookingTransaction,
  appointment: Appointment,
  { from, to }: AppointmentTransition,
  { sagas, host }: ChangeContext,
): Promise<Appointment> {
  const { state, transactionId, heldUntilMs } = appointment;
  if (!from.includes(state)) throw wrongStateError(`The appointment is ${state}, and cannot become ${to}.`);

  if (heldUntilMs !== null) {
    if (to === 'confirmed') throw wrongStateError('The customer has not accepted this time yet.');
    await dropHold(tx, appointment);
    return { ...appointment, state: to };
  }

  const isSagaWaiting = state === 'requested' && transactionId !== '';
  const needsNotice = hasAccount(appointment) && (state === 'requested' || to === 'cancelled');
  if (isSagaWaiting) await sagas.booking.signal(transactionId, 'reply', to, { tx });
  else if (needsNotice) await sagas.notice.start(appointmentNoticeOf(appointment, to), { tx });

  if (to === 'confirmed') await scheduleAppointmentReminder(tx, appointment, host.clock);
  else if (state === 'confirmed') await cancelReminder(tx, appointment);
  return setAppointmentState(tx, appointment, to);
}

export function requireMovable({ state, heldUntilMs }: Appointment): void {
  if (heldUntilMs !== null)
    throw wrongStateError('This time has not been accepted yet, and cannot be moved.');
  if (!upcomingAppointmentStates.includes(state))
    throw wrongStateError(`The appointment is ${state}, and cannot be moved.`);
}

/** One row changes and keeps its state, so a customer never has both times or neither. */
export async function moveAppointment(
  tx: BookingTransaction,
  appointment: Appointment,
  to: Placement,
  { sagas, host }: ChangeContext,
): Promise<void> {
  if (to.startsAtMs === appointment.startsAtMs && to.employeeId === appointment.employeeId) return;

  const moved = await updateAppointment(tx, appointment, {
    employee_id: to.employeeId,
    starts_at_ms: to.startsAtMs,
    ends_at_ms: to.endsAtMs,
    time_zone: to.timeZone,
    revision: appointment.revision + 1,
  });
  await cancelReminder(tx, moved);
  if (moved.state === 'confirmed') await scheduleAppointmentReminder(tx, moved, host.clock);
  if (hasAccount(moved)) await sagas.notice.start(appointmentNoticeOf(moved, 'moved'), { tx });
  await enqueueMail(tx, moved, moved.state === 'confirmed' ? 'moved' : 'requested');
  await wakeWaitingList(tx);
}

/** Frees the time of a hold that was not accepted, or of a guest's request that no barber answered. */
export async function expireAppointment(
  tx: BookingTransaction,
  what: 'hold' | 'request',
  id: number,
): Promise<void> {
  const appointment = await findAppointment(tx, id);
  if (appointment?.state !== 'requested') return;
  if (what === 'request') await setAppointmentState(tx, appointment, 'expired');
  else if (appointment.heldUntilMs !== null) await dropHold(tx, appointment);
}

/** In a managed shop, an appointment is completed or missed only once it has begun. */
export function requireBegun(
  { startsAtMs }: Appointment,
  { to }: AppointmentTransition,
  context: BookingContext,
): void {
  const isEarly = (to === 'completed' || to === 'no_show') && startsAtMs > nowMsOf(context);
  if (isEarly && context.state.lastMode === 'managed')
    throw wrongStateError('The appointment has not begun yet.');
}
