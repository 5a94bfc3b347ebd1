import { finishedAppointmentStates } from '../../contracts/states.ts';
import { refusalError } from '../../responses.ts';
import { isOwner } from '../../tokens.ts';
import type { Appointment } from '../core/appointment.ts';
import { dayMs } from '../core/periods.ts';
import { dateInZone, periodOfDates } from '../dates.ts';
import { readSettings } from '../store/catalog.ts';
import type { BookingDatabaseReader } from '../store/database.ts';
import { type ChangeContext, nowMsOf } from './context.ts';

const isByOwner = ({ user }: ChangeContext): boolean => user !== undefined && isOwner(user);

/** Call it before a visit's time, barber, services, price or state changes, unless the visit must be open. */
export async function requireUnlocked(
  from: BookingDatabaseReader,
  visit: Appointment,
  context: ChangeContext,
): Promise<void> {
  if (!finishedAppointmentStates.includes(visit.state) || isByOwner(context)) return;

  const { books_locked: isLocked, time_zone: zone } = await readSettings(from);
  const today = periodOfDates(zone, dateInZone(zone, nowMsOf(context)));
  if (isLocked && visit.startsAtMs < today.startsAtMs) throw refusalError('books_locked');
}

/** Call it before a visit is entered at a time, or moved to it. */
export async function requireUnlockedTime(
  from: BookingDatabaseReader,
  startsAtMs: number,
  context: ChangeContext,
): Promise<void> {
  if (startsAtMs >= nowMsOf(context) - dayMs || isByOwner(context)) return;

  const { books_locked: isLocked } = await readSettings(from);
  if (isLocked) throw refusalError('time_locked');
}
