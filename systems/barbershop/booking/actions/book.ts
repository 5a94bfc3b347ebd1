import type { Roster } from '../../contracts/access.ts';
import type { BookingRequest, ExpectedTerms } from '../../contracts/visits.ts';
import { userLockKey } from '../../deletion/wire.ts';
import { digestOf } from '../../quotas.ts';
import { enforce } from '../../responses.ts';
import { addressProofOf, checkAddressRule, countsForNetwork } from '../core/admission.ts';
import { type Appointment, isHold } from '../core/appointment.ts';
import type { Placement } from '../core/free-times.ts';
import type { KnownMode } from '../core/modes.ts';
import type { Order } from '../core/orders.ts';
import { checkExpectedTerms } from '../core/quotes.ts';
import { addAppointment } from '../store/appointment-writes.ts';
import { findByRequestKey } from '../store/appointments.ts';
import { readSettings } from '../store/catalog.ts';
import { requireCustomer } from '../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { closeOffer } from '../store/waiting.ts';
import {
  type Admission,
  applyPhoneRule,
  type CustomerContext,
  claimTimeForClient,
  clientKeyOf,
  requireActiveAccount,
  requireRoomForHold,
  requireRoomForVisit,
} from './admission.ts';
import { placeOrder, requireBookableStart } from './availability.ts';
import { requireNotBlocked } from './block.ts';
import { updateAppointment } from './changes.ts';
import { requireStillOffered } from './conflicts.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import { dropHold, holdAppointment } from './holds.ts';
import { submitAppointment } from './lifecycle.ts';
import { verifyGuest } from './merge.ts';

interface OnlineBooking {
  readonly placement: Placement;
  readonly admit: Admission;
  readonly mode: KnownMode;
  readonly expected?: ExpectedTerms;
  readonly note?: string;
  readonly requestKey?: string | null;
}

/** Places a customer's order, which the notice and the horizon apply to. */
export async function placeOnline(
  from: BookingDatabaseReader,
  order: Order,
  startsAtMs: number,
  context: BookingContext,
): Promise<Placement> {
  requireBookableStart(order.settings, startsAtMs, nowMsOf(context));
  return placeOrder(from, order, startsAtMs);
}

/** Books, or holds the time for an unverified guest. Every route by which customers book ends here. */
export async function bookOnline(
  tx: BookingTransaction,
  { placement, admit, mode, expected, ...details }: OnlineBooking,
  context: CustomerContext,
): Promise<Appointment> {
  enforce(checkExpectedTerms(placement, expected));
  await context.guard.check(tx, [userLockKey(placement.employeeId)]);
  const customerId = await admit(tx);
  await applyPhoneRule(tx, customerId);
  const proof = addressProofOf(await requireCustomer(tx, customerId));
  enforce(checkAddressRule(proof, await readSettings(tx)));

  const bookedFrom = countsForNetwork(proof, mode)
    ? await claimTimeForClient(tx, placement, context)
    : null;
  const wanted = { ...placement, ...details, customerId, bookedFrom };

  if (proof !== 'pending') {
    await requireRoomForVisit(tx, wanted, mode, context);
    return submitAppointment(tx, await addAppointment(tx, wanted), context);
  }

  const heldBy = clientKeyOf(context);
  await requireRoomForHold(tx, heldBy);
  return holdAppointment(tx, await addAppointment(tx, { ...wanted, heldBy }), 'hold', context);
}

/** The key covers the caller and the whole input, so only a true repetition finds the earlier booking. */
export const requestKeyOf = (
  input: { readonly request_id?: string | undefined },
  userId: number | undefined,
): string | null => (input.request_id === undefined ? null : digestOf(JSON.stringify([userId, input])));

/** Releases the holds that these requests of a guest have made. */
export async function releaseHolds(
  tx: BookingTransaction,
  requests: readonly BookingRequest[] = [],
): Promise<void> {
  for (const request of requests) {
    const held = await findByRequestKey(tx, requestKeyOf(request, undefined));
    if (isHold(held)) await dropHold(tx, held);
  }
}

/** Turns a hold into a booking, once its customer has used the mailed link or code. */
export async function acceptHold(
  tx: BookingTransaction,
  held: Appointment,
  roster: Roster,
  context: BookingContext,
): Promise<void> {
  if (!isHold(held)) return;

  await requireStillOffered(tx, held, roster, nowMsOf(context));
  await requireNotBlocked(tx, held.customerId);
  await requireRoomForVisit(tx, held, roster.mode, context);

  await closeOffer(tx, held);
  const customerId = await verifyGuest(tx, held.customerId);
  await context.guard.check(tx, [userLockKey(customerId)]);
  await requireActiveAccount(tx, customerId);
  const accepted = await updateAppointment(tx, held, { heldBy: null, bookedFrom: null });
  await submitAppointment(tx, accepted, context);
}
