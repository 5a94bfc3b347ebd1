import { defineJob } from 'holdfast';
import type { Clock } from 'holdfast/host';
import { z } from 'zod';
import { type Appointment, findAppointment, type Tx } from './appointments.ts';
import { type DeletionParts, isDeactivated } from './deletion.ts';
import { limits } from './limits.ts';
import { noticeOf } from './sagas.ts';

export const Remind = defineJob('remind', z.object({ id: z.int() }));

/** Schedules a reminder, unless the appointment is within a day, when the confirmation notice suffices. */
export async function planReminder(tx: Tx, { id, startsAtMs }: Appointment, clock: Clock): Promise<void> {
  const dueAtMs = startsAtMs - limits.reminderMs;
  if (dueAtMs > clock.wallMs()) await tx.enqueue(Remind, { id }, { dueAtMs, key: `${id}` });
}

export const cancelReminder = (tx: Tx, { id }: Appointment): Promise<boolean> =>
  tx.cancelJob(Remind, `${id}`);

/** Rereads the appointment first, because a deletion or an earlier release does not cancel the job. */
export async function remind(tx: Tx, id: number, { sagas, clock }: DeletionParts): Promise<void> {
  const appointment = await findAppointment(tx, id);
  if (appointment?.state !== 'confirmed' || appointment.startsAtMs <= clock.wallMs()) return;
  if (
    (await isDeactivated(tx, appointment.customerId)) ||
    (await isDeactivated(tx, appointment.employeeId))
  )
    await tx.enqueue(Remind, { id }, { delayMs: limits.reminderPauseMs, key: `${id}` });
  else await sagas.notice.start(noticeOf(appointment, 'reminder'), { tx });
}
