import type { Access } from '../../../contracts/visits.ts';
import { mailIsOffError } from '../../../mail/send.ts';
import { mailDeliveryOf } from '../../../mail/settings.ts';
import { digestOf } from '../../../quotas.ts';
import { notFoundError } from '../../../responses.ts';
import { type CustomerContext, prepareAdmission } from '../../actions/admission.ts';
import { idsOnClosedDays } from '../../actions/closed-days.ts';
import type { BookingHandlers } from '../../actions/context.ts';
import { fetchRoster } from '../../actions/roster.ts';
import { confirmEntry, enterWaitingList, removeEntry } from '../../actions/waiting-list.ts';
import type { BookingDatabaseReader } from '../../store/database.ts';
import { idsManagedBy } from '../../store/families.ts';
import { type Entry, findEntry } from '../../store/waiting.ts';
import { namedEntry, shownEntry } from '../../views.ts';

export const waitingListHandlers = {
  async joinWaitingList({ date, service_ids, employee_id, ...booker }, context) {
    const choice = { service_ids, employee_id };
    const roster = await fetchRoster(context);
    if (mailDeliveryOf(context.config, roster.is_demo) === 'off') throw mailIsOffError();
    const admit = await prepareAdmission(booker, roster, context);

    const entry = await context.guard.write([], (tx) =>
      enterWaitingList(tx, date, choice, admit, roster, context),
    );
    return shownEntry(entry);
  },

  async waitingEntry(access, context) {
    const { database } = context;
    const entry = await requireOwn(database, access, context);
    return namedEntry(
      database,
      entry,
      await idsOnClosedDays(database, [entry], await fetchRoster(context)),
    );
  },

  confirmWaiting: (access, context) =>
    context.database
      .transaction()
      .execute(async (tx) => confirmEntry(tx, await requireOwn(tx, access, context))),

  leaveWaitingList: (access, context) =>
    context.database
      .transaction()
      .execute(async (tx) => removeEntry(tx, (await requireOwn(tx, access, context)).id)),
} satisfies Partial<BookingHandlers>;

async function requireOwn(
  from: BookingDatabaseReader,
  { id, token = '' }: Access,
  { user }: CustomerContext,
): Promise<Entry> {
  const entry = await findEntry(from, id);
  const ownIds = user === undefined ? [] : await idsManagedBy(from, user.id);
  const isOwn =
    entry !== undefined &&
    (ownIds.includes(entry.customer_id) || digestOf(token) === digestOf(entry.token));
  if (!isOwn) throw notFoundError('Waiting list entry');
  return entry;
}
