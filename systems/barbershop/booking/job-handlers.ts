import type { Implementation } from 'holdfast/api';
import type { AuthenApi } from '../contracts/authen.ts';
import type { BookingApi } from '../contracts/booking.ts';
import { ScrubJob, scrubDeletedRows } from '../deletion/scrub.ts';
import { mailJobOptions } from '../mail/send.ts';
import { type BookingContext, type BookingState, calendarTopic } from './actions/context.ts';
import { expireHold } from './actions/holds.ts';
import { expireRequest } from './actions/lifecycle.ts';
import { rescheduleReminders, sendReminder } from './actions/reminders.ts';
import type { bookingSagas } from './actions/sagas.ts';
import { offerFreeTimes, removeEntry } from './actions/waiting-list.ts';
import {
  type AppointmentMail,
  AppointmentMailJob,
  BarberMailJob,
  CalendarFetchJob,
  DayClosedMailJob,
  DeletionMailJob,
  ExpiryJob,
  OfferJob,
  RatingJob,
  ReminderJob,
  RescheduleRemindersJob,
  TextJob,
  WaitEndedMailJob,
  WaitingMailJob,
} from './jobs.ts';
import { limits } from './limits.ts';
import { outboxOf } from './mails/outbox.ts';
import { isAboutHold } from './mails/to-customers.ts';
import { expireKeptBlock } from './store/kept-blocks.ts';
import type { BookingTables } from './store/schema.ts';
import type { bookingVariables } from './variables.ts';

interface JobTypes {
  remind: typeof ReminderJob;
  rescheduleReminders: typeof RescheduleRemindersJob;
  mailAppointment: typeof AppointmentMailJob;
  mailBarber: typeof BarberMailJob;
  mailWaitingEntry: typeof WaitingMailJob;
  mailClosedDay: typeof DayClosedMailJob;
  mailEndedWait: typeof WaitEndedMailJob;
  mailDeletion: typeof DeletionMailJob;
  text: typeof TextJob;
  fetchCalendar: typeof CalendarFetchJob;
  scrub: typeof ScrubJob;
  publishRating: typeof RatingJob;
  expire: typeof ExpiryJob;
  offer: typeof OfferJob;
}

type BookingImplementation = Implementation<
  typeof BookingApi,
  { authen: typeof AuthenApi },
  BookingTables,
  typeof bookingVariables,
  unknown,
  typeof bookingSagas,
  JobTypes,
  BookingState
>;

export const jobHandlers: NonNullable<BookingImplementation['jobs']> = {
  remind: {
    on: ReminderJob,
    handle: ({ payload }, context) => sendReminder(context.tx, payload.id, context),
  },
  rescheduleReminders: {
    on: RescheduleRemindersJob,
    handle: ({ payload }, { tx, host }) => rescheduleReminders(tx, host.clock, payload.afterId),
  },
  mailAppointment: {
    on: AppointmentMailJob,
    ...mailJobOptions,
    effect: ({ id, payload }, context) =>
      outboxOf(context)
        .deliver(id, { type: 'appointment', payload })
        .finally(() => notifyOfHoldMail(payload, context)),
  },
  mailBarber: {
    on: BarberMailJob,
    ...mailJobOptions,
    effect: ({ id, payload }, context) => outboxOf(context).deliver(id, { type: 'barber', payload }),
  },
  mailWaitingEntry: {
    on: WaitingMailJob,
    ...mailJobOptions,
    effect: ({ id, payload }, context) => outboxOf(context).deliver(id, { type: 'waiting', payload }),
  },
  mailClosedDay: {
    on: DayClosedMailJob,
    ...mailJobOptions,
    effect: ({ id, payload }, context) => outboxOf(context).deliver(id, { type: 'day-closed', payload }),
  },
  mailEndedWait: {
    on: WaitEndedMailJob,
    ...mailJobOptions,
    effect: ({ id, payload }, context) => outboxOf(context).deliver(id, { type: 'wait-ended', payload }),
  },
  mailDeletion: {
    on: DeletionMailJob,
    ...mailJobOptions,
    effect: ({ id, payload }, context) => outboxOf(context).deliver(id, { type: 'deletion', payload }),
  },
  // The code of these two is loaded on first use, because it would add to an idle shop's memory.
  text: {
    on: TextJob,
    ...mailJobOptions,
    effect: async ({ payload }, context) =>
      (await import('./texts/reminder.ts')).deliverReminderText(payload.id, context),
  },
  fetchCalendar: {
    on: CalendarFetchJob,
    // Each run enqueues the next, so none may become a dead letter.
    attemptsMax: Number.POSITIVE_INFINITY,
    backoffMsMax: limits.calendarPeriodMs,
    timeoutMs: limits.calendarPeriodMs,
    groupConcurrency: 1,
    instanceConcurrency: limits.calendarsReadAtOnceMax,
    effect: async ({ payload }, context) =>
      (await import('./calendars/refresh.ts')).refreshCalendar(payload.id, context, context.signal),
  },
  scrub: { on: ScrubJob, effect: (_, { database }) => scrubDeletedRows(database) },
  publishRating: { on: RatingJob, effect: ({ payload }, { authen }) => authen.setMeanRating(payload) },
  expire: {
    on: ExpiryJob,
    async effect({ payload: { what, id } }, context) {
      const { database, notifications } = context;
      const expire = {
        waiting: removeEntry,
        request: expireRequest,
        hold: expireHold,
        block: expireKeptBlock,
      }[what];
      await database.transaction().execute((tx) => expire(tx, id, context));
      notifications.notify(calendarTopic);
    },
  },
  offer: {
    on: OfferJob,
    // A job that waits for a retry holds up all later offers, so its pauses stay short.
    attemptsMax: Number.POSITIVE_INFINITY,
    backoffMsMax: limits.offerBackoffMsMax,
    async effect(_, context) {
      await offerFreeTimes(context);
      context.notifications.notify(calendarTopic);
    },
  },
};

/** The calendar shows a hold's deadline, and whether its mail has failed. */
function notifyOfHoldMail(mail: AppointmentMail, { notifications }: BookingContext): void {
  if (isAboutHold(mail)) notifications.notify(calendarTopic);
}
