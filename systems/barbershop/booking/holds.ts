import { DateTime } from 'luxon';
import {
  type Appointment,
  type BookingTransaction,
  enqueueMail,
  findAppointment,
  updateAppointment,
  wakeWaitingList,
} from './appointments.ts';
import { type ChangeContext, nowMsOf } from './context.ts';
import { removeUnusedGuest } from './customers/customers.ts';
import { ExpiryJob } from './jobs.ts';
import { limits } from './limits.ts';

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

/** A guest waits for the mail about their hold, but an offer comes at any time, also while they sleep. */
export function offerDeadlineMs(zone: string, nowMs: number): number {
  const deadline = DateTime.fromMillis(nowMs + limits.holdMs, { zone });
  const day = deadline.hour >= limits.nightFromHour ? deadline.plus({ days: 1 }) : deadline;
  const morning = day.set({ hour: limits.nightUntilHour }).startOf('hour');
  return Math.max(deadline.toMillis(), morning.toMillis());
}

/** Takes the person to whom this hold was offered off the waiting list. */
export async function closeOffer(tx: BookingTransaction, { id }: Appointment): Promise<void> {
  await tx.deleteFrom('waiting').where('offer_id', '=', id).execute();
}

/** Lets the person to whom this hold was offered wait on, in the place that they had. */
export async function voidOffer(
  tx: BookingTransaction,
  { id, startsAtMs }: Appointment,
  { isOfferedAgain = true } = {},
): Promise<void> {
  await tx
    .updateTable('waiting')
    .set({ offer_id: null, withdrawn_start_ms: isOfferedAgain ? null : startsAtMs })
    .where('offer_id', '=', id)
    .execute();
}

/** A hold was never a booking, so nothing is kept of it. */
export async function dropHold(tx: BookingTransaction, hold: Appointment): Promise<void> {
  await tx.deleteFrom('appointments').where('id', '=', hold.id).execute();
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
  if (hold?.heldUntilMs == null) return;
  if (hold.heldUntilMs > nowMsOf(context)) {
    await holdUntil(tx, hold, hold.heldUntilMs);
    return;
  }

  const unsent = await tx
    .selectFrom('booking_failed_mails')
    .select('id')
    .where((eb) => eb.and({ person_id: hold.customerId, state: 'retried' }))
    .executeTakeFirst();
  if (unsent !== undefined) await voidOffer(tx, hold);
  await dropHold(tx, hold);
}
