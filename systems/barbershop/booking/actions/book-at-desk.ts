import { userLockKey } from '../../deletion/wire.ts';
import { permissionDeniedError, refusalError } from '../../responses.ts';
import type { Appointment } from '../core/appointment.ts';
import type { Placement } from '../core/free-times.ts';
import type { Order } from '../core/orders.ts';
import { searchKeyOf } from '../core/people.ts';
import { dayMs } from '../core/periods.ts';
import { appointmentTransitions } from '../core/transitions.ts';
import { phoneReaderFor } from '../phones.ts';
import { readSettings } from '../store/catalog.ts';
import {
  addGuest,
  type CustomerRow,
  type Details,
  findNamesake,
  updateCustomer,
} from '../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { isUserPendingDeletion } from '../store/deletions.ts';
import { spendMailboxQuota } from './admission.ts';
import { takeChairTime } from './amend.ts';
import { placeOrder } from './availability.ts';
import { requireUnlockedTime } from './books.ts';
import { enqueueBarberMail } from './changes.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import type { DeskAccess } from './desk-access.ts';
import { applyTransition } from './lifecycle.ts';

interface WantedCustomer {
  readonly customer_id?: number | undefined;
  readonly customer?: Details | undefined;
  readonly replaces_phone?: boolean | undefined;
}

/** Finds or adds the customer for whom staff book, and returns their id. */
export async function admitAtDesk(
  tx: BookingTransaction,
  { customer_id: customerId, customer, replaces_phone: replacesPhone }: WantedCustomer,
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
  const phone = customer?.phone ?? '';
  if (phone === '' || (await isSamePhone(tx, known.phone, phone))) return known.id;

  const isUndecided = known.phone !== '' && replacesPhone === undefined;
  if (isUndecided) throw refusalError('other_phone', known.name, known.phone);
  if (known.phone === '' || replacesPhone) await updateCustomer(tx, { ...known, phone });
  return known.id;
}

async function isSamePhone(from: BookingDatabaseReader, known: string, given: string): Promise<boolean> {
  if (known === '') return false;
  if (searchKeyOf(known) === searchKeyOf(given)) return true;

  const readPhone = await phoneReaderFor((await readSettings(from)).country);
  const number = readPhone(known);
  return number !== undefined && number === readPhone(given);
}

interface WantedPlace {
  readonly employee_id: number;
  readonly starts_at: string;
  readonly outside_hours: boolean;
}

/** Staff are not bound by the notice or the horizon, and may enter a walk-in afterwards. */
export async function findPlaceAtDesk(
  from: BookingDatabaseReader,
  order: Order,
  wanted: WantedPlace,
  access: DeskAccess,
  context: BookingContext,
): Promise<Placement> {
  if (!access.covers(wanted.employee_id)) throw permissionDeniedError();
  const startsAtMs = Date.parse(wanted.starts_at);
  const nowMs = nowMsOf(context);
  await requireUnlockedTime(from, startsAtMs, context);
  if (!wanted.outside_hours && startsAtMs < nowMs - dayMs) throw refusalError('long_ago');

  const atDesk = { ...order, reusesTimeAtMs: nowMs, ignoresHorizon: true };
  return placeOrder(from, atDesk, startsAtMs, { isOutsideHoursAllowed: wanted.outside_hours });
}

/** Finds the place, and shortens the finished visits that give up time for it. */
export async function placeAtDesk(
  tx: BookingTransaction,
  order: Order,
  wanted: WantedPlace,
  access: DeskAccess,
  context: BookingContext,
): Promise<Placement> {
  const placement = await findPlaceAtDesk(tx, order, wanted, access, context);
  await takeChairTime(tx, { ...placement, id: order.replacesId }, context);
  return placement;
}

export async function confirmAtDesk(
  tx: BookingTransaction,
  appointment: Appointment,
  context: BookingContext,
  tellsCustomer = true,
): Promise<Appointment> {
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
