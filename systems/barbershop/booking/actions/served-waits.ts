import { type Appointment, servicesOf } from '../core/appointment.ts';
import { isSameName } from '../core/people.ts';
import { dateInZone } from '../dates.ts';
import { WaitEndedMailJob } from '../jobs.ts';
import { findAppointment } from '../store/appointments.ts';
import { readSettings } from '../store/catalog.ts';
import { removeUnusedGuest } from '../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { familyOf, idsOf } from '../store/families.ts';
import { allEntries, deleteEntry, type Entry } from '../store/waiting.ts';
import { dropHold } from './holds.ts';

/**
 * A confirmed visit with all the awaited services ends its customer's wait for that day, and withdraws their
 * open offer. Pass a changed visit's former state as `before`: a wait that began despite it continues.
 */
export async function endWaitsServedBy(
  tx: BookingTransaction,
  visits: readonly Appointment[],
  before?: Appointment,
): Promise<void> {
  const entries = await allEntries(tx);
  if (entries.length === 0) return;

  const { time_zone: zone } = await readSettings(tx);
  for (const visit of visits.filter(({ state }) => state === 'confirmed')) {
    const date = dateInZone(zone, visit.startsAtMs);
    const wasOnDate = before !== undefined && dateInZone(zone, before.startsAtMs) === date;
    const served = entries
      .filter((entry) => entry.date === date && hasAwaitedServices(visit, entry))
      .filter((entry) => !(wasOnDate && hasAwaitedServices(before, entry)));
    if (served.length === 0) continue;

    const ownIds = await idsOfPerson(tx, visit.customerId);
    for (const entry of served) {
      if (ownIds.includes(entry.customer_id)) await endWait(tx, entry, visit);
    }
  }
}

function hasAwaitedServices(visit: Appointment, { choice }: Entry): boolean {
  const awaitedIds: number[] = JSON.parse(choice).service_ids;
  const bookedIds = servicesOf(visit).map(({ id }) => id);
  return awaitedIds.every((id) => bookedIds.includes(id));
}

/** Until a guest has opened its link, each request has a record of its own, with their name and address. */
async function idsOfPerson(from: BookingDatabaseReader, customerId: number): Promise<number[]> {
  const family = await familyOf(from, customerId);
  const customer = family.find(({ id }) => id === customerId);
  return customer === undefined ? [] : idsOf(family.filter((member) => isSameName(member, customer)));
}

async function endWait(tx: BookingTransaction, entry: Entry, visit: Appointment): Promise<void> {
  const { date, offer_id: offerId } = entry;
  // Another of the visits may have ended it already.
  if ((await deleteEntry(tx, entry.id)) === undefined) return;

  const offer = offerId === null ? undefined : await findAppointment(tx, offerId);
  if (offer !== undefined) await dropHold(tx, offer);
  await removeUnusedGuest(tx, entry.customer_id);

  if (entry.is_confirmed === 1)
    await tx.enqueue(WaitEndedMailJob, { id: visit.id, date, hadOffer: offer !== undefined });
}
