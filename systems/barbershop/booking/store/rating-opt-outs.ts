import type { BookingDatabaseReader, BookingTransaction } from './database.ts';

export async function hasRatingOptOut(
  from: BookingDatabaseReader,
  customerIds: readonly number[],
): Promise<boolean> {
  if (customerIds.length === 0) return false;
  const rows = await from
    .selectFrom('rating_opt_outs')
    .selectAll()
    .where('customer_id', 'in', customerIds)
    .execute();
  return rows.length > 0;
}

export async function addRatingOptOut(tx: BookingTransaction, customerId: number): Promise<void> {
  await tx
    .insertInto('rating_opt_outs')
    .values({ customer_id: customerId })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
}

export async function deleteRatingOptOut(tx: BookingTransaction, customerId: number): Promise<void> {
  await tx.deleteFrom('rating_opt_outs').where('customer_id', '=', customerId).execute();
}

export async function moveRatingOptOut(
  tx: BookingTransaction,
  fromId: number,
  intoId: number,
): Promise<void> {
  if (!(await hasRatingOptOut(tx, [fromId]))) return;
  await deleteRatingOptOut(tx, fromId);
  await addRatingOptOut(tx, intoId);
}
