import { HoldfastError } from 'holdfast';
import type { Clock } from 'holdfast/host';
import type { Action } from 'holdfast/transactions';
import { type UserDeletion, userDeletionActionDefaults } from '../deletion/wire.ts';
import {
  type BookingDatabaseReader,
  type BookingTransaction,
  eraseAppointmentsOf,
  openAppointmentsOf,
  setAppointmentState,
} from './appointments.ts';
import type { BookingSagaClients } from './sagas.ts';
import type { BookingTables } from './schema.ts';

export interface BookingUserDeletionDependencies {
  readonly sagas: BookingSagaClients;
  readonly clock: Clock;
}

/** The booking service's actions for account deletion by two-phase commit and by saga. */
export function bookingUserDeletionActions(
  parts: BookingUserDeletionDependencies,
): Record<string, Action<UserDeletion, BookingTables>> {
  return {
    'delete-account': {
      ...userDeletionActionDefaults,
      async prepare({ tx, input }) {
        const open = await openAppointmentsOf(tx, input.userId);
        if (open.some(({ endsAtMs }) => endsAtMs > parts.clock.wallMs()))
          throw new HoldfastError('aborted', 'The user has upcoming appointments.');
      },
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
  { sagas, clock }: BookingUserDeletionDependencies,
): Promise<void> {
  for (const appointment of await openAppointmentsOf(tx, userId)) {
    const isRequested = appointment.state === 'requested';
    if (isRequested) await sagas.booking.signal(appointment.transactionId, 'reply', 'cancelled', { tx });
    if (isRequested || appointment.endsAtMs > clock.wallMs())
      await setAppointmentState(tx, appointment, 'cancelled');
  }
  await eraseAppointmentsOf(tx, userId);
  await tx.deleteFrom('working_hours').where('employee_id', '=', userId).execute();
  await tx.deleteFrom('booking_stops').where('user_id', '=', userId).execute();
  await tx
    .insertInto('erased_users')
    .values({ user_id: userId })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
}

const isIn =
  (table: 'erased_users' | 'booking_stops') =>
  async (from: BookingDatabaseReader, userId: number): Promise<boolean> =>
    (await from.selectFrom(table).select('user_id').where('user_id', '=', userId).execute()).length > 0;

export const isUserErased = isIn('erased_users');

/** Whether a deletion of the user is in its grace period. */
export const isUserPendingDeletion = isIn('booking_stops');
