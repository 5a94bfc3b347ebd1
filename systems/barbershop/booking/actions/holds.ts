import { type Appointment, isHold } from '../core/appointment.ts';
import { ExpiryJob } from '../jobs.ts';
import { limits } from '../limits.ts';
import { deleteAppointment } from '../store/appointment-writes.ts';
import { findAppointment } from '../store/appointments.ts';
import { removeUnusedGuest } from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';
import { findRetriedMail } from '../store/failed-mails.ts';
import { closeOffer, voidOffer } from '../store/waiting.ts';
import { enqueueMail, updateAppointment, wakeWaitingList } from './changes.ts';
import { type ChangeContext, nowMsOf } from './context.ts';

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
  return updateAppointment(tx, appointment, { heldUntilMs: dueAtMs });
}

/** A hold was never a booking, so nothing is kept of it. */
export async function dropHold(tx: BookingTransaction, hold: Appointment): Promise<void> {
  await deleteAppointment(tx, hold.id);
  await closeOffer(tx, hold);
  await removeUnusedGuest(tx, hold.customerId);
  await wakeWaitingList(tx);
}

/** Frees the time of a hold that was not accepted. */
export async function expireHold(
  tx: BookingTransaction,
  id: number,
  context: ChangeContext,
): Promise<void> {
  const hold = await findAppointment(tx, id);
  if (!isHold(hold)) return;
  if (hold.heldUntilMs > nowMsOf(context)) {
    await holdUntil(tx, hold, hold.heldUntilMs);
    return;
  }

  const unsent = await findRetriedMail(tx, hold.customerId);
  if (unsent !== undefined) await voidOffer(tx, hold);
  await dropHold(tx, hold);
}
