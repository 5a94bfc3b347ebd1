import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { familyOf, idsOf } from '../store/families.ts';
import { addRatingOptOut, deleteRatingOptOut, hasRatingOptOut } from '../store/rating-opt-outs.ts';

/** One person reads a family's mails, so the opt-out of any member holds for all, also for later ones. */
export const wantsRatingMails = async (from: BookingDatabaseReader, customerId: number): Promise<boolean> =>
  !(await hasRatingOptOut(from, idsOf(await familyOf(from, customerId))));

export async function setWantsRatingMails(
  tx: BookingTransaction,
  customerId: number,
  isOn: boolean,
): Promise<void> {
  const change = isOn ? deleteRatingOptOut : addRatingOptOut;
  for (const { id } of await familyOf(tx, customerId)) await change(tx, id);
}
