import type { Clock } from 'holdfast/host';
import type { Appointment } from '../core/appointment.ts';
import { reminderDueAtMs } from '../core/reminders.ts';
import { ReminderJob } from '../jobs.ts';
import { limits } from '../limits.ts';
import { allUpcoming, findAppointment } from '../store/appointments.ts';
import { readSettings } from '../store/catalog.ts';
import type { BookingTransaction } from '../store/database.ts';
import { isUserPendingDeletion } from '../store/deletions.ts';
import { enqueueMail } from './changes.ts';
import type { ChangeContext } from './context.ts';
import { postNotice } from './notices.ts';

export async function scheduleAppointmentReminder(
  tx: BookingTransaction,
  { id, startsAtMs }: Pick<Appointment, 'id' | 'startsAtMs'>,
  clock: Clock,
): Promise<void> {
  const dueAtMs = reminderDueAtMs(startsAtMs, await readSettings(tx), clock.wallMs());
  if (dueAtMs !== undefined) await tx.enqueue(ReminderJob, { id }, { dueAtMs, key: `${id}` });
}

/** Moves the reminders that are still to come, after a change of the cut-off. */
export async function rescheduleReminders(tx: BookingTransaction, clock: Clock): Promise<void> {
  const nowMs = Math.floor(clock.wallMs());
  for (const appointment of await allUpcoming(tx, nowMs)) {
    const canMove = appointment.startsAtMs - limits.reminderMs > nowMs;
    if (canMove && (await cancelReminder(tx, appointment)))
      await scheduleAppointmentReminder(tx, appointment, clock);
  }
}

export const cancelReminder = (tx: BookingTransaction, { id }: Appointment): Promise<boolean> =>
  tx.cancelJob(ReminderJob, `${id}`);

/**
 * Sends a reminder. It rereads the appointment first, because the job is not cancelled when the appointment
 * is deleted, or changed by an older release.
 */
export async function sendReminder(
  tx: BookingTransaction,
  id: number,
  context: ChangeContext,
): Promise<void> {
  const { clock } = context.host;
  const appointment = await findAppointment(tx, id);
  if (appointment?.state !== 'confirmed' || appointment.startsAtMs <= clock.wallMs()) return;

  const isPaused =
    (await isUserPendingDeletion(tx, appointment.customerId)) ||
    (await isUserPendingDeletion(tx, appointment.employeeId));
  if (isPaused) {
    await tx.enqueue(ReminderJob, { id }, { delayMs: limits.reminderPauseMs, key: `${id}` });
    return;
  }
  await postNotice(tx, appointment, 'reminder', context);
  await enqueueMail(tx, appointment, 'reminder');
}
