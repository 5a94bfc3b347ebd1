import type { Roster } from '../../contracts/access.ts';
import { Refusal } from '../../contracts/refusals.ts';
import { chatMemberLockKeys } from '../../deletion/wire.ts';
import { mailDeliveryOf, newLinkToken } from '../../mail/settings.ts';
import { enforce, refusalError } from '../../responses.ts';
import { newOrder } from '../core/orders.ts';
import { periodOfDates } from '../dates.ts';
import { ExpiryJob, WaitingMailJob } from '../jobs.ts';
import { limits } from '../limits.ts';
import { addAppointment } from '../store/appointment-writes.ts';
import { readCatalog } from '../store/catalog.ts';
import { removeUnusedGuest, requireCustomer } from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';
import { isUserPendingDeletion } from '../store/deletions.ts';
import { householdOf, idsOf } from '../store/families.ts';
import {
  addEntry,
  deleteEntry,
  type Entry,
  entriesOf,
  entriesToServe,
  openOffers,
  updateEntry,
  voidOffer,
} from '../store/waiting.ts';
import { type Admission, applyPhoneRule, type CustomerContext } from './admission.ts';
import { freeDays, placeOrder } from './availability.ts';
import { wakeWaitingList } from './changes.ts';
import { isBarberBusy, readConflicts } from './conflicts.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import { holdAppointment } from './holds.ts';
import { verifyGuest } from './merge.ts';
import { fetchRoster } from './roster.ts';

export async function enterWaitingList(
  tx: BookingTransaction,
  date: string,
  choice: Parameters<typeof newOrder>[1],
  admit: Admission,
  roster: Roster,
  context: CustomerContext,
): Promise<Entry> {
  const catalog = await readCatalog(tx, roster);
  const [day] = await freeDays(tx, enforce(newOrder(catalog, choice)), date, 1, nowMsOf(context));
  if (!day?.is_full) throw refusalError('day_not_full');

  const customer = await requireCustomer(tx, await admit(tx));
  await applyPhoneRule(tx, customer.id);
  if (customer.email === null) throw refusalError('offers_need_email');

  const entry = await addEntry(tx, {
    customer_id: customer.id,
    date,
    choice: JSON.stringify(choice),
    token: newLinkToken(),
    is_confirmed: 0,
  });
  const dueAtMs = periodOfDates(catalog.settings.time_zone, date).endsAtMs;
  await tx.enqueue(ExpiryJob, { what: 'waiting', id: entry.id }, { dueAtMs });
  if (context.user !== undefined) return confirmEntry(tx, entry);

  await tx.enqueue(WaitingMailJob, { id: entry.id });
  return entry;
}

export async function confirmEntry(tx: BookingTransaction, entry: Entry): Promise<Entry> {
  if (entry.is_confirmed === 1) return entry;

  const customerId = await verifyGuest(tx, entry.customer_id);
  const entries = await entriesOf(tx, idsOf(await householdOf(tx, customerId)));
  const others = entries.filter((other) => other.is_confirmed === 1);
  if (others.some((other) => other.date === entry.date && other.customer_id === customerId))
    throw refusalError('waiting_already');
  if (others.length >= limits.waitingPerCustomerMax)
    throw refusalError('too_many_waiting_lists', others.length);

  await updateEntry(tx, entry.id, { is_confirmed: 1 });
  await wakeWaitingList(tx);
  return { ...entry, is_confirmed: 1 };
}

export async function removeEntry(tx: BookingTransaction, id: number): Promise<void> {
  const removed = await deleteEntry(tx, id);
  if (removed !== undefined) await removeUnusedGuest(tx, removed.customer_id);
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
    const entries = await entriesToServe(tx);

    for (const { id, date, choice, customer_id: customerId, withdrawn_start_ms: withdrawnMs } of entries) {
      // The chosen service or barber may be gone.
      const order = newOrder(catalog, JSON.parse(choice));
      if (order instanceof Refusal || (await isUserPendingDeletion(tx, customerId))) continue;
      const [day] = await freeDays(tx, order, date, 1, nowMsOf(context));
      const time = day?.times.find((each) => Date.parse(each) !== withdrawnMs);
      if (time === undefined) continue;

      const wanted = { ...(await placeOrder(tx, order, Date.parse(time))), customerId };
      await guard.check(tx, chatMemberLockKeys(wanted));
      const offer = await holdAppointment(tx, await addAppointment(tx, wanted), 'offer', context);
      await updateEntry(tx, id, { offer_id: offer.id });
    }
  });
}

/** Voids the offers that a change of the shop has made impossible to accept. */
export async function voidUnfitOffers(
  tx: BookingTransaction,
  roster: Roster,
  nowMs: number,
): Promise<void> {
  const conflictsOf = await readConflicts(tx, roster, nowMs);
  const offers = await openOffers(tx);
  for (const offer of offers) {
    if (conflictsOf(offer).length > 0 || (await isBarberBusy(tx, offer))) await voidOffer(tx, offer);
  }
}
