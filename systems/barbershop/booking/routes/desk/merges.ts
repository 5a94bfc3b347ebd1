import { userLockKey } from '../../../deletion/wire.ts';
import { permissionDeniedError } from '../../../responses.ts';
import type { BookingHandlers } from '../../actions/context.ts';
import { DeskAccess } from '../../actions/desk-access.ts';
import { mergeAtDesk, readMergePlan } from '../../actions/merge-at-desk.ts';
import { accountIdOf } from '../../core/people.ts';
import { historyOf } from '../../store/appointments.ts';
import { duplicatePairs } from '../../store/duplicates.ts';
import { shownCustomer } from '../../views.ts';

/** A merge gives an address the visits with all barbers, so only trusted staff may make one. */
export const mergeHandlers = {
  async duplicates(_, context) {
    if (!(await DeskAccess.of(context)).isTrusted) return [];

    const pairs = await context.guard.read(
      () => duplicatePairs(context.database),
      (found) => found.flat().map(({ id }) => userLockKey(id)),
    );
    return pairs.map(([one, other]) => [shownCustomer(one), shownCustomer(other)]);
  },

  async previewMerge({ id, other_id: otherId }, context) {
    const { database, guard, authen } = context;
    const { isTrusted, roster } = await DeskAccess.of(context);
    if (!isTrusted) throw permissionDeniedError();
    await guard.wait([id, otherId].map(userLockKey));

    const { merged, readdressed, access } = await readMergePlan(database, id, otherId);
    const accountId = accountIdOf(merged);
    const [account = null] = accountId === undefined ? [] : await authen.contacts({ ids: [accountId] });
    const visits = [...(await historyOf(database, id)), ...(await historyOf(database, otherId))];
    const barberIds = new Set(visits.map(({ employeeId }) => employeeId));
    const uninvited = roster.staff.filter(
      (each) => barberIds.has(each.id) && !each.is_trusted && !each.has_left,
    );
    return {
      customer: shownCustomer(merged),
      account,
      access,
      dropped_email: readdressed?.email ?? null,
      uninvited_barbers: uninvited.map(({ name }) => name),
      visit_count: visits.length,
    };
  },

  async mergeCustomers({ id, other_id: otherId, known_access: knownAccess }, context) {
    if (!(await DeskAccess.of(context)).isTrusted) throw permissionDeniedError();

    const merged = await context.guard.write([id, otherId].map(userLockKey), async (tx) =>
      mergeAtDesk(tx, await readMergePlan(tx, id, otherId), knownAccess, context),
    );
    return shownCustomer(merged);
  },
} satisfies Partial<BookingHandlers>;
