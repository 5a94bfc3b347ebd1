import type { CustomerRow } from './customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from './database.ts';

const tables = ['rating_opt_outs', 'text_opt_outs'] as const;
export type OptOutTable = (typeof tables)[number];

export async function hasOptOut(
  from: BookingDatabaseReader,
  table: OptOutTable,
  customerIds: readonly number[],
): Promise<boolean> {
  if (customerIds.length === 0) return false;
  const rows = await from.selectFrom(table).selectAll().where('customer_id', 'in', customerIds).execute();
  return rows.length > 0;
}

export async function addOptOut(
  tx: BookingTransaction,
  table: OptOutTable,
  customerId: number,
): Promise<void> {
  await tx
    .insertInto(table)
    .values({ customer_id: customerId })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
}

export async function deleteOptOut(
  tx: BookingTransaction,
  table: OptOutTable,
  customerId: number,
): Promise<void> {
  await tx.deleteFrom(table).where('customer_id', '=', customerId).execute();
}

export async function deleteOptOutsOf(tx: BookingTransaction, customerId: number): Promise<void> {
  for (const table of tables) await deleteOptOut(tx, table, customerId);
}

export async function moveOptOuts(tx: BookingTransaction, fromId: number, intoId: number): Promise<void> {
  for (const table of tables) {
    if (await hasOptOut(tx, table, [fromId])) await addOptOut(tx, table, intoId);
  }
  await deleteOptOutsOf(tx, fromId);
}

export const phonesWithTextOptOut = (from: BookingDatabaseReader): Promise<{ phone: string }[]> =>
  from
    .selectFrom('text_opt_outs')
    .innerJoin('customers', 'customers.id', 'customer_id')
    .select('phone')
    .distinct()
    .execute();

export const customersWithOptOut = (
  from: BookingDatabaseReader,
  table: OptOutTable,
): Promise<CustomerRow[]> =>
  from
    .selectFrom('customers')
    .selectAll()
    .where('id', 'in', from.selectFrom(table).select('customer_id'))
    .execute();
