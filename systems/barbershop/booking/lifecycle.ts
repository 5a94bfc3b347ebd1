import {
  type AppointmentTransition,
  appointmentTransitions,
  upcomingAppointmentStates,
} from '../contracts/states.ts';
import { permissionDeniedError, refusalError } from '../responses.ts';
import { isStaff } from '../tokens.ts';
import {
  type Appointment,
  type BookingTransaction,
  enqueueBarberMail,
  enqueueMail,
  findAppointment,
  hasAccount,
  setAppointmentState,
  updateAppointment,
  wakeWaitingList,
} from './appointments.ts';
import type { Placement } from './availability.ts';
import { type BookingContext, type ChangeContext, nowMsOf } from './context.ts';
import { applyCutoffRule } from './customers/house-rules.ts';
import { dropHold, voidOffer } from './holds.ts';
import { ExpiryJob } from './jobs.ts';
import { postNotice } from './notices.ts';
import { cancelReminder, scheduleAppointmentReminder } from './reminders.ts';
import { readSettings } from './shop/catalog.ts';

/** Passes a customer's new or accepted appointment to the shop, which confirms it or has a barber do so. */
export async function submitAppointment(
  tx: BookingTransaction,
  appointment: Appointment,
  context: BookingContext,
): Promise<Appointment> {
  const { id, customerId, employeeId, startsAtMs, timeZone } = appointment;
  const { auto_confirm: isAutomatic } = await readSettings(tx);
  const expiresAtMs = nowMsOf(context) + Math.round(context.config.BOOKING_CONFIRM_S * 1_000);

  // The saga posts in the customer's own chat, which only an account has.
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
  await enqueueBarberMail(tx, requested, isAutomatic ? 'booked' : 'requested', context);
  if (isAutomatic) return applyTransition(tx, requested, appointmentTransitions.confirm, context);

  if (transactionId === '') {
    await tx.enqueue(ExpiryJob, { what: 'request', id }, { dueAtMs: expiresAtMs });
    await postNotice(tx, requested, 'requested', context);
  }
  await enqueueMail(tx, requested, 'requested');
  return requested;
}

/** Changes an appointment's state, with its saga, chat notice, reminder and mail. */
export async function applyTransition(
  tx: BookingTransaction,
  appointment: Appointment,
  { from, to, ...options }: AppointmentTransition,
  context: ChangeContext,
): Promise<Appointment> {
  const { sagas, host, user } = context;
  const { state, transactionId, heldUntilMs } = appointment;
  if (!from.includes(state)) throw refusalError('wrong_transition', state, to);

  if (heldUntilMs !== null) {
    if (to === 'confirmed') throw refusalError('hold_not_accepted');
    if (user !== undefined && isStaff(user)) await voidOffer(tx, appointment, { isOfferedAgain: false });
    await dropHold(tx, appointment);
    return { ...appointment, state: to };
  }

  const isSagaWaiting = state === 'requested' && transactionId !== '';
  const needsNotice = state === 'requested' || to === 'cancelled';
  if (isSagaWaiting) await sagas.booking.signal(transactionId, 'reply', to, { tx });
  else if (needsNotice) await postNotice(tx, appointment, to, context);

  if (to === 'confirmed') await scheduleAppointmentReminder(tx, appointment, host.clock);
  else if (state === 'confirmed') await cancelReminder(tx, appointment);

  const isLoss = to === 'cancelled' || to === 'declined';
  if (isLoss && !options.skipsMails) await enqueueBarberMail(tx, appointment, 'cancelled', context);
  return setAppointmentState(tx, appointment, to, options);
}

export function requireMovable({ state, heldUntilMs }: Appointment): void {
  if (heldUntilMs !== null) throw refusalError('hold_not_movable');
  if (!upcomingAppointmentStates.includes(state)) throw refusalError('not_movable', state);
}

/** One row changes and keeps its state, so a customer never has both times or neither. */
export async function moveAppointment(
  tx: BookingTransaction,
  appointment: Appointment,
  to: Placement,
  context: ChangeContext,
): Promise<void> {
  const { host } = context;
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
  await postNotice(tx, moved, 'moved', context);
  await enqueueMail(tx, moved, moved.state === 'confirmed' ? 'moved' : 'requested');

  const hasNewBarber = moved.employeeId !== appointment.employeeId;
  if (hasNewBarber) await enqueueBarberMail(tx, appointment, 'reassigned', context);
  await enqueueBarberMail(tx, moved, hasNewBarber ? 'booked' : 'changed', context);
  await wakeWaitingList(tx);
}

/** Frees the time of a guest's request that no barber answered. */
export async function expireRequest(
  tx: BookingTransaction,
  id: number,
  context: ChangeContext,
): Promise<void> {
  const appointment = await findAppointment(tx, id);
  if (appointment?.state !== 'requested') return;

  await setAppointmentState(tx, appointment, 'expired');
  await postNotice(tx, appointment, 'expired', context);
}

/** Applies a change of state that a person asks for, by whichever route, if they may make it now. */
export async function requestTransition(
  tx: BookingTransaction,
  appointment: Appointment,
  transition: AppointmentTransition,
  by: 'customer' | 'staff',
  context: BookingContext,
): Promise<Appointment> {
  if (by === 'customer' && !transition.isForCustomer) throw permissionDeniedError();

  if (context.state.lastMode === 'managed') {
    const isOutcome = transition.to === 'completed' || transition.to === 'no_show';
    if (isOutcome && appointment.startsAtMs > nowMsOf(context)) throw refusalError('not_begun');
    if (by === 'customer') requireNotBegun(appointment, context);
  }
  if (by === 'customer') await applyCutoffRule(tx, appointment, nowMsOf(context));
  return applyTransition(tx, appointment, transition, context);
}

export function requireNotBegun({ startsAtMs }: Appointment, context: ChangeContext): void {
  if (startsAtMs <= nowMsOf(context)) throw refusalError('has_begun');
}
