import type { Clock } from 'holdfast/host';
import type { Appointment } from '../core/appointment.ts';
import { preferredReminderAtMs, reminderDueAtMs } from '../core/reminders.ts';
import { ReminderJob, RescheduleRemindersJob } from '../jobs.ts';
import { limits } from '../limits.ts';
import { findAppointment, upcomingAfterId } from '../store/appointments.ts';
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
  if (dueAtMs !== undefined) await enqueueReminder(tx, id, dueAtMs);
}

/** Moves unsent reminders to their preferred time, unless it has passed. A job does each further batch. */
export async function rescheduleReminders(
  tx: BookingTransaction,
  clock: Clock,
  afterId = 0,
): Promise<void> {
  const nowMs = Math.floor(clock.wallMs());
  const settings = await readSettings(tx);
  const batch = await upcomingAfterId(tx, nowMs, afterId, limits.remindersMovedAtOnceMax);

  for (const appointment of batch) {
    const dueAtMs = preferredReminderAtMs(appointment.startsAtMs, settings);
    if (dueAtMs > nowMs && (await cancelReminder(tx, appointment)))
      await enqueueReminder(tx, appointment.id, dueAtMs);
  }

  const lastOfFullBatch = batch[limits.remindersMovedAtOnceMax - 1];
  if (lastOfFullBatch !== undefined)
    await tx.enqueue(RescheduleRemindersJob, { afterId: lastOfFullBatch.id });
}

const enqueueReminder = (tx: BookingTransaction, id: number, dueAtMs: number): Promise<string> =>
  tx.enqueue(ReminderJob, { id }, { dueAtMs, key: `${id}` });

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
