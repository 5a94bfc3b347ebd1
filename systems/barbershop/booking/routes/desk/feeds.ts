import { type MailSettings, newLinkToken, publicOriginOf } from '../../../mail/settings.ts';
import { notFoundError, refusalError } from '../../../responses.ts';
import { type AuthenticatedCaller, mayGrantAccess } from '../../../tokens.ts';
import { fillAccountNames } from '../../actions/accounts.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { fetchMode, fetchRoster } from '../../actions/roster.ts';
import { calendarSequenceOf, serviceNamesOf } from '../../core/appointment.ts';
import { calendarFile } from '../../mails/icalendar.ts';
import { appointmentsInFeed } from '../../store/appointments.ts';
import { deleteFeed, findFeedByToken, findFeedOf, storeFeed } from '../../store/barbers.ts';
import { readSettings } from '../../store/catalog.ts';
import { customersOf } from '../../store/customers.ts';

const feedUrlOf = (settings: MailSettings, token: string): string =>
  `${publicOriginOf(settings)}/booking/calendar.ics?token=${token}`;

/** A barber's appointments, for a calendar app that subscribes to a secret address. */
export const feedHandlers = {
  async feedAddress({ id }, context) {
    const feed = await findFeedOf(context.database, id);
    if (feed === undefined) return { url: null };

    await requireFreshSession(context);
    return { url: feedUrlOf(context.config, feed.token) };
  },

  async renewFeed({ id }, context) {
    const { database, config } = context;
    await requireFreshSession(context);
    const token = newLinkToken();
    await storeFeed(database, id, token);
    return { url: feedUrlOf(config, token) };
  },

  revokeFeed: ({ id }, { tx }) => deleteFeed(tx, id),

  async feed({ token }, context) {
    const { database, response } = context;
    const feed = await findFeedByToken(database, token);
    const barber = feed && (await fetchRoster(context)).staff.find(({ id }) => id === feed.employee_id);
    if (barber === undefined || barber.has_left) throw notFoundError('Calendar');

    await fillAccountNames(context);
    const settings = await readSettings(database);
    const appointments = await appointmentsInFeed(database, barber.id, nowMsOf(context));
    const customers = await customersOf(database, appointments);

    const entries = appointments.map((each) => ({
      ...each,
      sequence: calendarSequenceOf(each),
      summary: `${customers.get(each.customerId)?.name ?? 'A customer'}: ${serviceNamesOf(each)}`,
      description: each.note,
      status: each.state === 'requested' ? ('TENTATIVE' as const) : ('CONFIRMED' as const),
    }));
    response.header('cache-control', 'no-store');
    return {
      type: 'text/calendar; charset=utf-8',
      body: await calendarFile(entries, { settings, name: `${settings.name}: ${barber.name}` }, context),
    };
  },
} satisfies Partial<BookingHandlers>;

/** A feed's address outlasts a sign-out on all devices. */
async function requireFreshSession(
  context: BookingContext & { readonly user: AuthenticatedCaller },
): Promise<void> {
  if (!mayGrantAccess(context.user, await fetchMode(context), nowMsOf(context)))
    throw refusalError('fresh_session_required');
}
