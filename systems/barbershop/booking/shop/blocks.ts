import type { Block } from '../../contracts/desk.ts';
import type { AppointmentSlot } from '../../contracts/hours.ts';
import type { BookingDatabaseReader } from '../appointments.ts';
import { timestampsOf } from '../periods.ts';

/** A break or days off of one barber or, without `employeeId`, a time when the shop is closed. */
export interface BlockedTime extends AppointmentSlot {
  readonly id: number;
  readonly employeeId: number | null;
  readonly reason: string;
}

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

export const blocksOfBarber = (blocks: readonly BlockedTime[], barberId: number): BlockedTime[] =>
  blocks.filter(({ employeeId }) => employeeId === null || employeeId === barberId);

export const shownBlock = (block: BlockedTime): Block => ({
  id: block.id,
  employee_id: block.employeeId,
  reason: block.reason,
  ...timestampsOf(block),
});
