import type { Customer } from '../../../contracts/desk.ts';
import { isGuest } from '../../../contracts/states.ts';
import { userLockKey } from '../../../deletion/wire.ts';
import { refusalError } from '../../../responses.ts';
import { blockCustomer, unblockCustomer } from '../../actions/block.ts';
import type { BookingContext, BookingHandlers } from '../../actions/context.ts';
import { DeskAccess } from '../../actions/desk-access.ts';
import { editCustomer } from '../../actions/edit-customer.ts';
import { eraseGuests } from '../../actions/erase.ts';
import { phoneCallsFor, readMailReach } from '../../mails/reach.ts';
import { latestOfCustomer } from '../../store/appointments.ts';
import { searchCustomers } from '../../store/customer-search.ts';
import { type CustomerRow, requireCustomer } from '../../store/customers.ts';
import { duplicatesOf } from '../../store/duplicates.ts';
import { hasKeptBlock } from '../../store/kept-blocks.ts';
import { shownCustomer, shownVisits, visitsForStaff } from '../../views.ts';

/** The staff's records of customers. */
export const customerRecordHandlers = {
  async customers({ text }, context) {
    const access = await DeskAccess.of(context);
    const found = await context.guard.read(
      () => searchCustomers(context.database, access.onlyBarberId, text),
      (rows) => rows.map(({ id }) => userLockKey(id)),
    );
    return found.map(shownCustomer);
  },

  async customer({ id }, context) {
    const { database, guard } = context;
    const access = await DeskAccess.of(context);
    await guard.wait([userLockKey(id)]);

    const customer = await access.requireCustomer(database, id);
    const appointments = await latestOfCustomer(database, id);
    const covered = appointments.filter(({ employeeId }) => access.covers(employeeId));
    const getsMail = await readMailReach(access.roster, context);
    return {
      ...shownCustomer(customer),
      is_blocked: customer.is_blocked === 1 || (await hasKeptBlock(database, customer)),
      gets_mail: getsMail(customer),
      visits: await visitsForStaff(database, covered, access.roster),
      merge_candidates: await mergeCandidatesOf(customer, access, context),
    };
  },

  async saveCustomer(given, context) {
    const { id } = given;
    const access = await DeskAccess.of(context);

    const saved = await context.guard.write([userLockKey(id)], (tx) =>
      editCustomer(tx, id, given, access, context),
    );
    const candidates = await mergeCandidatesOf(saved, access, context);
    return candidates.length > 0 ? { merge_candidates: candidates } : undefined;
  },

  async blockCustomer(request, context) {
    const { database, guard } = context;
    const { roster } = await DeskAccess.of(context);

    const { cancelled, collisions } = await guard.write([userLockKey(request.id)], (tx) =>
      blockCustomer(tx, request, context),
    );
    return {
      collisions: await shownVisits(database, collisions, roster),
      to_phone: await phoneCallsFor(cancelled, roster, context),
    };
  },

  async unblockCustomer({ id }, { guard, tx }) {
    await guard.wait([userLockKey(id)]);
    await guard.check(tx, [userLockKey(id)]);
    await unblockCustomer(tx, id);
  },

  eraseGuest: ({ id }, context) =>
    context.guard.write([], async (tx) => {
      if (!isGuest(id)) throw refusalError('has_account', id);
      await requireCustomer(tx, id);
      await eraseGuests(tx, [id], context);
    }),
} satisfies Partial<BookingHandlers>;

async function mergeCandidatesOf(
  customer: CustomerRow,
  access: DeskAccess,
  { database, guard }: BookingContext,
): Promise<Customer[]> {
  if (!access.isTrusted) return [];

  const found = await guard.read(
    () => duplicatesOf(database, customer),
    (rows) => rows.map(({ id }) => userLockKey(id)),
  );
  return found.map(shownCustomer);
}
