import { HoldfastError, type Selectable } from 'holdfast';
import type { Roster } from '../../contracts/access.ts';
import type { Access } from '../../contracts/visits.ts';
import { chatMemberLockKeys } from '../../deletion/wire.ts';
import { mailIsOffError } from '../../mail/send.ts';
import { mailDeliveryOf, newLinkToken } from '../../mail/settings.ts';
import { digestOf } from '../../quotas.ts';
import { notFoundError, refusalError } from '../../responses.ts';
import {
  addAppointment,
  allAppointments,
  type BookingDatabaseReader,
  type BookingTransaction,
  wakeWaitingList,
} from '../appointments.ts';
import { freeDays, placeOrder } from '../availability.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../context.ts';
import { isUserPendingDeletion } from '../deletion.ts';
import { holdAppointment, voidOffer } from '../holds.ts';
import { ExpiryJob, WaitingMailJob } from '../jobs.ts';
import { limits } from '../limits.ts';
import { newOrder, type Order } from '../orders.ts';
import { periodOfDates } from '../periods.ts';
import type { BookingTables } from '../schema.ts';
import { type Catalog, fetchRoster, readCatalog } from '../shop/catalog.ts';
import { readConflicts } from '../shop/conflicts.ts';
import { type CustomerContext, prepareAdmission } from './admission.ts';
import { removeUnusedGuest, requireCustomer, verifyGuest } from './customers.ts';
import { householdOf, idsManagedBy, idsOf } from './families.ts';
import { applyPhoneRule } from './house-rules.ts';

type Entry = Selectable<BookingTables['waiting']>;

export const shownEntry = ({ id, date, is_confirmed }: Entry) => ({
  id,
  date,
  is_confirmed: is_confirmed === 1,
});

export const findEntry = (from: BookingDatabaseReader, id: number): Promise<Entry | undefined> =>
  from
    .selectFrom('waiting')
    .selectAll()
    .where('id', '=', id)
    .where('offer_id', 'is', null)
    .executeTakeFirst();

export const waitingListHandlers = {
  async joinWaitingList({ date, service_ids, employee_id, ...booker }, context) {
    const choice = { service_ids, employee_id };
    const roster = await fetchRoster(context);
    if (mailDeliveryOf(context.config, roster.is_demo) === 'off') throw mailIsOffError();
    const admit = await prepareAdmission(booker, roster, context);

    return context.guard.write([], async (tx) => {
      const catalog = await readCatalog(tx, roster);
      const [day] = await freeDays(tx, newOrder(catalog, choice), date, 1, nowMsOf(context));
      if (!day?.is_full) throw refusalError('day_not_full');

      const customer = await requireCustomer(tx, await admit(tx));
      await applyPhoneRule(tx, customer.id);
      if (customer.email === null) throw refusalError('offers_need_email');

      const entry = await tx
        .insertInto('waiting')
        .values({
          customer_id: customer.id,
          date,
          choice: JSON.stringify(choice),
          token: newLinkToken(),
          is_confirmed: 0,
        })
        .returningAll()
        .executeTakeFirstOrThrow();
      const dueAtMs = periodOfDates(catalog.settings.time_zone, date).endsAtMs;
      await tx.enqueue(ExpiryJob, { what: 'waiting', id: entry.id }, { dueAtMs });
      if (context.user !== undefined) return shownEntry(await confirmEntry(tx, entry));

      await tx.enqueue(WaitingMailJob, { id: entry.id });
      return shownEntry(entry);
    });
  },

  waitingEntry: async (access, context) => shownEntry(await requireOwn(context.database, access, context)),

  confirmWaiting: (access, context) =>
    context.database
      .transaction()
      .execute(async (tx) => confirmEntry(tx, await requireOwn(tx, access, context))),

  leaveWaitingList: (access, context) =>
    context.database
      .transaction()
      .execute(async (tx) => removeEntry(tx, (await requireOwn(tx, access, context)).id)),
} satisfies Partial<BookingHandlers>;

async function confirmEntry(tx: BookingTransaction, entry: Entry): Promise<Entry> {
  if (entry.is_confirmed === 1) return entry;

  const customerId = await verifyGuest(tx, entry.customer_id);
  const others = await tx
    .selectFrom('waiting')
    .selectAll()
    .where('is_confirmed', '=', 1)
    .where('customer_id', 'in', idsOf(await householdOf(tx, customerId)))
    .execute();
  if (others.some((other) => other.date === entry.date && other.customer_id === customerId))
    throw refusalError('waiting_already');
  if (others.length >= limits.waitingPerCustomerMax)
    throw refusalError('too_many_waiting_lists', others.length);

  await tx.updateTable('waiting').set({ is_confirmed: 1 }).where('id', '=', entry.id).execute();
  await wakeWaitingList(tx);
  return { ...entry, is_confirmed: 1 };
}

export async function removeEntry(tx: BookingTransaction, id: number): Promise<void> {
  const removed = await tx
    .deleteFrom('waiting')
    .where('id', '=', id)
    .returning('customer_id')
    .executeTakeFirst();
  if (removed !== undefined) await removeUnusedGuest(tx, removed.customer_id);
}

/** Mails new links for a customer's entries. Without an address they end, since no offer would arrive. */
export async function readdressEntries(
  tx: BookingTransaction,
  customerId: number,
  email: string | null,
): Promise<void> {
  if (email === null) {
    await tx.deleteFrom('waiting').where('customer_id', '=', customerId).execute();
    return;
  }

  const entries = await tx
    .selectFrom('waiting')
    .select('id')
    .where('customer_id', '=', customerId)
    .execute();
  for (const { id } of entries) {
    await tx.updateTable('waiting').set({ token: newLinkToken() }).where('id', '=', id).execute();
    await tx.enqueue(WaitingMailJob, { id });
  }
}

/**
 * Offers free times to those who wait, in the order in which they joined. An offer is a hold. When it is
 * declined or lapses, its entry ends, and this runs again to offer the time to the next person.
 */
export async function offerFreeTimes(context: BookingContext): Promise<void> {
  const { guard, config } = context;
  const roster = await fetchRoster(context);
  if (mailDeliveryOf(config, roster.is_demo) === 'off') return;

  await guard.write([], async (tx) => {
    await voidUnfitOffers(tx, roster, nowMsOf(context));
    const catalog = await readCatalog(tx, roster);
    const entries = await tx
      .selectFrom('waiting')
      .selectAll()
      .where('is_confirmed', '=', 1)
      .where('offer_id', 'is', null)
      .orderBy('id')
      .limit(limits.waitingServedMax)
      .execute();

    for (const { id, date, choice, customer_id: customerId, withdrawn_start_ms: withdrawnMs } of entries) {
      const order = orderIfOffered(catalog, choice);
      if (order === undefined || (await isUserPendingDeletion(tx, customerId))) continue;
      const [day] = await freeDays(tx, order, date, 1, nowMsOf(context));
      const time = day?.times.find((each) => Date.parse(each) !== withdrawnMs);
      if (time === undefined) continue;

      const wanted = { ...(await placeOrder(tx, order, Date.parse(time))), customerId };
      await guard.check(tx, chatMemberLockKeys(wanted));
      const offer = await holdAppointment(tx, await addAppointment(tx, wanted), 'offer', context);
      await tx.updateTable('waiting').set({ offer_id: offer.id }).where('id', '=', id).execute();
    }
  });
}

/** Voids the offers that a change of the shop has made impossible to accept. */
async function voidUnfitOffers(tx: BookingTransaction, roster: Roster, nowMs: number): Promise<void> {
  const conflictsOf = await readConflicts(tx, roster, nowMs);
  const offers = await allAppointments(tx)
    .where('id', 'in', (eb) => eb.selectFrom('waiting').select('offer_id'))
    .execute();
  for (const offer of offers) {
    if (conflictsOf(offer).length > 0) await voidOffer(tx, offer);
  }
}

/** Returns undefined if the chosen service or barber is gone. */
function orderIfOffered(catalog: Catalog, choice: string): Order | undefined {
  try {
    return newOrder(catalog, JSON.parse(choice));
  } catch (error) {
    if (error instanceof HoldfastError) return undefined;
    throw error;
  }
}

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
