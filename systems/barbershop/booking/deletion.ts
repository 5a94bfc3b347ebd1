import { HoldfastError } from 'holdfast';
import type { Action } from 'holdfast/transactions';
import type { RefusalCode } from '../contracts/refusals.ts';
import { ScrubJob, scrubJobOptions } from '../deletion/scrub.ts';
import { type UserDeletion, userDeletionActionDefaults } from '../deletion/wire.ts';
import { refusalError } from '../responses.ts';
import {
  type Appointment,
  type BookingDatabaseReader,
  type BookingTransaction,
  enqueueBarberMail,
  eraseAppointmentsOf,
  openAppointmentsOf,
  setAppointmentState,
} from './appointments.ts';
import { type BookingContext, type ChangeContext, nowMsOf } from './context.ts';
import { keepBlock } from './customers/blocking.ts';
import { revokeDevices } from './customers/devices.ts';
import { familyOf } from './customers/families.ts';
import { dropHold, voidOffer } from './holds.ts';
import type { BookingTables } from './schema.ts';
import { fetchMode } from './shop/catalog.ts';
import { removeHours } from './shop/working-time.ts';

/** The booking service's actions for account deletion by two-phase commit and by saga. */
export function bookingUserDeletionActions(
  parts: BookingContext,
): Record<string, Action<UserDeletion, BookingTables>> {
  return {
    'delete-account': {
      ...userDeletionActionDefaults,
      prepare: ({ tx, input }) => requireNothingUpcoming(tx, input.userId, parts, 'user_has_bookings'),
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

/** Removes booking's data about a user, who may have been a customer, a barber, or both. */
export async function eraseUser(
  tx: BookingTransaction,
  userId: number,
  context: BookingContext,
): Promise<void> {
  if (await isUserErased(tx, userId)) return;

  const erase = await erasureOfMode(context);
  const relatives = (await familyOf(tx, userId)).filter(({ id }) => id < 0);
  await erase(tx, userId, context);
  // A relative with an upcoming appointment stays, and can be deleted by its link.
  for (const { id } of relatives) {
    if (!(await hasUpcomingBooking(tx, id, context))) await erase(tx, id, context);
  }

  await tx.updateTable('customers').set({ guardian_id: null }).where('guardian_id', '=', userId).execute();
  for (const table of ['feeds', 'ratings', 'muted_barbers'] as const)
    await tx.deleteFrom(table).where('employee_id', '=', userId).execute();
  await tx.deleteFrom('booking_stops').where('user_id', '=', userId).execute();
  await tx
    .insertInto('erased_users')
    .values({ user_id: userId })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
}

/** Removes the data about customers without an account. */
export async function eraseGuests(
  tx: BookingTransaction,
  ids: readonly number[],
  context: BookingContext,
): Promise<void> {
  const erase = await erasureOfMode(context);
  for (const id of ids) {
    await requireNothingUpcoming(tx, id, context, 'guest_has_bookings');
    await erase(tx, id, context);
  }
}

async function requireNothingUpcoming(
  tx: BookingTransaction,
  id: number,
  context: ChangeContext,
  refusal: RefusalCode,
): Promise<void> {
  if (await hasUpcomingBooking(tx, id, context)) throw refusalError(refusal);
}

async function hasUpcomingBooking(
  tx: BookingTransaction,
  id: number,
  context: ChangeContext,
): Promise<boolean> {
  const open = await openAppointmentsOf(tx, id);
  return open.some(({ endsAtMs, heldUntilMs }) => heldUntilMs === null && endsAtMs > nowMsOf(context));
}

type Erasure = (tx: BookingTransaction, id: number, context: ChangeContext) => Promise<void>;

/** An erasure cannot be undone, so it waits for authen rather than assume a mode. */
async function erasureOfMode(context: BookingContext): Promise<Erasure> {
  const mode = await fetchMode(context);
  if (mode === undefined)
    throw new HoldfastError('unavailable', 'Accounts cannot be reached: try again in a moment.');
  return mode === 'managed' ? eraseKeepingBooks : eraseWithAppointments;
}

const eraseWithAppointments: Erasure = async (tx, id, context) => {
  await removeRecords(tx, id);
  for (const appointment of await openAppointmentsOf(tx, id)) await release(tx, appointment, context);

  await eraseAppointmentsOf(tx, id);
  for (const table of ['working_hours', 'hours_history', 'blocks'] as const)
    await tx.deleteFrom(table).where('employee_id', '=', id).execute();
};

/** The person goes, and the books stay. So do a barber's upcoming bookings, until staff decide on them. */
const eraseKeepingBooks: Erasure = async (tx, id, context) => {
  await removeRecords(tx, id);
  for (const appointment of await openAppointmentsOf(tx, id)) {
    if (appointment.customerId === id || appointment.heldUntilMs !== null)
      await release(tx, appointment, context);
  }

  await tx
    .updateTable('appointments')
    .set({ note: '', cancel_reason: '', token: null, request_key: null, booked_from: null })
    .where('customer_id', '=', id)
    .execute();
  await removeHours(tx, id, nowMsOf(context));
  await tx.updateTable('blocks').set({ reason: '' }).where('employee_id', '=', id).execute();
  await tx
    .deleteFrom('blocks')
    .where('employee_id', '=', id)
    .where('starts_at_ms', '>', nowMsOf(context))
    .execute();
  await tx.enqueue(ScrubJob, {}, scrubJobOptions);
};

async function removeRecords(tx: BookingTransaction, id: number): Promise<void> {
  await keepBlock(tx, id);
  await revokeDevices(tx, [id]);
  await tx.deleteFrom('customers').where('id', '=', id).execute();
  await tx.deleteFrom('waiting').where('customer_id', '=', id).execute();
  await tx.deleteFrom('booking_failed_mails').where('person_id', '=', id).execute();
}

/** Frees an appointment's time. Unlike a cancellation it posts no notice, because the chat is deleted too. */
async function release(
  tx: BookingTransaction,
  appointment: Appointment,
  context: ChangeContext,
): Promise<void> {
  const { state, transactionId, heldUntilMs, endsAtMs } = appointment;
  const isRequested = state === 'requested';
  if (isRequested && transactionId !== '')
    await context.sagas.booking.signal(transactionId, 'reply', 'cancelled', { tx });

  if (heldUntilMs !== null) {
    await voidOffer(tx, appointment);
    await dropHold(tx, appointment);
  } else if (isRequested || endsAtMs > nowMsOf(context)) {
    await setAppointmentState(tx, appointment, 'cancelled');
    await enqueueBarberMail(tx, appointment, 'cancelled', context);
  }
}

const isIn =
  (table: 'erased_users' | 'booking_stops') =>
  async (from: BookingDatabaseReader, userId: number): Promise<boolean> =>
    (await from.selectFrom(table).select('user_id').where('user_id', '=', userId).execute()).length > 0;

export const isUserErased = isIn('erased_users');

/** Whether a deletion of the user is in its grace period. */
export const isUserPendingDeletion = isIn('booking_stops');
