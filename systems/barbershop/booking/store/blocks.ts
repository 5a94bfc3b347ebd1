import type { AppointmentSlot } from '../../contracts/hours.ts';
import type { BlockedTime } from '../core/free-times.ts';
import type { BookingDatabaseReader, BookingTransaction } from './database.ts';
import type { BookingTables } from './schema.ts';

export const blocksDuring = (
  from: BookingDatabaseReader,
  { startsAtMs, endsAtMs }: AppointmentSlot,
): Promise<BlockedTime[]> =>
  from
    .selectFrom('blocks')
    .select([
      'id',
      'employee_id as employeeId',
      'starts_at_ms as startsAtMs',
      'ends_at_ms as endsAtMs',
      'reason',
    ])
    .where('ends_at_ms', '>', startsAtMs)
    .where('starts_at_ms', '<', endsAtMs)
    .orderBy('starts_at_ms')
    .execute();

export const blocksAfter = (from: BookingDatabaseReader, nowMs: number): Promise<BlockedTime[]> =>
  blocksDuring(from, { startsAtMs: nowMs, endsAtMs: Number.MAX_SAFE_INTEGER });

/** Adds nothing if the same block exists. */
export async function addBlock(
  tx: BookingTransaction,
  row: Omit<BookingTables['blocks'], 'id'>,
): Promise<void> {
  const same = await tx
    .selectFrom('blocks')
    .select('id')
    .where((eb) => eb.and(row))
    .executeTakeFirst();
  if (same === undefined) await tx.insertInto('blocks').values(row).execute();
}

export const deleteBlock = (
  tx: BookingTransaction,
  id: number,
): Promise<{ employee_id: number | null } | undefined> =>
  tx.deleteFrom('blocks').where('id', '=', id).returning('employee_id').executeTakeFirst();
