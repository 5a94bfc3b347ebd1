import { refusalError } from '../../responses.ts';
import type { Appointment } from '../core/appointment.ts';
import { RatingJob } from '../jobs.ts';
import { writeAppointment } from '../store/appointment-writes.ts';
import { addToRatingTotals } from '../store/barbers.ts';
import type { BookingTransaction } from '../store/database.ts';

/** Adds `count` ratings with `sum` stars to a barber's totals, and has authen told of them. */
export async function addRatings(
  tx: BookingTransaction,
  employeeId: number,
  { sum, count }: { readonly sum: number; readonly count: number },
): Promise<void> {
  const totals = await addToRatingTotals(tx, employeeId, sum, count);

  await tx.enqueue(RatingJob, totals);
}

export async function rateVisit(
  tx: BookingTransaction,
  appointment: Appointment,
  stars: number,
): Promise<void> {
  const { id, state, employeeId, stars: given } = appointment;
  if (state !== 'completed') throw refusalError('not_completed');
  if (given !== null) throw refusalError('rated_already');

  await writeAppointment(tx, id, { stars });
  await addRatings(tx, employeeId, { sum: stars, count: 1 });
}
