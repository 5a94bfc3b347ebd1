import type { BookingDatabase, BookingDatabaseReader, BookingTransaction } from './database.ts';

export const addToRatingTotals = (
  tx: BookingTransaction,
  employeeId: number,
  sum: number,
  count: number,
): Promise<{ id: number; sum: number; count: number }> =>
  tx
    .insertInto('ratings')
    .values({ employee_id: employeeId, sum, count })
    .onConflict((conflict) =>
      conflict.column('employee_id').doUpdateSet((eb) => ({
        sum: eb('ratings.sum', '+', sum),
        count: eb('ratings.count', '+', count),
      })),
    )
    .returning(['employee_id as id', 'sum', 'count'])
    .executeTakeFirstOrThrow();

export const findFeedOf = (
  from: BookingDatabaseReader,
  id: number,
): Promise<{ token: string } | undefined> =>
  from.selectFrom('feeds').select('token').where('employee_id', '=', id).executeTakeFirst();

export async function storeFeed(database: BookingDatabase, id: number, token: string): Promise<void> {
  await database
    .insertInto('feeds')
    .values({ employee_id: id, token })
    .onConflict((conflict) => conflict.column('employee_id').doUpdateSet({ token }))
    .execute();
}

export async function deleteFeed(database: Pick<BookingDatabase, 'deleteFrom'>, id: number): Promise<void> {
  await database.deleteFrom('feeds').where('employee_id', '=', id).execute();
}

export const findFeedByToken = (
  from: BookingDatabaseReader,
  token: string,
): Promise<{ employee_id: number } | undefined> =>
  from.selectFrom('feeds').select('employee_id').where('token', '=', token).executeTakeFirst();

export async function wantsMails(from: BookingDatabaseReader, employeeId: number): Promise<boolean> {
  const muted = await from
    .selectFrom('muted_barbers')
    .select('employee_id')
    .where('employee_id', '=', employeeId)
    .execute();
  return muted.length === 0;
}

export async function setWantsMails(
  database: Pick<BookingDatabase, 'deleteFrom' | 'insertInto'>,
  id: number,
  isOn: boolean,
): Promise<void> {
  if (isOn) await database.deleteFrom('muted_barbers').where('employee_id', '=', id).execute();
  else
    await database
      .insertInto('muted_barbers')
      .values({ employee_id: id })
      .onConflict((conflict) => conflict.doNothing())
      .execute();
}
