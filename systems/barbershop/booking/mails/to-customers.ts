import type { Roster } from '../../contracts/access.ts';
import { loadMessages } from '../../languages/files.ts';
import type { MessageCatalog } from '../../languages/messages.ts';
import type { Composition } from '../../mail/outbox.ts';
import { type BookingContext, nowMsOf } from '../actions/context.ts';
import { holdUntil } from '../actions/holds.ts';
import { wantsRatingMails } from '../actions/opt-outs.ts';
import { type Appointment, isHold, serviceNamesOf } from '../core/appointment.ts';
import { accountIdOf } from '../core/people.ts';
import { offerDeadlineMs } from '../dates.ts';
import type { AppointmentMail } from '../jobs.ts';
import { limits } from '../limits.ts';
import { ensureLinkToken } from '../store/appointment-writes.ts';
import { findAppointment } from '../store/appointments.ts';
import { readSettings } from '../store/catalog.ts';
import { type CustomerRow, findCustomer } from '../store/customers.ts';
import { isUserPendingDeletion } from '../store/deletions.ts';
import { readLetterhead } from '../store/shop.ts';
import { invitationFile } from './icalendar.ts';
import { cutoffParagraphsOf, nextStepsOf } from './next-steps.ts';
import { clockLocaleOf, whenText, wordings } from './wordings.ts';

export const isAboutHold = ({ kind }: AppointmentMail): boolean => kind === 'hold' || kind === 'offer';

/** After an outage of the mail server, a customer gets the latest news only. */
function isCurrent(mail: AppointmentMail, appointment: Appointment | undefined): boolean {
  if (appointment === undefined) return mail.kind === 'cancelled';
  return appointment.revision === mail.revision && isAboutHold(mail) === isHold(appointment);
}

/** The token and the address are read together, because a corrected address gets a new token. */
function readWithToken(mail: AppointmentMail, { database }: BookingContext) {
  return database.transaction().execute(async (tx) => {
    const customerId = (await findAppointment(tx, mail.id))?.customerId ?? mail.customerId;
    const customer = await findCustomer(tx, customerId);
    if (customer !== undefined) await ensureLinkToken(tx, mail.id);
    return { appointment: await findAppointment(tx, mail.id), customer };
  });
}

export async function composeAppointmentMail(
  jobId: string,
  mail: AppointmentMail,
  roster: Roster,
  context: BookingContext,
): Promise<Composition> {
  const { database } = context;
  const { appointment, customer } = await readWithToken(mail, context);
  if (appointment === undefined && isAboutHold(mail)) return 'late';
  if (!customer?.email || !isCurrent(mail, appointment)) return 'superseded';
  if (mail.kind === 'completed' && !(await mayAskForRating(customer, context))) return 'superseded';
  const usefulUntilMs = mail.endsAtMs + (mail.kind === 'completed' ? limits.linkKeptMs : 0);
  if (nowMsOf(context) >= usefulUntilMs) return 'late';

  const to = customer.email;
  const shop = await readLetterhead(database);
  const { settings } = shop;
  const reader = await readerOf(customer, context);
  const messages = await loadMessages(reader.language, settings);
  messages.clockLocale = clockLocaleOf(customer.locale, messages, settings.country);
  const { t } = messages;

  const { opening, method } = wordings[mail.kind];
  const subject = mail.keepsStart ? t('Changed') : t(wordings[mail.kind].subject);
  const isTrusted = isBarberTrusted(appointment, roster);
  const isNamed = customer.is_provisional === 0 && (isTrusted || accountIdOf(customer) !== undefined);
  const when = whenText(mail.startsAtMs, settings.time_zone, messages);
  const facts = [`${when} (${settings.time_zone})`];
  if (isNamed && reader.name !== customer.name) facts.push(t('For {name}', { name: customer.name }));
  if (appointment !== undefined) facts.push(...termsOf(appointment, roster, settings.currency, messages));

  const entry = {
    ...mail,
    summary: t('Appointment at {shop}', { shop: settings.name }),
    description: facts.join('\n'),
  };
  const calendar = method && (await invitationFile(entry, settings, { method, to }, context));

  const deadlineMs = deadlineMsOf(mail, settings.time_zone, nowMsOf(context));
  const paragraphs = [t(opening), facts.join('\n')];
  if (isAboutHold(mail))
    paragraphs.push(
      t('We hold it until {when}.', { when: whenText(deadlineMs, settings.time_zone, messages) }),
    );
  paragraphs.push(...cutoffParagraphsOf(appointment, { shop, messages }, nowMsOf(context)));
  // The mail about the deletion has listed the visits by their former times.
  if (mail.kind === 'moved' && (await isUserPendingDeletion(database, customer.id)))
    paragraphs.push(
      t(
        'Your account will be deleted. If that happens first, this appointment is cancelled without a mail.',
      ),
    );
  if (isTrusted && appointment?.cancelReason)
    paragraphs.push(t('Reason: {reason}', { reason: appointment.cancelReason }));

  return {
    id: jobId,
    personId: customer.id,
    shop,
    messages,
    to,
    recipientName: isNamed ? reader.name : undefined,
    subject: `${subject}: ${when}`,
    paragraphs,
    ...nextStepsOf(mail.kind, appointment, { shop, messages }, context),
    calendar,
    ...(isAboutHold(mail) && { afterwards: () => startHoldDeadline(mail.id, deadlineMs, context) }),
  };
}

const mayAskForRating = async ({ id }: CustomerRow, { database }: BookingContext): Promise<boolean> =>
  (await readSettings(database)).rating_mails !== false && wantsRatingMails(database, id);

/** A child's mails are read by the holder of the account that books for them. */
export async function readerOf(
  customer: CustomerRow,
  { authen }: BookingContext,
): Promise<Pick<CustomerRow, 'name' | 'language'>> {
  const accountId = accountIdOf(customer);
  const [account] = accountId === undefined ? [] : await authen.contacts({ ids: [accountId] });
  return { name: account?.name ?? customer.name, language: account?.language ?? customer.language };
}

function termsOf(
  appointment: Appointment,
  roster: Roster,
  shopCurrency: string,
  { t, locale }: MessageCatalog,
): string[] {
  const services = serviceNamesOf(appointment, t('Appointment'));
  const barber = roster.staff.find(({ id }) => id === appointment.employeeId)?.name;
  return [
    barber === undefined ? services : t('{services} with {barber}', { services, barber }),
    appointment.price.toLocaleString(locale, {
      style: 'currency',
      currency: appointment.currency ?? shopCurrency,
    }),
  ];
}

/** In an open shop any user can be a barber, so what an uninvited one has typed is not mailed. */
const isBarberTrusted = (appointment: Appointment | undefined, { mode, staff }: Roster): boolean =>
  mode === 'managed' || staff.some((each) => each.id === appointment?.employeeId && each.is_trusted);

const deadlineMsOf = ({ kind, startsAtMs }: AppointmentMail, zone: string, nowMs: number): number =>
  Math.min(startsAtMs, kind === 'offer' ? offerDeadlineMs(zone, nowMs) : nowMs + limits.holdMs);

function startHoldDeadline(id: number, deadlineMs: number, { database }: BookingContext): Promise<void> {
  return database.transaction().execute(async (tx) => {
    const hold = await findAppointment(tx, id);
    if (isHold(hold)) await holdUntil(tx, hold, deadlineMs);
  });
}
