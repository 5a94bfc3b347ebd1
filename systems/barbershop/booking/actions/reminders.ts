import type { Clock } from 'holdfast/host';
import type { Appointment } from '../core/appointment.ts';
import { ReminderJob } from '../jobs.ts';
import { limits } from '../limits.ts';
import { findAppointment } from '../store/appointments.ts';
import type { BookingTransaction } from '../store/database.ts';
import { isUserPendingDeletion } from '../store/deletions.ts';
import { enqueueMail } from './changes.ts';
import type { ChangeContext } from './context.ts';
import { postNotice } from './notices.ts';

/**
 * Schedules a reminder, unless the appointment is within a day, in which case the confirmation message
 * suffices.
 */
export async function scheduleAppointmentReminder(
  tx: BookingTransaction,
  { id, startsAtMs }: Pick<Appointment, 'id' | 'startsAtMs'>,
  clock: Clock,
): Promise<void> {
  const dueAtMs = startsAtMs - limits.reminderMs;
  if (dueAtMs > clock.wallMs()) await tx.enqueue(ReminderJob, { id }, { dueAtMs, key: `${id}` });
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
