import type { Insertable, Selectable } from 'holdfast';
import type { Calendar } from '../../contracts/desk.ts';
import type { Appointment } from '../core/appointment.ts';
import { limits } from '../limits.ts';
import { allAppointments } from './appointment-rows.ts';
import type { BookingDatabase, BookingDatabaseReader, BookingTransaction } from './database.ts';
import type { BookingTables } from './schema.ts';

export type Entry = Selectable<BookingTables['waiting']>;

export const findEntry = (from: BookingDatabaseReader, id: number): Promise<Entry | undefined> =>
  from
    .selectFrom('waiting')
    .selectAll()
    .where('id', '=', id)
    .where('offer_id', 'is', null)
    .executeTakeFirst();

/** Takes the person to whom this hold was offered off the waiting list. */
export async function closeOffer(tx: BookingTransaction, { id }: Appointment): Promise<void> {
  await tx.deleteFrom('waiting').where('offer_id', '=', id).execute();
}

/** Lets the person to whom this hold was offered wait on, in the place that they had. */
export async function voidOffer(
  tx: BookingTransaction,
  { id, startsAtMs }: Appointment,
  { isOfferedAgain = true } = {},
): Promise<void> {
  await tx
    .updateTable('waiting')
    .set({ offer_id: null, withdrawn_start_ms: isOfferedAgain ? null : startsAtMs })
    .where('offer_id', '=', id)
    .execute();
}

export async function isAnybodyWaiting(from: BookingDatabaseReader): Promise<boolean> {
  return (await from.selectFrom('waiting').select('id').limit(1).executeTakeFirst()) !== undefined;
}

export const addEntry = (
  tx: BookingTransaction,
  entry: Insertable<BookingTables['waiting']>,
): Promise<Entry> => tx.insertInto('waiting').values(entry).returningAll().executeTakeFirstOrThrow();

export async function updateEntry(
  tx: BookingTransaction,
  id: number,
  values: Partial<Entry>,
): Promise<void> {
  await tx.updateTable('waiting').set(values).where('id', '=', id).execute();
}

export const allEntries = (from: BookingDatabaseReader): Promise<Entry[]> =>
  from.selectFrom('waiting').selectAll().execute();

export const entriesOf = (from: BookingDatabaseReader, customerIds: readonly number[]): Promise<Entry[]> =>
  from.selectFrom('waiting').selectAll().where('customer_id', 'in', customerIds).orderBy('date').execute();

export const deleteEntry = (
  tx: BookingTransaction,
  id: number,
): Promise<Pick<Entry, 'customer_id'> | undefined> =>
  tx.deleteFrom('waiting').where('id', '=', id).returning('customer_id').executeTakeFirst();

export const entriesToServe = (from: BookingDatabaseReader): Promise<Entry[]> =>
  from
    .selectFrom('waiting')
    .selectAll()
    .where('is_confirmed', '=', 1)
    .where('offer_id', 'is', null)
    .orderBy('id')
    .limit(limits.waitingServedMax)
    .execute();

export const openOffers = (from: BookingDatabaseReader): Promise<Appointment[]> =>
  allAppointments(from)
    .where('id', 'in', (eb) => eb.selectFrom('waiting').select('offer_id'))
    .execute();

export const waitingOnDates = (
  database: BookingDatabase,
  from: string,
  to: string,
): Promise<Calendar['waiting']> =>
  database
    .selectFrom('waiting')
    .innerJoin('customers', 'customers.id', 'customer_id')
    .select(['waiting.id', 'date', 'customer_id', 'name as customer'])
    .where('date', '>=', from)
    .where('date', '<=', to)
    .where('is_confirmed', '=', 1)
    .where('offer_id', 'is', null)
    .orderBy('waiting.id')
    .execute();

export async function deleteEntriesOf(
  tx: BookingTransaction,
  customerIds: readonly number[],
): Promise<void> {
  await tx.deleteFrom('waiting').where('customer_id', 'in', customerIds).execute();
}
