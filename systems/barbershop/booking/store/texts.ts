import type { Selectable } from 'holdfast';
import { limits } from '../limits.ts';
import type { BookingDatabase, BookingDatabaseReader, BookingTransaction } from './database.ts';
import type { BookingTables } from './schema.ts';

export type TextRow = Selectable<BookingTables['texts']>;

type Subject = Pick<TextRow, 'appointment_id' | 'customer_id' | 'starts_at_ms'>;

/** Adds a pending text, and deletes those that are too old to be shown. */
export async function addText(tx: BookingTransaction, subject: Subject, nowMs: number): Promise<TextRow> {
  await tx
    .deleteFrom('texts')
    .where('changed_at_ms', '<', nowMs - limits.textKeptMs)
    .execute();
  return tx
    .insertInto('texts')
    .values({ ...subject, state: 'pending', changed_at_ms: nowMs })
    .returningAll()
    .executeTakeFirstOrThrow();
}

export async function hasTextFor(
  from: BookingDatabaseReader,
  { appointment_id, starts_at_ms }: Subject,
): Promise<boolean> {
  const found = await from
    .selectFrom('texts')
    .select('id')
    .where((eb) => eb.and({ appointment_id, starts_at_ms }))
    .where('state', '!=', 'unsent')
    .executeTakeFirst();
  return found !== undefined;
}

export const findPendingText = (from: BookingDatabaseReader, id: number): Promise<TextRow | undefined> =>
  from
    .selectFrom('texts')
    .selectAll()
    .where((eb) => eb.and({ id, state: 'pending' as const }))
    .executeTakeFirst();

export async function updatePendingText(
  database: Pick<BookingDatabase, 'updateTable'>,
  id: number,
  values: Partial<TextRow>,
): Promise<void> {
  await database
    .updateTable('texts')
    .set(values)
    .where((eb) => eb.and({ id, state: 'pending' as const }))
    .execute();
}

export async function countSentTexts(from: BookingDatabaseReader, sinceMs: number): Promise<number> {
  const { count } = await from
    .selectFrom('texts')
    .select((eb) => eb.fn.countAll().as('count'))
    .where('state', '=', 'sent')
    .where('changed_at_ms', '>=', sinceMs)
    .executeTakeFirstOrThrow();
  return Number(count);
}

/** The latest reminders that were withheld or have failed. */
export const textsWithProblems = (from: BookingDatabaseReader, sinceMs: number) =>
  from
    .selectFrom('texts')
    .innerJoin('customers', 'customers.id', 'customer_id')
    .select(['texts.id', 'customers.id as customer_id', 'name', 'starts_at_ms', 'state', 'problem_json'])
    .where('problem_json', 'is not', null)
    .where('changed_at_ms', '>=', sinceMs)
    .orderBy('texts.id', 'desc')
    .limit(limits.textsListedMax)
    .$narrowType<{ starts_at_ms: number; problem_json: string }>()
    .execute();

export const textsOf = (from: BookingDatabaseReader, customerId: number): Promise<TextRow[]> =>
  from.selectFrom('texts').selectAll().where('customer_id', '=', customerId).orderBy('id').execute();

/** The rows stay for the month's count. */
export async function anonymizeTextsOf(tx: BookingTransaction, customerId: number): Promise<void> {
  await tx
    .updateTable('texts')
    .set({ customer_id: null, appointment_id: null, starts_at_ms: null, counted_as: null })
    .where('customer_id', '=', customerId)
    .execute();
}

export async function readDailyTextsMax(from: BookingDatabaseReader): Promise<number> {
  const row = await from.selectFrom('text_settings').select('daily_max').executeTakeFirst();
  return row?.daily_max ?? limits.textsPerDayDefault;
}

export async function storeDailyTextsMax(
  database: Pick<BookingDatabase, 'insertInto'>,
  dailyMax: number,
): Promise<void> {
  await database
    .insertInto('text_settings')
    .values({ id: 1, daily_max: dailyMax })
    .onConflict((conflict) => conflict.column('id').doUpdateSet({ daily_max: dailyMax }))
    .execute();
}
