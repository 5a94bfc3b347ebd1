import { finishedAppointmentStates } from '../../contracts/states.ts';
import { refusalError } from '../../responses.ts';
import { isOwner } from '../../tokens.ts';
import type { Appointment } from '../core/appointment.ts';
import { dateInZone, periodOfDates } from '../dates.ts';
import { readSettings } from '../store/catalog.ts';
import type { BookingDatabaseReader } from '../store/database.ts';
import { type ChangeContext, nowMsOf } from './context.ts';

/** Call it before a visit's time, barber, services, price or state changes, unless the visit must be open. */
export async function requireUnlocked(
  from: BookingDatabaseReader,
  visit: Appointment,
  context: ChangeContext,
): Promise<void> {
  const { user } = context;
  if (!finishedAppointmentStates.includes(visit.state) || (user !== undefined && isOwner(user))) return;

  const { books_locked: isLocked, time_zone: zone } = await readSettings(from);
  const today = periodOfDates(zone, dateInZone(zone, nowMsOf(context)));
  if (isLocked && visit.startsAtMs < today.startsAtMs) throw refusalError('books_locked');
}
