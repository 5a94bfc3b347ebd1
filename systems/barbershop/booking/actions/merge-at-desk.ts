import { isGuest } from '../../contracts/states.ts';
import { enforce, refusalError } from '../../responses.ts';
import { isHold } from '../core/appointment.ts';
import { type MergePlan, planMerge } from '../core/merging.ts';
import { addAlias } from '../store/aliases.ts';
import { openAppointmentsOf } from '../store/appointments.ts';
import { type CustomerRow, requireCustomer, updateCustomer } from '../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { isUserPendingDeletion } from '../store/deletions.ts';
import { moveDevices, revokeDevices } from '../store/devices.ts';
import { readPhoneKeys } from '../store/duplicates.ts';
import { hasKeptBlock } from '../store/kept-blocks.ts';
import { deleteEntriesOf, deleteEntry, entriesOf } from '../store/waiting.ts';
import { keepBlock } from './block.ts';
import type { BookingContext } from './context.ts';
import { replaceLinks } from './links.ts';
import { absorbGuest } from './merge.ts';

export async function readMergePlan(
  from: BookingDatabaseReader,
  id: number,
  otherId: number,
): Promise<MergePlan<CustomerRow>> {
  const chosen = await readWithBlock(from, id);
  const other = await readWithBlock(from, otherId);
  const plan = enforce(planMerge(chosen, other, await readPhoneKeys(from)));
  if (await isUserPendingDeletion(from, plan.merged.id)) throw refusalError('merge_during_deletion');

  // A guest who confirmed that hold would gain access to the merged record.
  const moving = plan.readdressed?.email ? await openAppointmentsOf(from, plan.readdressed.id) : [];
  if (moving.some(isHold)) throw refusalError('merge_with_hold');
  return plan;
}

async function readWithBlock(from: BookingDatabaseReader, id: number): Promise<CustomerRow> {
  const customer = await requireCustomer(from, id);
  return (await hasKeptBlock(from, customer)) ? { ...customer, is_blocked: 1 } : customer;
}

/** Makes one record of two. Staff name who gains access, which may have changed since their preview. */
export async function mergeAtDesk(
  tx: BookingTransaction,
  { merged, removed, readdressed, access }: MergePlan<CustomerRow>,
  knownAccess: string,
  context: BookingContext,
): Promise<CustomerRow> {
  if (access !== '' && knownAccess !== access) throw refusalError('merge_access_unknown', access);

  await addAlias(tx, merged.id);
  await addAlias(tx, removed.id);
  await dropRepeatedEntries(tx, removed.id, merged.id);

  if (readdressed !== undefined) {
    const withNewAddress = { ...readdressed, email: merged.email };
    await keepBlock(tx, readdressed.id);
    await updateCustomer(tx, withNewAddress);
    await replaceLinks(tx, withNewAddress, context);
  }

  await updateCustomer(tx, { ...merged, locale: merged.locale ?? removed.locale });
  // The holder of an account signs in instead.
  if (isGuest(merged.id)) await moveDevices(tx, removed.id, merged.id);
  await absorbGuest(tx, removed.id, merged.id);

  if (merged.is_blocked === 1) {
    await revokeDevices(tx, [merged.id]);
    await deleteEntriesOf(tx, [merged.id]);
  }
  return merged;
}

/** A person waits for a day only once. */
async function dropRepeatedEntries(
  tx: BookingTransaction,
  removedId: number,
  keptId: number,
): Promise<void> {
  const kept = (await entriesOf(tx, [keptId])).filter((entry) => entry.is_confirmed === 1);
  for (const { id, date } of await entriesOf(tx, [removedId])) {
    if (kept.some((entry) => entry.date === date)) await deleteEntry(tx, id);
  }
}
