import type { AppointmentSlot, WorkingHoursConfig } from '../../contracts/hours.ts';
import { notFoundError } from '../../responses.ts';
import { blocksOfBarber } from '../core/free-times.ts';
import { clipPeriods, joinPeriods, totalMsOf } from '../core/periods.ts';
import { dateInZone, openPeriodsDuring, periodOfDates } from '../dates.ts';
import { blocksDuring } from './blocks.ts';
import type { BookingDatabaseReader, BookingTransaction } from './database.ts';
import { isUserErased, isUserPendingDeletion } from './deletions.ts';

export async function storeHours(
  tx: BookingTransaction,
  employeeId: number,
  given: WorkingHoursConfig,
  nowMs: number,
): Promise<void> {
  const stored = await tx
    .selectFrom('working_hours')
    .select('hours')
    .where('employee_id', '=', employeeId)
    .executeTakeFirst();
  const dates = given.dates ?? (stored && JSON.parse(stored.hours).dates);
  const hours = JSON.stringify({ ...given, dates });
  await tx
    .insertInto('working_hours')
    .values({ employee_id: employeeId, hours })
    .onConflict((conflict) => conflict.column('employee_id').doUpdateSet({ hours }))
    .execute();

  // In reports, new hours count for all of today, so that a corrected mistake leaves no trace.
  const today = periodOfDates(given.time_zone, dateInZone(given.time_zone, nowMs));
  await addVersion(tx, employeeId, today.startsAtMs, hours);
}

export async function removeHours(
  tx: BookingTransaction,
  employeeId: number,
  nowMs: number,
): Promise<void> {
  const { numDeletedRows } = await tx
    .deleteFrom('working_hours')
    .where('employee_id', '=', employeeId)
    .executeTakeFirst();
  if (numDeletedRows > 0) await addVersion(tx, employeeId, nowMs, null);
}

async function addVersion(
  tx: BookingTransaction,
  employeeId: number,
  fromMs: number,
  hours: string | null,
): Promise<void> {
  await tx
    .deleteFrom('hours_history')
    .where('employee_id', '=', employeeId)
    .where('from_ms', '>=', fromMs)
    .execute();
  await tx
    .insertInto('hours_history')
    .values({ employee_id: employeeId, from_ms: fromMs, hours })
    .execute();
}

/**
 * Returns how long a barber could be booked in a period, by the hours of each day. Their first hours also
 * count from `firstBookedDayMs`, since staff can enter visits afterwards.
 */
export async function workingMsOf(
  from: BookingDatabaseReader,
  employeeId: number,
  period: AppointmentSlot,
  firstBookedDayMs = Number.POSITIVE_INFINITY,
): Promise<number> {
  const versions = await from
    .selectFrom('hours_history')
    .selectAll()
    .where('employee_id', '=', employeeId)
    .orderBy('from_ms')
    .execute();
  const open = versions.flatMap(({ from_ms: fromMs, hours }, index) => {
    const startsAtMs = index === 0 ? Math.min(fromMs, firstBookedDayMs) : fromMs;
    const endsAtMs = versions[index + 1]?.from_ms ?? Number.POSITIVE_INFINITY;
    const [inForce] = clipPeriods([{ startsAtMs, endsAtMs }], period);
    return hours === null || inForce === undefined ? [] : openPeriodsDuring(JSON.parse(hours), inForce);
  });

  const blocks = joinPeriods(blocksOfBarber(await blocksDuring(from, period), employeeId));
  return totalMsOf(open) - totalMsOf(blocks.flatMap((block) => clipPeriods(open, block)));
}

export async function bookableHours(
  from: BookingDatabaseReader,
  employeeId: number,
): Promise<WorkingHoursConfig | undefined> {
  if (await isUserPendingDeletion(from, employeeId)) throw notFoundError('Barber');
  const row = await from
    .selectFrom('working_hours')
    .select('hours')
    .where('employee_id', '=', employeeId)
    .executeTakeFirst();
  if (row === undefined && (await isUserErased(from, employeeId))) throw notFoundError('Barber');
  return row && JSON.parse(row.hours);
}
