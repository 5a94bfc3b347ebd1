import { loadMessages } from '../../languages/files.ts';
import type { Composition } from '../../mail/outbox.ts';
import { pageLink } from '../../mail/settings.ts';
import type { BookingContext } from '../actions/context.ts';
import { isHold, serviceNamesOf } from '../core/appointment.ts';
import type { DeletionMail } from '../jobs.ts';
import { upcomingOfCustomers } from '../store/appointments.ts';
import { findCustomer } from '../store/customers.ts';
import { isUserPendingDeletion } from '../store/deletions.ts';
import { readLetterhead } from '../store/shop.ts';
import { readerOf } from './to-customers.ts';
import { clockLocaleOf, whenText } from './wordings.ts';

/** Lists the visits that a requested deletion will cancel. The erasure leaves no address to write to. */
export async function composeDeletionMail(
  jobId: string,
  { userId, erasesAtMs }: DeletionMail,
  context: BookingContext,
): Promise<Composition> {
  const { database, config } = context;
  const customer = await findCustomer(database, userId);
  if (!customer?.email || !(await isUserPendingDeletion(database, userId))) return 'superseded';

  const visits = (await upcomingOfCustomers(database, [userId], erasesAtMs)).filter(
    (each) => !isHold(each),
  );
  if (visits.length === 0) return 'superseded';

  const shop = await readLetterhead(database);
  const { time_zone: zone, country } = shop.settings;
  const reader = await readerOf(customer, context);
  const messages = await loadMessages(reader.language, shop.settings);
  messages.clockLocale = clockLocaleOf(customer.locale, messages, country);
  const { t } = messages;

  const lines = visits.map(
    (visit) => `${whenText(visit.startsAtMs, zone, messages)}: ${serviceNamesOf(visit, t('Appointment'))}`,
  );
  return {
    id: jobId,
    personId: userId,
    shop,
    messages,
    to: customer.email,
    recipientName: reader.name,
    subject: t('Deleting your account cancels appointments'),
    paragraphs: [
      t('Your account will be deleted on {when}.', { when: whenText(erasesAtMs, zone, messages) }),
      t('These appointments are cancelled when your account is deleted:'),
      lines.join('\n'),
      t('You get no further mail about that. To keep them, keep your account.'),
    ],
    action: { label: t('Keep my account'), url: pageLink(config, '/account') },
  };
}
