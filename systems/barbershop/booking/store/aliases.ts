import type { BookingDatabaseReader, BookingTransaction } from './database.ts';
import type { BookingTables } from './schema.ts';

type Alias = BookingTables['customer_aliases'];

export const readAliases = (from: BookingDatabaseReader): Promise<Alias[]> =>
  from.selectFrom('customer_aliases').selectAll().execute();

export const aliasesOf = (from: BookingDatabaseReader, id: number): Promise<Alias[]> =>
  from.selectFrom('customer_aliases').selectAll().where('customer_id', '=', id).execute();

/** Keeps the details that a record has now. They follow it into any record that it is merged into. */
export async function addAlias(tx: BookingTransaction, id: number): Promise<void> {
  const details = ['name', 'email', 'phone', 'imported_number'] as const;
  const record = tx.selectFrom('customers').select(['id as customer_id', 'id as former_id', ...details]);
  await tx
    .insertInto('customer_aliases')
    .columns(['customer_id', 'former_id', ...details])
    .expression(record.where('id', '=', id))
    .execute();
}
