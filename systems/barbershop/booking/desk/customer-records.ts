import { userLockKey } from '../../deletion/wire.ts';
import { permissionDeniedError } from '../../responses.ts';
import { allAppointments, enqueueMail, upcomingAppointments } from '../appointments.ts';
import { type BookingHandlers, nowMsOf } from '../context.ts';
import { requireCustomer, searchKeyOf, updateCustomer } from '../customers/customers.ts';
import { readdressEntries } from '../customers/waiting-list.ts';
import { eraseGuest } from '../deletion.ts';
import { invalidError } from '../errors.ts';
import { limits } from '../limits.ts';
import { shownVisits } from '../views.ts';
import { DeskAccess } from './access.ts';

/** The staff's records of customers. */
export const customerRecordHandlers = {
  async customers({ text }, context) {
    const access = await DeskAccess.of(context);
    let query = access.customers(context.database).where('is_provisional', '=', 0);
    for (const word of text.split(' ').map(searchKeyOf))
      query = query.where((eb) => eb(eb.fn<string>('lower', ['search']), 'like', `%${word}%`));

    return context.guard.read(
      () => query.orderBy('search').limit(limits.customersListedMax).execute(),
      (rows) => rows.map(({ id }) => userLockKey(id)),
    );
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
    return { ...customer, visits: await shownVisits(database, covered, access.roster) };
  },

  async saveCustomer(given, context) {
    const { id } = given;
    const access = await DeskAccess.of(context);

    await context.guard.write([userLockKey(id)], async (tx) => {
      const known = await access.requireCustomer(tx, id);
      const hasNewAddress = given.email !== known.email;
      if (id > 0 && (hasNewAddress || given.name !== known.name))
        throw invalidError("The name and the email address belong to the customer's account.");
      // The address gets the links to all of the customer's appointments, also those with other barbers.
      if (hasNewAddress && !access.isTrusted) throw permissionDeniedError();

      await updateCustomer(tx, { ...known, ...given });
      if (!hasNewAddress) return;

      // The earlier links may have reached a stranger.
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

  eraseGuest: ({ id }, context) =>
    context.guard.write([], async (tx) => {
      if (id > 0) throw invalidError(`This customer has an account: use DELETE /accounts/${id}.`);
      await requireCustomer(tx, id);
      await eraseGuest(tx, id, context);
    }),
} satisfies Partial<BookingHandlers>;
