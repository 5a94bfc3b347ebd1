import { appointmentTransitions } from '../../contracts/states.ts';
import type { Access } from '../../contracts/visits.ts';
import { chatMemberLockKeys, userLockKey } from '../../deletion/wire.ts';
import { digestOf } from '../../quotas.ts';
import { notFoundError, refusalError } from '../../responses.ts';
import {
  type Appointment,
  appointmentsOf,
  type BookingDatabaseReader,
  type BookingTransaction,
  findAppointment,
  findByRequestKey,
  hasAccount,
  requestKeyOf,
  updateAppointment,
} from '../appointments.ts';
import { freeWeek } from '../availability.ts';
import { type BookingHandlers, nowMsOf } from '../context.ts';
import { eraseGuests } from '../deletion.ts';
import { closeOffer, dropHold } from '../holds.ts';
import {
  moveAppointment,
  requestTransition,
  requireMovable,
  requireNotBegun,
  submitAppointment,
} from '../lifecycle.ts';
import { limits } from '../limits.ts';
import { newOrder, orderToMove } from '../orders.ts';
import { addRatings } from '../ratings.ts';
import { fetchRoster, readCatalog } from '../shop/catalog.ts';
import { requireStillOffered } from '../shop/conflicts.ts';
import { shownVisit, shownVisits } from '../views.ts';
import {
  type CustomerContext,
  claimTimeForClient,
  prepareAdmission,
  requireActiveAccount,
  requireRoomForVisit,
} from './admission.ts';
import { requireNotBlocked } from './blocking.ts';
import { verifyGuest } from './customers.ts';
import { familyOf, idsManagedBy, idsOf } from './families.ts';
import { applyCutoffRule } from './house-rules.ts';
import { bookOnline, placeOnline } from './online-booking.ts';
import { shownEntry } from './waiting-list.ts';

/** What customers do, signed in or with the link from a mail. */
export const customerHandlers = {
  async times({ from, ...choice }, context) {
    const catalog = await readCatalog(context.database, await fetchRoster(context));
    return freeWeek(context.database, newOrder(catalog, choice), from, nowMsOf(context));
  },

  async reserve(input, context) {
    const { guard, user } = context;
    const startsAtMs = Date.parse(input.starts_at);
    const requestKey = requestKeyOf(input, user?.id);
    const roster = await fetchRoster(context);
    const admit = await prepareAdmission(input, roster, context);

    return guard.write([], async (tx) => {
      const earlier = await findByRequestKey(tx, requestKey);
      if (earlier !== undefined) return shownVisit(tx, earlier, roster);

      const order = newOrder(await readCatalog(tx, roster), input);
      const placement = await placeOnline(tx, order, startsAtMs, context);
      const booked = await bookOnline(tx, { placement, admit, note: input.note, requestKey }, context);
      return shownVisit(tx, booked, roster);
    });
  },

  releaseHold: (input, { database }) =>
    database.transaction().execute(async (tx) => {
      const held = await findByRequestKey(tx, requestKeyOf(input, undefined));
      if (held !== undefined && held.heldUntilMs !== null) await dropHold(tx, held);
    }),

  async myVisits(_, context) {
    const { database, guard, user } = context;
    const customerIds = await idsManagedBy(database, user.id);
    const appointments = await guard.read(
      () => appointmentsOf(database, user.id, nowMsOf(context), customerIds),
      (rows) => rows.flatMap(chatMemberLockKeys),
    );
    const waiting = await database
      .selectFrom('waiting')
      .selectAll()
      .where('customer_id', 'in', customerIds)
      .where('offer_id', 'is', null)
      .orderBy('date')
      .execute();
    return {
      visits: await shownVisits(database, appointments, await fetchRoster(context)),
      waiting: waiting.map(shownEntry),
    };
  },

  async visit(access, context) {
    const { database, guard } = context;
    const appointment = await guard.read(() => requireOwn(database, access, context), chatMemberLockKeys);
    return shownVisit(database, appointment, await fetchRoster(context));
  },

  async otherTimes(input, context) {
    const { database } = context;
    const appointment = await requireOwn(database, input, context);
    const catalog = await readCatalog(database, await fetchRoster(context));
    return freeWeek(
      database,
      orderToMove(catalog, appointment, input.employee_id),
      input.from,
      nowMsOf(context),
    );
  },

  async accept(access, context) {
    const roster = await fetchRoster(context);

    await changeOwn(access, context, async (tx, held) => {
      if (held.heldUntilMs === null) return;

      await requireStillOffered(tx, held, roster, nowMsOf(context));
      await requireNotBlocked(tx, held.customerId);
      await requireRoomForVisit(tx, held, context);
      const bookedFrom = await claimTimeForClient(tx, held, context);

      await closeOffer(tx, held);
      const customerId = await verifyGuest(tx, held.customerId);
      await context.guard.check(tx, [userLockKey(customerId)]);
      await requireActiveAccount(tx, customerId);
      const accepted = await updateAppointment(tx, held, { held_by: null, booked_from: bookedFrom });
      await submitAppointment(tx, accepted, context);
    });
  },

  async reschedule(input, context) {
    const startsAtMs = Date.parse(input.starts_at);
    const roster = await fetchRoster(context);

    await changeOwn(input, context, async (tx, appointment) => {
      requireMovable(appointment);
      requireNotBegun(appointment, context);
      if (startsAtMs === appointment.startsAtMs && input.employee_id === undefined) return;
      if (appointment.revision >= limits.customerRevisionsMax) throw refusalError('moved_too_often');

      await requireNotBlocked(tx, appointment.customerId);
      await applyCutoffRule(tx, appointment, nowMsOf(context));
      const order = orderToMove(await readCatalog(tx, roster), appointment, input.employee_id);
      const placement = await placeOnline(tx, order, startsAtMs, context);
      await context.guard.check(tx, [userLockKey(placement.employeeId)]);
      await moveAppointment(tx, appointment, placement, context);
    });
  },

  withdraw: (access, context) =>
    changeOwn(access, context, async (tx, appointment) => {
      requireNotBegun(appointment, context);
      await requestTransition(tx, appointment, appointmentTransitions.cancel, 'customer', context);
    }),

  rate: ({ stars, ...access }, context) =>
    changeOwn(access, context, async (tx, { id, state, employeeId, stars: given }) => {
      if (state !== 'completed') throw refusalError('not_completed');
      if (given !== null) throw refusalError('rated_already');

      await tx.updateTable('appointments').set({ stars }).where('id', '=', id).execute();
      await addRatings(tx, employeeId, { sum: stars, count: 1 });
    }),

  setGuestLanguage: ({ language, ...access }, context) =>
    changeOwn(access, context, async (tx, { customerId }) => {
      await tx.updateTable('customers').set({ language }).where('id', '=', customerId).execute();
    }),

  forgetGuest: (access, context) =>
    changeOwn(access, context, async (tx, appointment) => {
      if (hasAccount(appointment)) throw refusalError('sign_in_to_delete');

      const guests = (await familyOf(tx, appointment.customerId)).filter(({ id }) => id < 0);
      await eraseGuests(tx, idsOf(guests), context);
    }),
} satisfies Partial<BookingHandlers>;

/** Another customer's appointment, a wrong token and an expired one all give the same response. */
async function requireOwn(
  from: BookingDatabaseReader,
  { id, token }: Access,
  context: CustomerContext,
): Promise<Appointment> {
  const appointment = await findAppointment(from, id);
  if (appointment === undefined) throw notFoundError('Appointment');

  const nowMs = nowMsOf(context);
  const hasToken = token !== undefined && digestOf(token) === digestOf(appointment.token ?? '');
  const hasValidLink = hasToken && nowMs < appointment.endsAtMs + limits.linkKeptMs;
  const ownIds = context.user === undefined ? [] : await idsManagedBy(from, context.user.id);
  const isOwn = hasValidLink || ownIds.includes(appointment.customerId);
  const hasLapsed = appointment.heldUntilMs !== null && appointment.heldUntilMs <= nowMs;
  if (!isOwn || hasLapsed) throw notFoundError('Appointment');
  return appointment;
}

export function changeOwn<Result>(
  access: Access,
  context: CustomerContext,
  change: (tx: BookingTransaction, appointment: Appointment) => Promise<Result>,
): Promise<Result> {
  return context.guard.write([], async (tx) => {
    const appointment = await requireOwn(tx, access, context);
    await context.guard.check(tx, chatMemberLockKeys(appointment));
    return change(tx, appointment);
  });
}
