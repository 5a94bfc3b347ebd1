import { DateTime } from 'luxon';
import type { Roster } from '../../contracts/access.ts';
import { loadMessages } from '../../languages/files.ts';
import type { Composition } from '../../mail/outbox.ts';
import { pageLink } from '../../mail/settings.ts';
import { idsOnClosedDays } from '../actions/closed-days.ts';
import type { BookingContext } from '../actions/context.ts';
import type { WaitEndedMail } from '../jobs.ts';
import { findAppointment } from '../store/appointments.ts';
import { findCustomer } from '../store/customers.ts';
import { readLetterhead } from '../store/shop.ts';
import { findEntry } from '../store/waiting.ts';
import { readerOf } from './to-customers.ts';
import { dateText } from './wordings.ts';

export async function composeWaitingMail(id: number, context: BookingContext): Promise<Composition> {
  const { database, config } = context;
  const entry = await findEntry(database, id);
  if (entry === undefined) return 'late';
  const customer = await findCustomer(database, entry.customer_id);
  if (!customer?.email) return 'superseded';

  const shop = await readLetterhead(database);
  const messages = await loadMessages((await readerOf(customer, context)).language, shop.settings);
  const { t } = messages;
  const day = dateText(DateTime.fromISO(entry.date), messages);

  const paragraphs = [t('Confirm that you want to hear from us if a time becomes free on {day}.', { day })];
  if (customer.is_provisional === 0) paragraphs.push(t('For {name}', { name: customer.name }));
  return {
    id: entry.token,
    personId: entry.customer_id,
    shop,
    messages,
    to: customer.email,
    subject: `${t('Waiting list')}: ${day}`,
    paragraphs,
    action: { label: t('Join the waiting list'), url: pageLink(config, `/waiting/${id}`, entry.token) },
    closing: t('The same link takes you off the list. If you did not ask for this, ignore this mail.'),
  };
}

export async function composeDayClosedMail(
  jobId: string,
  id: number,
  roster: Roster,
  context: BookingContext,
): Promise<Composition> {
  const { database, config } = context;
  const entry = await findEntry(database, id);
  if (entry === undefined || !(await idsOnClosedDays(database, [entry], roster)).has(id))
    return 'superseded';
  const customer = await findCustomer(database, entry.customer_id);
  if (!customer?.email) return 'superseded';

  const shop = await readLetterhead(database);
  const messages = await loadMessages((await readerOf(customer, context)).language, shop.settings);
  const { t } = messages;
  const day = dateText(DateTime.fromISO(entry.date), messages);

  return {
    id: jobId,
    personId: customer.id,
    shop,
    messages,
    to: customer.email,
    subject: `${t('Closed')}: ${day}`,
    paragraphs: [
      t('No times are offered on {day} now. You keep your place, in case that changes.', {
        day,
      }),
      t('For {name}', { name: customer.name }),
    ],
    action: { label: t('Book another time'), url: pageLink(config, '/book') },
  };
}

export async function composeWaitEndedMail(
  jobId: string,
  { id, date, hadOffer }: WaitEndedMail,
  context: BookingContext,
): Promise<Composition> {
  const { database, config } = context;
  const visit = await findAppointment(database, id);
  const customer = visit && (await findCustomer(database, visit.customerId));
  if (!customer?.email) return 'superseded';

  const shop = await readLetterhead(database);
  const messages = await loadMessages((await readerOf(customer, context)).language, shop.settings);
  const { t } = messages;
  const day = dateText(DateTime.fromISO(date), messages);

  const paragraphs = [t('You got an appointment on {day}, so your wait for that day has ended.', { day })];
  if (customer.is_provisional === 0) paragraphs.push(t('For {name}', { name: customer.name }));
  if (hadOffer) paragraphs.push(t('The other time that we offered you is no longer held.'));
  return {
    id: jobId,
    personId: customer.id,
    shop,
    messages,
    to: customer.email,
    subject: `${t('You are off the waiting list')}: ${day}`,
    paragraphs,
    action: { label: t('Go to the shop'), url: pageLink(config, '/book') },
  };
}
