import { sql } from 'holdfast';
import type { Appointment } from '../core/appointment.ts';
import { appointmentColumns } from './appointment-rows.ts';
import type { BookingDatabaseReader } from './database.ts';

/** The confirmed visits that ended by a time, of one barber or of all. */
export interface UnmarkedScope {
  readonly untilMs: number;
  readonly barberId: number | undefined;
}

function unmarkedIn(from: BookingDatabaseReader, { untilMs, barberId }: UnmarkedScope) {
  // The partial index is used only if the state is a literal.
  const all = from
    .selectFrom('appointments')
    .where(sql<boolean>`state = 'confirmed'`)
    .where('ends_at_ms', '<=', untilMs);
  return barberId === undefined ? all : all.where('employee_id', '=', barberId);
}

export async function countUnmarked(from: BookingDatabaseReader, scope: UnmarkedScope): Promise<number> {
  const { count } = await unmarkedIn(from, scope)
    .select((eb) => eb.fn.countAll().as('count'))
    .executeTakeFirstOrThrow();
  return Number(count);
}

export const oldestUnmarked = (
  from: BookingDatabaseReader,
  scope: UnmarkedScope,
  count: number,
): Promise<Appointment[]> =>
  unmarkedIn(from, scope).select(appointmentColumns).orderBy('ends_at_ms').limit(count).execute();
