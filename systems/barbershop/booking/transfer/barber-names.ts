import type { BookingContext } from '../actions/context.ts';
import { fetchRoster } from '../actions/roster.ts';
import { barbersWithVisits } from '../store/transfer.ts';
import { barberIdsOf, barberNameOf } from '../views.ts';
import type { Named } from './reading/names.ts';

/** The names in files of the staff, and of deleted barbers with visits. Namesakes are numbered. */
export async function fetchBarberNames(context: BookingContext): Promise<Named[]> {
  const roster = await fetchRoster(context);
  const booked = await barbersWithVisits(context.database);
  const ids = barberIdsOf(
    roster,
    booked.map((row) => row.employee_id),
  );

  return [...Map.groupBy(ids, (id) => barberNameOf(roster, id))].flatMap(([name, namesakes]) =>
    namesakes.map((id, index) => ({ id, name: namesakes.length > 1 ? `${name} (${index + 1})` : name })),
  );
}
