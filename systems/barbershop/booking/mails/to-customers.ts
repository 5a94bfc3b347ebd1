import { DateTime } from 'luxon';
import type { Roster } from '../../contracts/access.ts';
import type { Composition } from '../../mail/outbox.ts';
import { newLinkToken, pageLink } from '../../mail/settings.ts';
import { type Appointment, findAppointment } from '../appointments.ts';
import { type BookingContext, nowMsOf } from '../context.ts';
import { findCustomer } from '../customers/customers.ts';
import { findEntry } from '../customers/waiting-list.ts';
import { holdUntil, offerDeadlineMs } from '../holds.ts';
import { calendarFile } from '../icalendar.ts';
import type { AppointmentMail, AppointmentMailKind } from '../jobs.ts';
import { limits } from '../limits.ts';
import { readSettings } from '../shop/catalog.ts';
import { barberNameOf, serviceNamesOf } from '../views.ts';

interface Wording {
  readonly subject: string;
  readonly opening: string;
  /** Introduces the link. */
  readonly action: string;
  readonly method?: 'REQUEST' | 'CANCEL';
}

const manage = 'Reschedule or cancel:';
const rebook = 'Book another time, or delete your details:';

// No mail repeats what a guest has typed, so nobody can use the shop to send their own words to a stranger.
const wordings: Readonly<Record<AppointmentMailKind, Wording>> = {
  hold: {
    subject: 'Please confirm your booking',
    opening: 'This time is not booked until you confirm it.',
    action: 'Confirm it here, or ignore this mail if you did not ask for it:',
  },
  offer: {
    subject: 'A time has become free',
    opening: 'It is your turn on the waiting list. This time is free.',
    action: 'Take it, or pass it on:',
  },
  requested: {
    subject: 'Request received',
    opening: 'We will write again when your barber has answered.',
    action: manage,
  },
  confirmed: {
    subject: 'Booked',
    opening: 'Your appointment is confirmed.',
    action: manage,
    method: 'REQUEST',
  },
  moved: {
    subject: 'Moved',
    opening: 'Your appointment has changed. It is now:',
    action: manage,
    method: 'REQUEST',
  },
  reminder: { subject: 'Reminder', opening: 'We look forward to seeing you.', action: manage },
  cancelled: {
    subject: 'Cancelled',
    opening: 'This appointment is cancelled.',
    action: rebook,
    method: 'CANCEL',
  },
  declined: {
    subject: 'Not available',
    opening: 'We are sorry that we cannot take this booking.',
    action: rebook,
  },
  expired: {
    subject: 'Not confirmed',
    opening: 'We are sorry that we did not confirm this booking in time.',
    action: rebook,
  },
  completed: { subject: 'Thank you for your visit', opening: 'How was it?', action: 'Rate your visit:' },
};

const dateFormat = 'cccc d LLLL yyyy';
export const whenText = (atMs: number, zone: string): string =>
  DateTime.fromMillis(atMs, { zone, locale: 'en' }).toFormat(`${dateFormat}, HH:mm`);

export const isAboutHold = ({ kind }: AppointmentMail): boolean => kind === 'hold' || kind === 'offer';

/** After an outage of the mail server, a customer gets the latest news only. */
function isCurrent(mail: AppointmentMail, appointment: Appointment | undefined): boolean {
  if (appointment === undefined) return mail.kind === 'cancelled';
  return appointment.revision === mail.revision && isAboutHold(mail) === (appointment.heldUntilMs !== null);
}

/** The token and the address are read together, because a corrected address gets a new token. */
function readWithToken(mail: AppointmentMail, { database }: BookingContext) {
  return database.transaction().execute(async (tx) => {
    const customerId = (await findAppointment(tx, mail.id))?.customerId ?? mail.customerId;
    const customer = await findCustomer(tx, customerId);
    if (customer !== undefined)
      await tx
        .updateTable('appointments')
        .set({ token: newLinkToken() })
        .where('id', '=', mail.id)
        .where('token', 'is', null)
        .execute();
    return { appointment: await findAppointment(tx, mail.id), customer };
  });
}

export async function composeAppointmentMail(
  jobId: string,
  mail: AppointmentMail,
  roster: Roster,
  context: BookingContext,
): Promise<Composition> {
  const { database, config } = context;
  const { appointment, customer } = await readWithToken(mail, context);
  if (appointment === undefined && isAboutHold(mail)) return 'late';
  if (!customer?.email || !isCurrent(mail, appointment)) return 'superseded';
  const usefulUntilMs = mail.endsAtMs + (mail.kind === 'completed' ? limits.linkKeptMs : 0);
  if (nowMsOf(context) >= usefulUntilMs) return 'late';

  const to = customer.email;
  const settings = await readSettings(database);
  const { subject, opening, action, method } = wordings[mail.kind];
  const when = whenText(mail.startsAtMs, settings.time_zone);
  const facts = [`${when} (${settings.time_zone})`];
  let link = `Book another time:\n${pageLink(config, '/book')}`;
  if (appointment?.token) {
    const price = appointment.price.toLocaleString('en', {
      style: 'currency',
      currency: appointment.currency ?? settings.currency,
    });
    facts.push(
      `${serviceNamesOf(appointment)} with ${barberNameOf(roster, appointment.employeeId)}`,
      price,
    );
    link = `${action}\n${pageLink(config, `/visit/${mail.id}`, appointment.token)}`;
  }

  // Calendars are often shared, so the entry has no link.
  const entry = {
    ...mail,
    summary: `Appointment at ${settings.name}`,
    description: facts.join('\n'),
    status: method === 'CANCEL' ? 'CANCELLED' : 'CONFIRMED',
  } as const;
  const calendar = method && {
    method,
    content: await calendarFile([entry], { settings, invitation: { method, to } }, context),
  };

  const deadlineMs = deadlineMsOf(mail, settings.time_zone, nowMsOf(context));
  const remark = isAboutHold(mail)
    ? `We hold it until ${whenText(deadlineMs, settings.time_zone)}.`
    : reasonOf(appointment, roster);
  return {
    id: jobId,
    personId: customer.id,
    shop: settings,
    to,
    subject: `${subject}: ${when}`,
    paragraphs: [opening, facts.join('\n'), remark, link].filter(Boolean),
    calendar,
    ...(isAboutHold(mail) && { afterwards: () => startHoldDeadline(mail.id, deadlineMs, context) }),
  };
}

/** In an open shop anybody can be a barber, so the words of an uninvited one are not mailed. */
function reasonOf(appointment: Appointment | undefined, { mode, staff }: Roster): string {
  if (!appointment?.cancelReason) return '';
  const isTrusted =
    mode === 'managed' || staff.some((each) => each.id === appointment.employeeId && each.is_trusted);
  return isTrusted ? `Reason: ${appointment.cancelReason}` : '';
}

const deadlineMsOf = ({ kind, startsAtMs }: AppointmentMail, zone: string, nowMs: number): number =>
  Math.min(startsAtMs, kind === 'offer' ? offerDeadlineMs(zone, nowMs) : nowMs + limits.holdMs);

function startHoldDeadline(id: number, deadlineMs: number, { database }: BookingContext): Promise<void> {
  return database.transaction().execute(async (tx) => {
    const hold = await findAppointment(tx, id);
    if (hold?.heldUntilMs != null) await holdUntil(tx, hold, deadlineMs);
  });
}

export async function composeWaitingMail(
  id: number,
  { database, config }: BookingContext,
): Promise<Composition> {
  const entry = await findEntry(database, id);
  if (entry === undefined) return 'late';
  const to = (await findCustomer(database, entry.customer_id))?.email;
  if (!to) return 'superseded';

  const day = DateTime.fromISO(entry.date, { locale: 'en' }).toFormat(dateFormat);
  return {
    id: entry.token,
    personId: entry.customer_id,
    shop: await readSettings(database),
    to,
    subject: `Waiting list: ${day}`,
    paragraphs: [
      `Confirm that you want to hear from us if a time becomes free on ${day}:`,
      pageLink(config, `/waiting/${id}`, entry.token),
      'The same link takes you off the list. If you did not ask for this, ignore this mail.',
    ],
  };
}
