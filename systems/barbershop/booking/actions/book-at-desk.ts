import { userLockKey } from '../../deletion/wire.ts';
import { permissionDeniedError, refusalError } from '../../responses.ts';
import type { Appointment } from '../core/appointment.ts';
import type { Placement } from '../core/free-times.ts';
import type { Order } from '../core/orders.ts';
import { dayMs } from '../core/periods.ts';
import { appointmentTransitions } from '../core/transitions.ts';
import {
  addGuest,
  type CustomerRow,
  type Details,
  findNamesake,
  updateCustomer,
} from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';
import { isUserPendingDeletion } from '../store/deletions.ts';
import { spendMailboxQuota } from './admission.ts';
import { takeChairTime } from './amend.ts';
import { placeOrder } from './availability.ts';
import { requireUnlockedTime } from './books.ts';
import { enqueueBarberMail } from './changes.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import type { DeskAccess } from './desk-access.ts';
import { applyTransition } from './lifecycle.ts';
import { endWaitFor } from './waiting-list.ts';

/** Finds or adds the customer for whom staff book, and returns their id. */
export async function admitAtDesk(
  tx: BookingTransaction,
  customerId: number | undefined,
  customer: Details | undefined,
  access: DeskAccess,
  context: BookingContext,
): Promise<number> {
  const namesake = customer && access.isTrusted ? await findNamesake(tx, customer) : undefined;
  const knownId = customerId ?? namesake?.id;
  if (knownId === undefined) {
    if (customer === undefined) throw refusalError('no_customer');
    if (customer.email !== null && !access.isTrusted) await spendMailboxQuota(tx, customer.email, context);
    return addGuest(tx, customer);
  }
  const known = await requireBookableCustomer(tx, knownId, access, context);
  if (customer?.phone) await updateCustomer(tx, { ...known, phone: customer.phone });
  return known.id;
}

/** Staff are not bound by the notice or the horizon, and may enter a walk-in afterwards. */
export async function placeAtDesk(
  tx: BookingTransaction,
  order: Order,
  wanted: { readonly employee_id: number; readonly starts_at: string; readonly outside_hours: boolean },
  access: DeskAccess,
  context: BookingContext,
): Promise<Placement> {
  if (!access.covers(wanted.employee_id)) throw permissionDeniedError();
  const startsAtMs = Date.parse(wanted.starts_at);
  await requireUnlockedTime(tx, startsAtMs, context);
  if (!wanted.outside_hours && startsAtMs < nowMsOf(context) - dayMs) throw refusalError('long_ago');

  const nowMs = nowMsOf(context);
  const atDesk = { ...order, reusesTimeAtMs: nowMs, ignoresHorizon: true };
  const placement = await placeOrder(tx, atDesk, startsAtMs, {
    isOutsideHoursAllowed: wanted.outside_hours,
  });
  await takeChairTime(tx, { ...placement, id: order.replacesId }, context);
  return placement;
}

export async function confirmAtDesk(
  tx: BookingTransaction,
  appointment: Appointment,
  context: BookingContext,
  tellsCustomer = true,
): Promise<Appointment> {
  await endWaitFor(tx, appointment);
  await enqueueBarberMail(tx, appointment, 'booked', context);
  return applyTransition(tx, appointment, { ...appointmentTransitions.confirm, tellsCustomer }, context);
}

export async function requireBookableCustomer(
  tx: BookingTransaction,
  id: number,
  access: DeskAccess,
  { guard }: BookingContext,
): Promise<CustomerRow> {
  await guard.check(tx, [userLockKey(id)]);
  if (await isUserPendingDeletion(tx, id)) throw refusalError('customer_leaving');
  return access.requireCustomer(tx, id);
}
