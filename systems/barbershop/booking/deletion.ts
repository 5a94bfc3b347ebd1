import { HoldfastError } from 'holdfast';
import type { Action } from 'holdfast/transactions';
import { type UserDeletion, userDeletionActionDefaults } from '../deletion/wire.ts';
import {
  type BookingDatabaseReader,
  type BookingTransaction,
  eraseAppointmentsOf,
  openAppointmentsOf,
  setAppointmentState,
} from './appointments.ts';
import { type ChangeContext, nowMsOf } from './context.ts';
import { findCustomer, guestsAt } from './customers/customers.ts';
import { dropHold } from './lifecycle.ts';
import type { BookingTables } from './schema.ts';

/** The booking service's actions for account deletion by two-phase commit and by saga. */
export function bookingUserDeletionActions(
  parts: ChangeContext,
): Record<string, Action<UserDeletion, BookingTables>> {
  return {
    'delete-account': {
      ...userDeletionActionDefaults,
      prepare: ({ tx, input }) =>
        requireNothingUpcoming(tx, input.userId, parts, 'The user has upcoming appointments.'),
      commit: ({ tx, input }) => eraseUser(tx, input.userId, parts),
    },
    'stop-bookings': {
      ...userDeletionActionDefaults,
      async run({ tx, input, transactionId }) {
        await tx
          .insertInto('booking_stops')
          .values({ user_id: input.userId, transaction_id: transactionId })
          .execute();
      },
      compensate: ({ tx, input, transactionId }) =>
        tx
          .deleteFrom('booking_stops')
          .where((eb) => eb.and({ user_id: input.userId, transaction_id: transactionId }))
          .execute(),
    },
    'erase-appointments': {
      ...userDeletionActionDefaults,
      run: ({ tx, input }) => eraseUser(tx, input.userId, parts),
    },
  };
}

/** Cancels the user's upcoming appointments, and removes all of booking's data about the user. */
export async function eraseUser(
  tx: BookingTransaction,
  userId: number,
  context: ChangeContext,
): Promise<void> {
  const email = (await findCustomer(tx, userId))?.email ?? null;
  await eraseCustomer(tx, userId, context);
  // An upcoming appointment under another name may be a relative's, who can delete it by its link.
  for (const { id } of await guestsAt(tx, email)) {
    if (!(await hasUpcomingBooking(tx, id, context))) await eraseCustomer(tx, id, context);
  }

  for (const table of ['working_hours', 'hours_history', 'blocks', 'feeds', 'ratings'] as const)
    await tx.deleteFrom(table).where('employee_id', '=', userId).execute();
  await tx.deleteFrom('booking_stops').where('user_id', '=', userId).execute();
  await tx
    .insertInto('erased_users')
    .values({ user_id: userId })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
}

/** Removes all data about a customer without an account. */
export async function eraseGuest(
  tx: BookingTransaction,
  id: number,
  context: ChangeContext,
): Promise<void> {
  await requireNothingUpcoming(tx, id, context, 'There are upcoming appointments. Cancel them first.');
  await eraseCustomer(tx, id, context);
}

async function requireNothingUpcoming(
  tx: BookingTransaction,
  id: number,
  context: ChangeContext,
  refusal: string,
): Promise<void> {
  if (await hasUpcomingBooking(tx, id, context)) throw new HoldfastError('aborted', refusal);
}

async function hasUpcomingBooking(
  tx: BookingTransaction,
  id: number,
  context: ChangeContext,
): Promise<boolean> {
  const open = await openAppointmentsOf(tx, id);
  return open.some(({ endsAtMs, heldUntilMs }) => heldUntilMs === null && endsAtMs > nowMsOf(context));
}

async function eraseCustomer(tx: BookingTransaction, id: number, context: ChangeContext): Promise<void> {
  await tx.deleteFrom('customers').where('id', '=', id).execute();
  await tx.deleteFrom('waiting').where('customer_id', '=', id).execute();

  for (const appointment of await openAppointmentsOf(tx, id)) {
    const { state, transactionId, heldUntilMs, endsAtMs } = appointment;
    const isRequested = state === 'requested';
    if (isRequested && transactionId !== '')
      await context.sagas.booking.signal(transactionId, 'reply', 'cancelled', { tx });
    if (heldUntilMs !== null) await dropHold(tx, appointment);
    else if (isRequested || endsAtMs > nowMsOf(context))
      await setAppointmentState(tx, appointment, 'cancelled');
  }
  await eraseAppointmentsOf(tx, id);
}

const isIn =
  (table: 'erased_users' | 'booking_stops') =>
  async (from: BookingDatabaseReader, userId: number): Promise<boolean> =>
    (await from.selectFrom(table).select('user_id').where('user_id', '=', userId).execute()).length > 0;

export const isUserErased = isIn('erased_users');

/** Whether a deletion of the user is in its grace period. */
export const isUserPendingDeletion = isIn('booking_stops');
