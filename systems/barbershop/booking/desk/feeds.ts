import { slotOccupyingStates } from '../../contracts/states.ts';
import { type MailSettings, newLinkToken, publicOriginOf } from '../../mail/settings.ts';
import { notFoundError } from '../../responses.ts';
import { allAppointments } from '../appointments.ts';
import { type BookingHandlers, nowMsOf } from '../context.ts';
import { customersOf, fillAccountNames } from '../customers/customers.ts';
import { calendarFile } from '../icalendar.ts';
import { limits } from '../limits.ts';
import { fetchRoster, readSettings } from '../shop/catalog.ts';
import { serviceNamesOf } from '../views.ts';

const feedUrlOf = (settings: MailSettings, token: string): string =>
  `${publicOriginOf(settings)}/booking/calendar.ics?token=${token}`;

/** A barber's appointments, for a calendar app that subscribes to a secret address. */
export const feedHandlers = {
  async feedAddress({ id }, { database, config }) {
    const feed = await database
      .selectFrom('feeds')
      .select('token')
      .where('employee_id', '=', id)
      .executeTakeFirst();
    return { url: feed === undefined ? null : feedUrlOf(config, feed.token) };
  },

  async renewFeed({ id }, { database, config }) {
    const token = newLinkToken();
    await database
      .insertInto('feeds')
      .values({ employee_id: id, token })
      .onConflict((conflict) => conflict.column('employee_id').doUpdateSet({ token }))
      .execute();
    return { url: feedUrlOf(config, token) };
  },

  revokeFeed: ({ id }, { database }) =>
    database.deleteFrom('feeds').where('employee_id', '=', id).execute(),

  async feed({ token }, context) {
    const { database, response } = context;
    const feed = await database
      .selectFrom('feeds')
      .select('employee_id')
      .where('token', '=', token)
      .executeTakeFirst();
    const barber = feed && (await fetchRoster(context)).staff.find(({ id }) => id === feed.employee_id);
    if (barber === undefined || barber.has_left) throw notFoundError('Calendar');

    await fillAccountNames(context);
    const settings = await readSettings(database);
    const appointments = await allAppointments(database)
      .where('employee_id', '=', barber.id)
      .where('ends_at_ms', '>', nowMsOf(context) - limits.feedPastMs)
      .where('state', 'in', slotOccupyingStates)
      .where('held_until_ms', 'is', null)
      .orderBy('ends_at_ms')
      .limit(limits.feedEntriesMax)
      .execute();
    const customers = await customersOf(database, appointments);

    const entries = appointments.map((each) => ({
      ...each,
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
