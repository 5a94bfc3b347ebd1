import type { Roster, StaffMember } from '../../contracts/access.ts';
import type { BookingDatabaseReader, BookingTransaction } from './database.ts';

// An imported visit may name a barber who left before the move, and so has no account.

/** Their ids lie above those of all accounts. Negative ids would be taken for guests. */
const idOffset = 1_000_000_000;

export const isFormerBarber = (id: number): boolean => id > idOffset;

export async function readFormerBarbers(from: BookingDatabaseReader): Promise<StaffMember[]> {
  const rows = await from.selectFrom('former_barbers').selectAll().orderBy('id').execute();
  return rows.map(({ id, name }) => ({
    id: idOffset + id,
    name,
    rating: '0.0',
    is_owner: false,
    has_left: true,
    is_trusted: false,
  }));
}

export const withFormerBarbers = async (from: BookingDatabaseReader, roster: Roster): Promise<Roster> => ({
  ...roster,
  staff: [...roster.staff, ...(await readFormerBarbers(from))],
});

export async function addFormerBarber(tx: BookingTransaction, name: string): Promise<number> {
  const { id } = await tx
    .insertInto('former_barbers')
    .values({ name })
    .returning('id')
    .executeTakeFirstOrThrow();
  return idOffset + id;
}

export async function deleteFormerBarber(tx: BookingTransaction, id: number): Promise<void> {
  await tx
    .deleteFrom('former_barbers')
    .where('id', '=', id - idOffset)
    .execute();
}
