import type { Customer } from '../../contracts/desk.ts';
import { appointmentTransitions } from '../../contracts/states.ts';
import { chatMemberLockKeys, userLockKey } from '../../deletion/wire.ts';
import { permissionDeniedError, refusalError } from '../../responses.ts';
import {
  allAppointments,
  type BookingDatabaseReader,
  enqueueMail,
  upcomingAppointments,
} from '../appointments.ts';
import { type BookingHandlers, nowMsOf } from '../context.ts';
import { hasKeptBlock, liftKeptBlock } from '../customers/blocking.ts';
import { type CustomerRow, requireCustomer, searchKeyOf, updateCustomer } from '../customers/customers.ts';
import { revokeDevices } from '../customers/devices.ts';
import { familyOf, idsOf } from '../customers/families.ts';
import { phoneReaderFor } from '../customers/phones.ts';
import { readdressEntries } from '../customers/waiting-list.ts';
import { eraseGuests } from '../deletion.ts';
import { applyTransition } from '../lifecycle.ts';
import { limits } from '../limits.ts';
import { phoneCallsFor, readMailReach } from '../mails/reach.ts';
import { readSettings } from '../shop/catalog.ts';
import { shownVisits } from '../views.ts';
import { DeskAccess } from './access.ts';

/** The staff's records of customers. */
export const customerRecordHandlers = {
  async customers({ text }, context) {
    const access = await DeskAccess.of(context);
    const found = await context.guard.read(
      () => searchCustomers(context.database, access, text),
      (rows) => rows.map(({ id }) => userLockKey(id)),
    );
    return found.map(shownCustomer);
  },

  async customer({ id }, context) {
    const { database, guard } = context;
    const access = await DeskAccess.of(context);
    await guard.wait([userLockKey(id)]);

    const customer = await access.requireCustomer(database, id);
    const appointments = await allAppointments(database)
      .where('customer_id', '=', id)
      .orderBy('starts_at_ms', 'desc')
      .limit(limits.appointmentsListedMax)
      .execute();
    const covered = appointments.filter(({ employeeId }) => access.covers(employeeId));
    const getsMail = await readMailReach(access.roster, context);
    return {
      ...shownCustomer(customer),
      is_blocked: customer.is_blocked === 1 || (await hasKeptBlock(database, customer)),
      gets_mail: getsMail(customer),
      visits: await shownVisits(database, covered, access.roster),
    };
  },

  async saveCustomer(given, context) {
    const { id } = given;
    const access = await DeskAccess.of(context);

    await context.guard.write([userLockKey(id)], async (tx) => {
      const known = await access.requireCustomer(tx, id);
      const hasNewAddress = given.email !== known.email;
      if (id > 0 && (hasNewAddress || given.name !== known.name)) throw refusalError('details_of_account');
      // The address gets the links to all of the customer's appointments, also those with other barbers.
      if (hasNewAddress && !access.isTrusted) throw permissionDeniedError();

      await updateCustomer(tx, { ...known, ...given, ...(hasNewAddress && { guardian_id: null }) });
      if (!hasNewAddress) return;

      await tx
        .updateTable('booking_failed_mails')
        .set({ state: 'closed', address: '' })
        .where((eb) => eb.and({ person_id: id, state: 'failed' }))
        .execute();
      // The earlier links may have reached a stranger.
      await revokeDevices(tx, [id]);
      await tx.updateTable('appointments').set({ token: null }).where('customer_id', '=', id).execute();
      for (const appointment of await upcomingAppointments(tx, nowMsOf(context))
        .where('customer_id', '=', id)
        .execute()) {
        const unconfirmedKind = appointment.heldUntilMs === null ? 'requested' : 'hold';
        await enqueueMail(
          tx,
          appointment,
          appointment.state === 'confirmed' ? 'confirmed' : unconfirmedKind,
        );
      }
      await readdressEntries(tx, id, given.email);
    });
  },

  async blockCustomer({ id, cancel_upcoming: cancelsUpcoming }, context) {
    const { guard } = context;
    const { roster } = await DeskAccess.of(context);

    const cancelled = await guard.write([userLockKey(id)], async (tx) => {
      const customer = await requireCustomer(tx, id);
      await updateCustomer(tx, { ...customer, is_blocked: 1 });

      // Anybody can have typed an unverified address, so its real holder keeps their bookings.
      const family = await familyOf(tx, id);
      const familyIds = idsOf(
        family.filter((member) => customer.is_provisional === 0 || member.is_provisional === 1),
      );
      await tx.deleteFrom('waiting').where('customer_id', 'in', familyIds).execute();
      await revokeDevices(tx, familyIds);
      if (!cancelsUpcoming) return [];

      const upcoming = await upcomingAppointments(tx, nowMsOf(context))
        .where('customer_id', 'in', familyIds)
        .execute();
      await guard.check(tx, upcoming.flatMap(chatMemberLockKeys));
      for (const each of upcoming) await applyTransition(tx, each, appointmentTransitions.cancel, context);
      return upcoming;
    });
    return { to_phone: await phoneCallsFor(cancelled, roster, context) };
  },

  unblockCustomer: ({ id }, { guard }) =>
    guard.write([userLockKey(id)], async (tx) => {
      const customer = await requireCustomer(tx, id);
      await updateCustomer(tx, { ...customer, is_blocked: 0 });
      await liftKeptBlock(tx, customer);
    }),

  eraseGuest: ({ id }, context) =>
    context.guard.write([], async (tx) => {
      if (id > 0) throw refusalError('has_account', id);
      await requireCustomer(tx, id);
      await eraseGuests(tx, [id], context);
    }),
} satisfies Partial<BookingHandlers>;

const shownCustomer = (row: CustomerRow): Customer => ({ ...row, is_blocked: row.is_blocked === 1 });

/** Finds those whose phone number equals the text, and then those whose details have all of its words. */
async function searchCustomers(
  from: BookingDatabaseReader,
  access: DeskAccess,
  text: string,
): Promise<CustomerRow[]> {
  const known = access
    .customers(from)
    .where((eb) => {
      const bookings = eb
        .selectFrom('appointments')
        .select('appointments.id')
        .whereRef('customer_id', '=', 'customers.id')
        .where('held_until_ms', 'is', null);
      return eb('is_provisional', '=', 0).or('is_blocked', '=', 1).or(eb.exists(bookings));
    })
    .orderBy('search');
  const containing = (words: readonly string[]) =>
    known.where((eb) =>
      eb.and(words.map((word) => eb(eb.fn<string>('lower', ['search']), 'like', `%${word}%`))),
    );

  const byWords = await containing(text.split(' ').map(searchKeyOf))
    .limit(limits.customersListedMax)
    .execute();
  if (!/\d/.test(text)) return byWords;

  const readPhone = await phoneReaderFor((await readSettings(from)).country);
  const number = readPhone(text);
  if (number === undefined) return byWords;

  // The spellings of a number differ in their prefixes, and share their last digits.
  const candidates = await containing([number.slice(-4)]).execute();
  const byPhone = candidates.filter(({ phone }) => readPhone(phone) === number);
  const others = byWords.filter(({ id }) => !idsOf(byPhone).includes(id));
  return [...byPhone, ...others].slice(0, limits.customersListedMax);
}
