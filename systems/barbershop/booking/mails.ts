import { DateTime } from 'luxon';
import { type Mail, sendMail } from '../mail/send.ts';
import { mailDeliveryOf, newLinkToken, pageLink } from '../mail/settings.ts';
import { type Appointment, findAppointment } from './appointments.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import { findCustomer } from './customers/customers.ts';
import { findEntry } from './customers/waiting-list.ts';
import { calendarFile } from './icalendar.ts';
import type { AppointmentMail, AppointmentMailKind } from './jobs.ts';
import { holdUntil } from './lifecycle.ts';
import { limits } from './limits.ts';
import { minuteMs } from './periods.ts';
import { fetchRoster, readSettings } from './shop/catalog.ts';
import { barberNameOf, serviceNamesOf } from './views.ts';

interface Wording {
  readonly subject: string;
  readonly opening: string;
  /** Introduces the link. */
  readonly action: string;
  readonly method?: 'REQUEST' | 'CANCEL';
}

const manage = 'Reschedule or cancel:';
const rebook = 'Book another time, or delete your details:';
const held = `We hold it for up to ${limits.holdMs / minuteMs} minutes.`;

// No mail repeats what a guest has typed, so nobody can use the shop to send their own words to a stranger.
const wordings: Readonly<Record<AppointmentMailKind, Wording>> = {
  hold: {
    subject: 'Please confirm your booking',
    opening: `This time is not booked until you confirm it. ${held}`,
    action: 'Confirm it here, or ignore this mail if you did not ask for it:',
  },
  offer: {
    subject: 'A time has become free',
    opening: `It is your turn on the waiting list. This time is free. ${held}`,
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
const isAboutHold = ({ kind }: AppointmentMail): boolean => kind === 'hold' || kind === 'offer';

/** After an outage of the mail server, a customer gets the latest news only. */
function isCurrent(mail: AppointmentMail, appointment: Appointment | undefined, nowMs: number): boolean {
  const usefulUntilMs = mail.endsAtMs + (mail.kind === 'completed' ? limits.linkKeptMs : 0);
  if (nowMs >= usefulUntilMs) return false;
  if (appointment === undefined) return mail.kind === 'cancelled';
  return appointment.revision === mail.revision && isAboutHold(mail) === (appointment.heldUntilMs !== null);
}

export async function mailAppointment(
  jobId: string,
  mail: AppointmentMail,
  context: BookingContext,
): Promise<void> {
  const { database, config } = context;
  const roster = await fetchRoster(context);
  if (mailDeliveryOf(config, roster.is_demo) === 'off') return;

  // The token and the address are read together, because a corrected address gets a new token.
  const { appointment, to } = await database.transaction().execute(async (tx) => {
    await tx
      .updateTable('appointments')
      .set({ token: newLinkToken() })
      .where('id', '=', mail.id)
      .where('token', 'is', null)
      .execute();
    const found = await findAppointment(tx, mail.id);
    return {
      appointment: found,
      to: (await findCustomer(tx, found?.customerId ?? mail.customerId))?.email,
    };
  });
  if (!to || !isCurrent(mail, appointment, nowMsOf(context))) return;

  const settings = await readSettings(database);
  const { subject, opening, action, method } = wordings[mail.kind];
  const when = DateTime.fromMillis(mail.startsAtMs, { zone: settings.time_zone, locale: 'en' }).toFormat(
    `${dateFormat}, HH:mm`,
  );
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
  await deliver(
    {
      id: jobId,
      shop: settings,
      to,
      subject: `${subject}: ${when}`,
      paragraphs: [opening, facts.join('\n'), link],
      calendar,
    },
    context,
  );

  if (isAboutHold(mail)) await startHoldDeadline(mail.id, context);
}

function startHoldDeadline(id: number, context: BookingContext): Promise<void> {
  return context.database.transaction().execute(async (tx) => {
    const hold = await findAppointment(tx, id);
    if (hold?.heldUntilMs != null)
      await holdUntil(tx, hold, Math.min(hold.heldUntilMs, nowMsOf(context) + limits.holdMs));
  });
}

export async function mailWaitingEntry(id: number, context: BookingContext): Promise<void> {
  const { database, config } = context;
  const entry = await findEntry(database, id);
  const to = entry && (await findCustomer(database, entry.customer_id))?.email;
  if (!entry || !to || mailDeliveryOf(config, (await fetchRoster(context)).is_demo) === 'off') return;

  const day = DateTime.fromISO(entry.date, { locale: 'en' }).toFormat(dateFormat);
  const paragraphs = [
    `Confirm that you want to hear from us if a time becomes free on ${day}:`,
    pageLink(config, `/waiting/${id}`, entry.token),
    'The same link takes you off the list. If you did not ask for this, ignore this mail.',
  ];
  await deliver(
    {
      id: entry.token,
      shop: await readSettings(database),
      to,
      subject: `Waiting list: ${day}`,
      paragraphs,
    },
    context,
  );
}

async function deliver(mail: Mail, { config, log }: BookingContext): Promise<void> {
  if (!(await sendMail(config, mail))) log.warn({ error: 'The mail server refused the recipient.' });
}
