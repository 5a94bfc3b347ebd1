import { digestOf } from '../../quotas.ts';
import { refusalError } from '../../responses.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../appointments.ts';
import { ExpiryJob } from '../jobs.ts';
import { limits } from '../limits.ts';
import { type CustomerRow, findCustomer } from './customers.ts';
import { householdOf } from './families.ts';

export async function requireNotBlocked(from: BookingDatabaseReader, id: number): Promise<void> {
  const household = await householdOf(from, id);
  const isBlocked =
    household.some((member) => member.is_blocked === 1) ||
    (await hasKeptBlock(
      from,
      household.find((member) => member.id === id),
    ));
  if (isBlocked) throw refusalError('blocked');
}

/** Call it before a record is deleted. Its block stays for a while, as a digest of the mailbox. */
export async function keepBlock(tx: BookingTransaction, customerId: number): Promise<void> {
  const customer = await findCustomer(tx, customerId);
  if (customer?.is_blocked !== 1 || customer.mailbox === null) return;

  const { id } = await tx
    .insertInto('kept_blocks')
    .values({ digest: digestOf(customer.mailbox) })
    .returning('id')
    .executeTakeFirstOrThrow();
  await tx.enqueue(ExpiryJob, { what: 'block', id }, { delayMs: limits.blockKeptMs });
}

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

export async function liftKeptBlock(tx: BookingTransaction, { mailbox }: CustomerRow): Promise<void> {
  if (mailbox !== null)
    await tx.deleteFrom('kept_blocks').where('digest', '=', digestOf(mailbox)).execute();
}

export async function expireKeptBlock(tx: BookingTransaction, id: number): Promise<void> {
  await tx.deleteFrom('kept_blocks').where('id', '=', id).execute();
}
