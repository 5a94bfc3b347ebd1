import { isGuest } from '../../../contracts/states.ts';
import type { Access } from '../../../contracts/visits.ts';
import { chatMemberLockKeys } from '../../../deletion/wire.ts';
import { digestOf } from '../../../quotas.ts';
import { enforce, notFoundError, refusalError } from '../../../responses.ts';
import { type CustomerContext, prepareAdmission } from '../../actions/admission.ts';
import { acceptHold, bookOnline, placeOnline, releaseHolds, requestKeyOf } from '../../actions/book.ts';
import { idsOnClosedDays } from '../../actions/closed-days.ts';
import { type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { eraseGuests } from '../../actions/erase.ts';
import { cancelOnline } from '../../actions/lifecycle.ts';
import { moveOnline } from '../../actions/move.ts';
import { setWantsRatingMails, wantsRatingMails } from '../../actions/opt-outs.ts';
import { rateVisit } from '../../actions/rate.ts';
import { fetchRoster } from '../../actions/roster.ts';
import { type Appointment, isHold } from '../../core/appointment.ts';
import { newOrder } from '../../core/orders.ts';
import { limits } from '../../limits.ts';
import { appointmentsOf, findAppointment, findByRequestKey } from '../../store/appointments.ts';
import { readCatalog } from '../../store/catalog.ts';
import { setCustomerLanguage } from '../../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../../store/database.ts';
import { familyOf, idsManagedBy, idsOf, relativesOf } from '../../store/families.ts';
import { entriesOf } from '../../store/waiting.ts';
import { namedEntry, shownRelative, shownVisit, shownVisits } from '../../views.ts';

/** What customers do, signed in or with the link from a mail. */
export const customerHandlers = {
  async reserve({ replaces, ...input }, context) {
    const { guard, user } = context;
    const startsAtMs = Date.parse(input.starts_at);
    const requestKey = requestKeyOf(input, user?.id);
    const roster = await fetchRoster(context);
    const admit = await prepareAdmission(input, roster, context);

    return guard.write([], async (tx) => {
      const earlier = await findByRequestKey(tx, requestKey);
      if (earlier !== undefined) return shownVisit(tx, earlier, roster);

      await releaseHolds(tx, replaces);
      const order = enforce(newOrder(await readCatalog(tx, roster), input));
      const placement = await placeOnline(tx, order, startsAtMs, context);
      const booked = await bookOnline(
        tx,
        { placement, admit, mode: roster.mode, expected: input.expected, note: input.note, requestKey },
        context,
      );
      return shownVisit(tx, booked, roster);
    });
  },

  async myVisits(_, context) {
    const { database, guard, user } = context;
    const customerIds = await idsManagedBy(database, user.id);
    const appointments = await guard.read(
      () => appointmentsOf(database, user.id, nowMsOf(context), customerIds),
      (rows) => rows.flatMap(chatMemberLockKeys),
    );
    const waiting = (await entriesOf(database, customerIds)).filter((entry) => entry.offer_id === null);
    const roster = await fetchRoster(context);
    const closedIds = await idsOnClosedDays(database, waiting, roster);
    return {
      visits: await shownVisits(database, appointments, roster),
      waiting: await Promise.all(waiting.map((entry) => namedEntry(database, entry, closedIds))),
    };
  },

  myRelatives: async (_, { database, user }) => (await relativesOf(database, user.id)).map(shownRelative),

  relativesOf: async ({ id }, { database }) => (await relativesOf(database, id)).map(shownRelative),

  async visit(access, context) {
    const { database, guard } = context;
    const appointment = await guard.read(() => requireOwn(database, access, context), chatMemberLockKeys);
    return shownVisit(database, appointment, await fetchRoster(context));
  },

  async accept(access, context) {
    const roster = await fetchRoster(context);

    await changeOwn(access, context, (tx, held) => acceptHold(tx, held, roster, context));
  },

  declineHold: (access, context) =>
    changeOwn(access, context, async (tx, appointment) => {
      if (!isHold(appointment)) return { is_released: false };

      await cancelOnline(tx, appointment, context);
      return { is_released: true };
    }),

  async reschedule(input, context) {
    const wanted = {
      startsAtMs: Date.parse(input.starts_at),
      employeeId: input.employee_id,
      expected: input.expected,
    };
    const roster = await fetchRoster(context);

    await changeOwn(input, context, (tx, appointment) =>
      moveOnline(tx, appointment, wanted, roster, context),
    );
  },

  withdraw: (access, context) =>
    changeOwn(access, context, (tx, appointment) => cancelOnline(tx, appointment, context)),

  rate: ({ stars, ...access }, context) =>
    changeOwn(access, context, (tx, appointment) => rateVisit(tx, appointment, stars)),

  async ratingMails(access, context) {
    const { customerId } = await requireOwn(context.database, access, context);
    return { is_on: await wantsRatingMails(context.database, customerId) };
  },

  setRatingMails: ({ is_on: isOn, ...access }, context) =>
    changeOwn(access, context, (tx, { customerId }) => setWantsRatingMails(tx, customerId, isOn)),

  setGuestLanguage: ({ language, locale, ...access }, context) =>
    changeOwn(access, context, (tx, { customerId }) =>
      setCustomerLanguage(tx, customerId, language, locale),
    ),

  forgetGuest: (access, context) =>
    changeOwn(access, context, async (tx, appointment) => {
      if (!isGuest(appointment.customerId)) throw refusalError('sign_in_to_delete');

      const guests = (await familyOf(tx, appointment.customerId)).filter(({ id }) => isGuest(id));
      await eraseGuests(tx, idsOf(guests), context);
    }),
} satisfies Partial<BookingHandlers>;

/** Another customer's appointment, a wrong token and an expired one all give the same response. */
export async function requireOwn(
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
  const hasLapsed = isHold(appointment) && appointment.heldUntilMs <= nowMs;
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
