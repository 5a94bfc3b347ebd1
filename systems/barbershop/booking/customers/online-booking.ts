import { userLockKey } from '../../deletion/wire.ts';
import {
  type Appointment,
  addAppointment,
  type BookingDatabaseReader,
  type BookingTransaction,
} from '../appointments.ts';
import { type Placement, placeOrder, requireBookableStart } from '../availability.ts';
import { nowMsOf } from '../context.ts';
import { holdAppointment } from '../holds.ts';
import { submitAppointment } from '../lifecycle.ts';
import type { Order } from '../orders.ts';
import {
  type Admission,
  type CustomerContext,
  claimTimeForClient,
  clientKeyOf,
  requireRoomForHold,
  requireRoomForVisit,
} from './admission.ts';
import { applyPhoneRule } from './house-rules.ts';

interface OnlineBooking {
  readonly placement: Placement;
  readonly admit: Admission;
  /** Whether the customer has proved who they are. By default only an account has. */
  readonly isVerified?: boolean;
  readonly note?: string;
  readonly requestKey?: string | null;
}

/** Places a customer's order, which the notice and the horizon apply to. */
export async function placeOnline(
  from: BookingDatabaseReader,
  order: Order,
  startsAtMs: number,
  context: CustomerContext,
): Promise<Placement> {
  requireBookableStart(order.settings, startsAtMs, nowMsOf(context));
  return placeOrder(from, order, startsAtMs);
}

/** Books, or holds the time for an unverified guest. Every route by which customers book ends here. */
export async function bookOnline(
  tx: BookingTransaction,
  { placement, admit, isVerified, ...details }: OnlineBooking,
  context: CustomerContext,
): Promise<Appointment> {
  await context.guard.check(tx, [userLockKey(placement.employeeId)]);
  const customerId = await admit(tx);
  await applyPhoneRule(tx, customerId);
  const bookedFrom = await claimTimeForClient(tx, placement, context);
  const wanted = { ...placement, ...details, customerId, bookedFrom };

  if (isVerified ?? context.user !== undefined) {
    await requireRoomForVisit(tx, wanted, context);
    return submitAppointment(tx, await addAppointment(tx, wanted), context);
  }

  const heldBy = clientKeyOf(context);
  await requireRoomForHold(tx, heldBy);
  return holdAppointment(tx, await addAppointment(tx, { ...wanted, heldBy }), 'hold', context);
}
