import type { BookingTransaction } from './appointments.ts';
import { RatingJob } from './jobs.ts';

/** Adds `count` ratings with `sum` stars to a barber's totals, and has authen told of them. */
export async function addRatings(
  tx: BookingTransaction,
  employeeId: number,
  { sum, count }: { readonly sum: number; readonly count: number },
): Promise<void> {
  const totals = await tx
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

  await tx.enqueue(RatingJob, totals);
}
