import { chatMemberLockKeys } from '../../deletion/wire.ts';
import {
  type Appointment,
  appointmentsDuring,
  type BookingDatabaseReader,
  upcomingAppointments,
} from '../appointments.ts';
import { openPeriodsDuring } from '../availability.ts';
import { type BookingHandlers, calendarTopic, nowMsOf } from '../context.ts';
import { limits } from '../limits.ts';
import { undeliveredMails } from '../mails/reach.ts';
import { addDays, periodOfDates, timestampsOf } from '../periods.ts';
import { blocksAfter, blocksDuring, shownBlock } from '../shop/blocks.ts';
import { type Catalog, readCatalog } from '../shop/catalog.ts';
import { barberIdsOf, barberNameOf, shownVisits } from '../views.ts';
import { DeskAccess } from './access.ts';

/** The staff's calendar. */
export const calendarHandlers = {
  async calendar({ from, days }, context) {
    const { database, guard } = context;
    const access = await DeskAccess.of(context);
    const { roster } = access;
    const catalog = await readCatalog(database, roster);
    const to = addDays(from, days - 1);
    const period = periodOfDates(catalog.settings.time_zone, from, to);

    const visitsOf = async (query: { execute(): Promise<Appointment[]> }) => {
      const rows = await guard.read(
        () => query.execute(),
        (all) => all.flatMap(chatMemberLockKeys),
      );
      return shownVisits(
        database,
        rows.filter(({ employeeId }) => access.covers(employeeId)),
        roster,
      );
    };
    const visits = await visitsOf(appointmentsDuring(database, period));
    const pending = needingAttention(database, catalog, nowMsOf(context));

    // A barber who has left keeps a column on the days of their appointments.
    const bookedIds = visits.map((visit) => visit.employee_id);
    const barbers = barberIdsOf(roster, bookedIds).flatMap((id) => {
      const hours = catalog.barbers.find((each) => each.id === id)?.hours;
      const hasColumn = hours !== undefined || bookedIds.includes(id);
      if (!hasColumn || !access.covers(id)) return [];
      const open = hours === undefined ? [] : openPeriodsDuring(hours, period).map(timestampsOf);
      return [{ id, name: barberNameOf(roster, id), open }];
    });

    const blocks = (await blocksDuring(database, period)).filter(
      ({ employeeId }) => employeeId === null || access.covers(employeeId),
    );
    const waiting = database
      .selectFrom('waiting')
      .innerJoin('customers', 'customers.id', 'customer_id')
      .select(['waiting.id', 'date', 'customer_id', 'name as customer'])
      .where('date', '>=', from)
      .where('date', '<=', to)
      .where('is_confirmed', '=', 1)
      .where('offer_id', 'is', null)
      .orderBy('waiting.id');
    return {
      barbers,
      visits,
      requests: await visitsOf(pending.requests),
      unmailed_holds: await visitsOf(pending.unmailedHolds),
      without_barber: await visitsOf(pending.withoutBarber),
      blocks: blocks.map(shownBlock),
      waiting: access.isTrusted ? await waiting.execute() : [],
    };
  },

  async *changes(_, { notifications, signal }) {
    for await (const _ of notifications.watch(calendarTopic, signal)) yield 'changed' as const;
  },

  async blocks(_, context) {
    const access = await DeskAccess.of(context);
    const blocks = await blocksAfter(context.database, nowMsOf(context));
    return blocks
      .filter(({ employeeId }) => employeeId === null || access.covers(employeeId))
      .map(shownBlock);
  },
} satisfies Partial<BookingHandlers>;

/** The queries for the appointments of any day about which staff have to decide. */
function needingAttention(from: BookingDatabaseReader, { barbers }: Catalog, nowMs: number) {
  const upcoming = upcomingAppointments(from, nowMs).limit(limits.appointmentsListedMax);
  const bookings = upcoming.where('held_until_ms', 'is', null);
  const barberIds = barbers.map(({ id }) => id);
  return {
    requests: bookings.where('state', '=', 'requested'),
    unmailedHolds: upcoming
      .where('held_until_ms', 'is not', null)
      .where('customer_id', 'in', undeliveredMails(from).select('person_id')),
    withoutBarber: barberIds.length === 0 ? bookings : bookings.where('employee_id', 'not in', barberIds),
  };
}
