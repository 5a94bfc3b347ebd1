import { isGuest } from '../../contracts/states.ts';
import { enforce } from '../../responses.ts';
import { isStaff } from '../../tokens.ts';
import { type Appointment, isHold } from '../core/appointment.ts';
import {
  type AppointmentTransition,
  appointmentTransitions,
  checkCutoff,
  checkNotBegun,
  checkTransition,
  checkTransitionRequest,
  type TransitionRequest,
} from '../core/transitions.ts';
import { ExpiryJob } from '../jobs.ts';
import { findAppointment } from '../store/appointments.ts';
import { readSettings } from '../store/catalog.ts';
import type { BookingTransaction } from '../store/database.ts';
import { voidOffer } from '../store/waiting.ts';
import {
  enqueueBarberMail,
  enqueueJointMails,
  enqueueMail,
  setAppointmentState,
  updateAppointment,
} from './changes.ts';
import { type BookingContext, type ChangeContext, nowMsOf } from './context.ts';
import { dropHold } from './holds.ts';
import { postNotice } from './notices.ts';
import { cancelReminder, scheduleAppointmentReminder } from './reminders.ts';
import { endWaitsServedBy } from './served-waits.ts';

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
  const transactionId = !isGuest(customerId)
    ? await context.sagas.booking.start(
        { id, customerId, employeeId, startsAtMs, timeZone, expiresAtMs },
        { tx },
      )
    : '';
  const requested = await updateAppointment(tx, appointment, { transactionId, heldUntilMs: null });
  await enqueueBarberMail(tx, requested, isAutomatic ? 'booked' : 'requested', context);
  if (isAutomatic) return applyTransition(tx, requested, appointmentTransitions.confirm, context);

  if (transactionId === '') {
    await tx.enqueue(ExpiryJob, { what: 'request', id }, { dueAtMs: expiresAtMs });
    await postNotice(tx, requested, 'requested', context);
  }
  await enqueueMail(tx, requested, 'requested');
  return requested;
}

/** Changes an appointment's state, with its saga, chat notice, reminder, mail and waiting list. */
export async function applyTransition(
  tx: BookingTransaction,
  appointment: Appointment,
  { from, to, ...options }: AppointmentTransition,
  context: ChangeContext,
): Promise<Appointment> {
  const { sagas, host, user } = context;
  const { state, transactionId } = appointment;
  enforce(checkTransition(appointment, { from, to }));

  if (isHold(appointment)) {
    if (user !== undefined && isStaff(user)) await voidOffer(tx, appointment, { isOfferedAgain: false });
    await dropHold(tx, appointment);
    return { ...appointment, state: to };
  }

  const isSagaWaiting = state === 'requested' && transactionId !== '';
  const needsNotice = options.tellsCustomer !== false && (state === 'requested' || to === 'cancelled');
  if (isSagaWaiting) await sagas.booking.signal(transactionId, 'reply', to, { tx });
  else if (needsNotice) await postNotice(tx, appointment, to, context);

  if (to === 'confirmed') await scheduleAppointmentReminder(tx, appointment, host.clock);
  else if (state === 'confirmed') await cancelReminder(tx, appointment);

  const isLoss = to === 'cancelled' || to === 'declined';
  if (isLoss && !options.skipsMails) await enqueueBarberMail(tx, appointment, 'cancelled', context);

  const changed = await setAppointmentState(tx, appointment, to, options);
  if (state === 'requested' && to === 'confirmed') await endWaitsServedBy(tx, [changed]);
  return changed;
}

/** Cancels the appointments that one change affects. Each customer gets one mail about theirs. */
export async function cancelTogether(
  tx: BookingTransaction,
  appointments: readonly Appointment[],
  reason: string | undefined,
  context: ChangeContext,
): Promise<void> {
  const cancellation = { ...appointmentTransitions.cancel, reason, skipsMails: true };
  const bookings: Appointment[] = [];

  for (const appointment of appointments) {
    const cancelled = await applyTransition(tx, appointment, cancellation, context);
    if (isHold(appointment)) continue;

    bookings.push(cancelled);
    await enqueueBarberMail(tx, appointment, 'cancelled', context);
  }
  await enqueueJointMails(tx, bookings);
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
  request: TransitionRequest,
  context: BookingContext,
): Promise<Appointment> {
  const nowMs = nowMsOf(context);
  enforce(checkTransitionRequest(appointment, transition, request, nowMs));
  if (request.by === 'customer') enforce(checkCutoff(appointment, await readSettings(tx), nowMs));
  return applyTransition(tx, appointment, transition, context);
}

export async function cancelOnline(
  tx: BookingTransaction,
  appointment: Appointment,
  context: BookingContext,
): Promise<void> {
  const nowMs = nowMsOf(context);
  enforce(checkNotBegun(appointment, nowMs) ?? checkCutoff(appointment, await readSettings(tx), nowMs));
  await applyTransition(tx, appointment, appointmentTransitions.cancel, context);
}
