import { HoldfastError } from 'holdfast';
import type { Action } from 'holdfast/transactions';
import type { RefusalCode } from '../../contracts/refusals.ts';
import { isGuest } from '../../contracts/states.ts';
import { scheduleScrub } from '../../deletion/scrub.ts';
import { type UserDeletion, userDeletionActionDefaults } from '../../deletion/wire.ts';
import { refusalError } from '../../responses.ts';
import { type Appointment, isHold } from '../core/appointment.ts';
import { rulesOfMode } from '../core/modes.ts';
import { DeletionMailJob } from '../jobs.ts';
import { writeAppointmentsOf } from '../store/appointment-writes.ts';
import { openAppointmentsOf } from '../store/appointments.ts';
import type { BookingTransaction } from '../store/database.ts';
import {
  anonymizeBlocksOf,
  deleteCustomer,
  deleteWorkingTimeOf,
  isUserErased,
  markUserErased,
  resumeBookings,
  stopBookings,
} from '../store/deletions.ts';
import { familyOf } from '../store/families.ts';
import { deleteFormerBarber } from '../store/former-barbers.ts';
import { removeHours } from '../store/hours.ts';
import type { BookingTables } from '../store/schema.ts';
import { voidOffer } from '../store/waiting.ts';
import { keepBlock } from './block.ts';
import {
  enqueueBarberMail,
  enqueueJointMails,
  eraseAppointmentsOf,
  setAppointmentState,
} from './changes.ts';
import { type BookingContext, type ChangeContext, nowMsOf } from './context.ts';
import { dropHold } from './holds.ts';
import { removeCalendarsOf } from './private-calendars.ts';
import { fetchMode } from './roster.ts';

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
        await stopBookings(tx, input.userId, transactionId);
        if (!input.graceS) return;

        const erasesAtMs = Math.round(nowMsOf(parts) + input.graceS * 1_000);
        await tx.enqueue(DeletionMailJob, { userId: input.userId, erasesAtMs });
      },
      compensate: ({ tx, input, transactionId }) => resumeBookings(tx, input.userId, transactionId),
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
  const relatives = (await familyOf(tx, userId)).filter(({ id }) => isGuest(id));
  await erase(tx, userId, context);
  // A relative with an upcoming appointment stays, and can be deleted by its link.
  for (const { id } of relatives) {
    if (!(await hasUpcomingBooking(tx, id, context))) await erase(tx, id, context);
  }

  await removeCalendarsOf(tx, userId);
  await markUserErased(tx, userId);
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
  return open.some((each) => !isHold(each) && each.endsAtMs > nowMsOf(context));
}

type Erasure = (tx: BookingTransaction, id: number, context: ChangeContext) => Promise<void>;

/** An erasure cannot be undone, so it waits for authen rather than assume a mode. */
async function erasureOfMode(context: BookingContext): Promise<Erasure> {
  const mode = await fetchMode(context);
  if (mode === undefined)
    throw new HoldfastError('unavailable', 'Accounts cannot be reached: try again in a moment.');
  return rulesOfMode(mode).keepsBooks ? eraseKeepingBooks : eraseWithAppointments;
}

const eraseWithAppointments: Erasure = async (tx, id, context) => {
  await removeRecords(tx, id);
  await release(tx, await openAppointmentsOf(tx, id), context);

  await eraseAppointmentsOf(tx, id);
  await deleteWorkingTimeOf(tx, id);
};

/** The person goes, and the books stay. So do a barber's upcoming bookings, until staff decide on them. */
const eraseKeepingBooks: Erasure = async (tx, id, context) => {
  await removeRecords(tx, id);
  const open = await openAppointmentsOf(tx, id);
  await release(
    tx,
    open.filter((each) => each.customerId === id || isHold(each)),
    context,
  );

  await writeAppointmentsOf(tx, id, {
    note: '',
    staffNote: '',
    cancelReason: '',
    token: null,
    requestKey: null,
    bookedFrom: null,
  });
  await removeHours(tx, id, nowMsOf(context));
  await anonymizeBlocksOf(tx, id, nowMsOf(context));
  await scheduleScrub(tx);
};

async function removeRecords(tx: BookingTransaction, id: number): Promise<void> {
  await keepBlock(tx, id);
  await deleteCustomer(tx, id);
}

/** Frees the appointments' times. Unlike a cancellation it posts no notice, as the chat is deleted too. */
async function release(
  tx: BookingTransaction,
  appointments: readonly Appointment[],
  context: ChangeContext,
): Promise<void> {
  const cancelled: Appointment[] = [];
  for (const appointment of appointments) {
    const { state, transactionId, endsAtMs } = appointment;
    const isRequested = state === 'requested';
    if (isRequested && transactionId !== '')
      await context.sagas.booking.signal(transactionId, 'reply', 'cancelled', { tx });

    if (isHold(appointment)) {
      await voidOffer(tx, appointment);
      await dropHold(tx, appointment);
    } else if (isRequested || endsAtMs > nowMsOf(context)) {
      cancelled.push(await setAppointmentState(tx, appointment, 'cancelled', { skipsMails: true }));
      await enqueueBarberMail(tx, appointment, 'cancelled', context);
    }
  }
  await enqueueJointMails(tx, cancelled);
}

/** Their visits stay in the books. */
export async function eraseFormerBarber(tx: BookingTransaction, id: number): Promise<void> {
  await deleteFormerBarber(tx, id);
  await scheduleScrub(tx);
}
