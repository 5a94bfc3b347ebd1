import type { Roster } from '../../contracts/access.ts';
import { upcomingAppointmentStates } from '../../contracts/states.ts';
import { loadMessages } from '../../languages/files.ts';
import { translatable } from '../../languages/source.ts';
import type { Composition } from '../../mail/outbox.ts';
import { pageLink } from '../../mail/settings.ts';
import { fillAccountNames } from '../actions/accounts.ts';
import { type BookingContext, nowMsOf } from '../actions/context.ts';
import { type Appointment, serviceNamesOf } from '../core/appointment.ts';
import { dateInZone } from '../dates.ts';
import type { BarberMail } from '../jobs.ts';
import { findAppointment } from '../store/appointments.ts';
import { wantsMails } from '../store/barbers.ts';
import { findCustomer } from '../store/customers.ts';
import { readLetterhead } from '../store/shop.ts';
import { clockLocaleOf, whenText } from './wordings.ts';

const subjects: Readonly<Record<BarberMail['kind'], string>> = {
  requested: translatable('New request to confirm'),
  booked: translatable('New booking'),
  changed: translatable('Booking changed'),
  cancelled: translatable('Booking cancelled'),
  reassigned: translatable('Booking moved to another barber'),
};

/** Delayed mails arrive in any order, so only those that are still true are sent. */
function isStillTrue(mail: BarberMail, { employeeId, state, startsAtMs }: Appointment): boolean {
  const isTheirs = employeeId === mail.employeeId && upcomingAppointmentStates.includes(state);
  const isLoss = mail.kind === 'cancelled' || mail.kind === 'reassigned';
  return isLoss ? !isTheirs : isTheirs && startsAtMs === mail.startsAtMs;
}

export async function composeBarberMail(
  jobId: string,
  mail: BarberMail,
  { staff }: Roster,
  context: BookingContext,
): Promise<Composition> {
  const { database, config, authen } = context;
  const worksHere = staff.some((member) => member.id === mail.employeeId && !member.has_left);
  if (!worksHere || !(await wantsMails(database, mail.employeeId))) return 'superseded';

  const [barber] = await authen.contacts({ ids: [mail.employeeId] });
  const appointment = await findAppointment(database, mail.id);
  if (!barber?.email || appointment === undefined || !isStillTrue(mail, appointment)) return 'superseded';
  if (nowMsOf(context) >= mail.endsAtMs) return 'late';

  await fillAccountNames(context);
  const customer = await findCustomer(database, appointment.customerId);
  const shop = await readLetterhead(database);
  const messages = await loadMessages(barber.language, shop.settings);
  messages.clockLocale = clockLocaleOf(null, messages, shop.settings.country);
  const { t } = messages;
  const when = whenText(mail.startsAtMs, shop.settings.time_zone, messages);
  const customerName = customer?.name ?? t('Deleted customer');
  const paragraphs = [`${customerName}: ${serviceNamesOf(appointment, t('Appointment'))}\n${when}`];
  if (appointment.note !== '') paragraphs.push(t('Note: {note}', { note: appointment.note }));

  const date = dateInZone(shop.settings.time_zone, mail.startsAtMs);
  return {
    id: jobId,
    personId: barber.id,
    shop,
    messages,
    to: barber.email,
    recipientName: barber.name,
    subject: `${t(subjects[mail.kind])}: ${when}`,
    paragraphs,
    action: { label: t('Open the calendar'), url: pageLink(config, `/calendar?date=${date}`) },
    closing: t('You can turn these mails off under Account.'),
  };
}
