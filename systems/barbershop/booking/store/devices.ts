import { newLinkToken } from '../../mail/settings.ts';
import { digestOf } from '../../quotas.ts';
import { limits } from '../limits.ts';
import type { CustomerRow } from './customers.ts';
import type { BookingDatabase, BookingDatabaseReader, BookingTransaction } from './database.ts';

/** Remembers a guest's device, and returns its secret. Beyond the limit, the oldest device is forgotten. */
export async function addDevice(
  tx: BookingTransaction,
  customerId: number,
  nowMs: number,
): Promise<string> {
  const newest = tx
    .selectFrom('guest_devices')
    .select('digest')
    .where('customer_id', '=', customerId)
    .orderBy('ends_at_ms', 'desc')
    .limit(limits.devicesPerGuestMax - 1);
  await tx
    .deleteFrom('guest_devices')
    .where('customer_id', '=', customerId)
    .where('digest', 'not in', newest)
    .execute();

  const secret = newLinkToken();
  await tx
    .insertInto('guest_devices')
    .values({ digest: digestOf(secret), customer_id: customerId, ends_at_ms: nowMs + limits.deviceKeptMs })
    .execute();
  return secret;
}

export const findGuestOfDevice = (
  from: BookingDatabaseReader,
  secret: string | undefined,
  nowMs: number,
): Promise<CustomerRow | undefined> =>
  from
    .selectFrom('guest_devices')
    .innerJoin('customers', 'customers.id', 'customer_id')
    .selectAll('customers')
    .where('digest', '=', digestOf(secret ?? ''))
    .where('ends_at_ms', '>', nowMs)
    .executeTakeFirst();

export async function revokeDevices(tx: BookingTransaction, customerIds: readonly number[]): Promise<void> {
  if (customerIds.length > 0)
    await tx.deleteFrom('guest_devices').where('customer_id', 'in', customerIds).execute();
}

export async function moveDevices(tx: BookingTransaction, fromId: number, toId: number): Promise<void> {
  await tx
    .updateTable('guest_devices')
    .set({ customer_id: toId })
    .where('customer_id', '=', fromId)
    .execute();
}

export async function deleteDevice(database: BookingDatabase, secret: string): Promise<void> {
  await database.deleteFrom('guest_devices').where('digest', '=', digestOf(secret)).execute();
}

export const devicesOf = (from: BookingDatabaseReader, id: number): Promise<{ ends_at_ms: number }[]> =>
  from.selectFrom('guest_devices').select('ends_at_ms').where('customer_id', '=', id).execute();
