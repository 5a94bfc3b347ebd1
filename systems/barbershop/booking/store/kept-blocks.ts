import { digestOf } from '../../quotas.ts';
import type { CustomerRow } from './customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from './database.ts';

export const addKeptBlock = (tx: BookingTransaction, mailbox: string): Promise<{ id: number }> =>
  tx
    .insertInto('kept_blocks')
    .values({ digest: digestOf(mailbox) })
    .returning('id')
    .executeTakeFirstOrThrow();

export async function hasKeptBlock(
  from: BookingDatabaseReader,
  customer: CustomerRow | undefined,
): Promise<boolean> {
  if (!customer?.mailbox) return false;
  const kept = await from
    .selectFrom('kept_blocks')
    .select('id')
    .where('digest', '=', digestOf(customer.mailbox))
    .execute();
  return kept.length > 0;
}

export async function liftKeptBlock(tx: BookingTransaction, mailbox: string): Promise<void> {
  await tx.deleteFrom('kept_blocks').where('digest', '=', digestOf(mailbox)).execute();
}

export async function expireKeptBlock(tx: BookingTransaction, id: number): Promise<void> {
  await tx.deleteFrom('kept_blocks').where('id', '=', id).execute();
}
