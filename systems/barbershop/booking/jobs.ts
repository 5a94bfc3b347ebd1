import { defineJob } from 'holdfast';
import { z } from 'zod';

// A job may outlive the customer that it is about, so its payload has no personal data.

const AppointmentMailKind = z.enum([
  'hold',
  'offer',
  'requested',
  'confirmed',
  'moved',
  'cancelled',
  'declined',
  'expired',
  'reminder',
  'completed',
]);
export type AppointmentMailKind = z.infer<typeof AppointmentMailKind>;

const MailedVisit = z.object({
  id: z.int(),
  revision: z.int(),
  /** That of its calendar entry. In the jobs of 0.9.0 and earlier, it is the revision. */
  sequence: z.int().optional(),
  startsAtMs: z.int(),
  endsAtMs: z.int(),
});
export type MailedVisit = z.infer<typeof MailedVisit>;

/** It has the times, because a cancellation is also sent for an appointment erased with its barber. */
const AppointmentMail = MailedVisit.extend({
  kind: AppointmentMailKind,
  customerId: z.int(),
  /** Set for a mail of the kind `moved` about another barber, service or price at the same time. */
  keepsStart: z.boolean().optional(),
  /** All the visits that this one mail is about. Each has its own kind, unless they are a series. */
  series: z.array(MailedVisit.extend({ kind: AppointmentMailKind.optional() })).optional(),
});
export type AppointmentMail = z.infer<typeof AppointmentMail>;

/** `reassigned` goes to the barber from whom a booking has moved. */
const BarberMail = AppointmentMail.pick({
  id: true,
  startsAtMs: true,
  endsAtMs: true,
}).extend({
  series: z.array(MailedVisit).optional(),
  kind: z.enum(['requested', 'booked', 'changed', 'cancelled', 'reassigned']),
  employeeId: z.int(),
});
export type BarberMail = z.infer<typeof BarberMail>;

const OfId = z.object({ id: z.int() });

/** `id` is that of the visit which has ended the wait for `date`. */
const WaitEndedMail = OfId.extend({ date: z.string(), hadOffer: z.boolean() });
export type WaitEndedMail = z.infer<typeof WaitEndedMail>;

const DeletionMail = z.object({ userId: z.int(), erasesAtMs: z.int() });
export type DeletionMail = z.infer<typeof DeletionMail>;

export const AppointmentMailJob = defineJob('mail-appointment', AppointmentMail);
export const BarberMailJob = defineJob('mail-barber', BarberMail);
export const WaitingMailJob = defineJob('mail-waiting', OfId);
export const DayClosedMailJob = defineJob('mail-day-closed', OfId);
export const WaitEndedMailJob = defineJob('mail-wait-ended', WaitEndedMail);
export const DeletionMailJob = defineJob('mail-deletion', DeletionMail);
export const TextJob = defineJob('send-text', OfId);
export const CalendarFetchJob = defineJob('fetch-calendar', OfId, { group: ({ id }) => `${id}` });
export const ExpiryJob = defineJob(
  'expire',
  OfId.extend({ what: z.enum(['hold', 'request', 'waiting', 'block']) }),
);
export const OfferJob = defineJob('offer-free-times', z.object({}));
export const RatingJob = defineJob('publish-rating', OfId.extend({ sum: z.int(), count: z.int() }));

export const ReminderJob = defineJob('remind', z.object({ id: z.int() }));

export const RescheduleRemindersJob = defineJob('reschedule-reminders', z.object({ afterId: z.int() }));
