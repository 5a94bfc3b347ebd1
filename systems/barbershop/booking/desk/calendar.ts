import { chatMemberLockKeys, userLockKey } from '../../deletion/wire.ts';
import { mailboxOf, spendDailyQuota } from '../../quotas.ts';
import { permissionDeniedError } from '../../responses.ts';
import {
  type Appointment,
  addAppointment,
  appointmentsDuring,
  type BookingTransaction,
  findAppointment,
  findByRequestKey,
  requestKeyOf,
  upcomingAppointments,
} from '../appointments.ts';
import { openPeriodsDuring, type Placement, placeOrder } from '../availability.ts';
import { type BookingContext, type BookingHandlers, calendarTopic, nowMsOf } from '../context.ts';
import { addGuest, findNamesake, updateCustomer } from '../customers/customers.ts';
import { isUserPendingDeletion } from '../deletion.ts';
import { closedError, invalidError, notFoundError, wrongStateError } from '../errors.ts';
import { applyTransition, moveAppointment, requireBegun, requireMovable } from '../lifecycle.ts';
import { limits } from '../limits.ts';
import { newOrder, type Order, orderToMove } from '../orders.ts';
import { addDays, dayMs, periodOfDates, timestampsOf } from '../periods.ts';
import { blocksAfter, blocksDuring, shownBlock } from '../shop/blocks.ts';
import { readCatalog } from '../shop/catalog.ts';
import { appointmentTransitions } from '../states.ts';
import { shownVisit, shownVisits } from '../views.ts';
import { DeskAccess } from './access.ts';

/** The staff's calendar, and the bookings that they enter and change. */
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
    const requests = await visitsOf(
      upcomingAppointments(database, nowMsOf(context))
        .where('state', '=', 'requested')
        .where('held_until_ms', 'is', null)
        .limit(limits.appointmentsListedMax),
    );

    // A barber who has left keeps a column on the days of their appointments.
    const barbers = roster.staff.flatMap(({ id, name }) => {
      const hours = catalog.barbers.find((each) => each.id === id)?.hours;
      const hasColumn = hours !== undefined || visits.some((visit) => visit.employee_id === id);
      if (!hasColumn || !access.covers(id)) return [];
      return [
        { id, name, open: hours === undefined ? [] : openPeriodsDuring(hours, period).map(timestampsOf) },
      ];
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
      .orderBy('waiting.id');
    return {
      barbers,
      visits,
      requests,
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

  async enter(input, context) {
    const { customer, note } = input;
    const access = await DeskAccess.of(context);
    const requestKey = requestKeyOf(input, context.user.id);

    async function customerIdIn(tx: BookingTransaction): Promise<number> {
      const namesake = customer && access.isTrusted ? await findNamesake(tx, customer) : undefined;
      const knownId = input.customer_id ?? namesake?.id;
      if (knownId === undefined) {
        if (customer === undefined) throw invalidError('Choose a customer, or give the name of a new one.');
        if (customer.email !== null && !access.isTrusted)
          await spendDailyQuota(
            tx,
            'booking_quotas',
            mailboxOf(customer.email),
            limits.requestsPerMailboxMax,
            nowMsOf(context),
          );
        return addGuest(tx, customer);
      }
      await context.guard.check(tx, [userLockKey(knownId)]);
      if (await isUserPendingDeletion(tx, knownId))
        throw wrongStateError("This customer's account is being deleted.");
      const known = await access.requireCustomer(tx, knownId);
      if (customer?.phone) await updateCustomer(tx, { ...known, phone: customer.phone });
      return known.id;
    }

    return context.guard.write([userLockKey(input.employee_id)], async (tx) => {
      const earlier = await findByRequestKey(tx, requestKey);
      if (earlier !== undefined) return shownVisit(tx, earlier, access.roster);

      const order = newOrder(await readCatalog(tx, access.roster), input);
      const placement = await placeAtDesk(tx, order, input, access, context);
      const added = await addAppointment(tx, {
        ...placement,
        customerId: await customerIdIn(tx),
        note,
        requestKey,
      });
      return shownVisit(
        tx,
        await applyTransition(tx, added, appointmentTransitions.confirm, context),
        access.roster,
      );
    });
  },

  async move(input, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([userLockKey(input.employee_id)], async (tx) => {
      const appointment = await requireCovered(tx, input.id, access, context);
      requireMovable(appointment);
      const order = orderToMove(await readCatalog(tx, access.roster), appointment, input.employee_id);
      await moveAppointment(tx, appointment, await placeAtDesk(tx, order, input, access, context), context);
    });
  },

  async mark({ id, action }, context) {
    const access = await DeskAccess.of(context);
    const transition = appointmentTransitions[action];
    await context.guard.write([], async (tx) => {
      const appointment = await requireCovered(tx, id, access, context);
      if (appointment.stars !== null)
        throw wrongStateError('The customer has rated this visit, so it stays completed.');
      requireBegun(appointment, transition, context);
      await applyTransition(tx, appointment, transition, context);
    });
  },
} satisfies Partial<BookingHandlers>;

/** Staff are not bound by the notice or the horizon, and may enter a walk-in afterwards. */
function placeAtDesk(
  tx: BookingTransaction,
  order: Order,
  wanted: { readonly employee_id: number; readonly starts_at: string; readonly outside_hours: boolean },
  access: DeskAccess,
  context: BookingContext,
): Promise<Placement> {
  if (!access.covers(wanted.employee_id)) throw permissionDeniedError();
  const startsAtMs = Date.parse(wanted.starts_at);
  if (!wanted.outside_hours && startsAtMs < nowMsOf(context) - dayMs)
    throw closedError('This time is more than a day ago.');
  return placeOrder(tx, order, startsAtMs, { isOutsideHoursAllowed: wanted.outside_hours });
}

async function requireCovered(
  tx: BookingTransaction,
  id: number,
  access: DeskAccess,
  { guard }: BookingContext,
): Promise<Appointment> {
  const appointment = await findAppointment(tx, id);
  if (appointment === undefined || !access.covers(appointment.employeeId))
    throw notFoundError('Appointment');
  await guard.check(tx, chatMemberLockKeys(appointment));
  return appointment;
}
