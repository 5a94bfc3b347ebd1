import { refusalError } from '../../responses.ts';
import type { Appointment, BookingDatabaseReader } from '../appointments.ts';
import { limits } from '../limits.ts';
import { minuteMs } from '../periods.ts';
import { readSettings } from '../shop/catalog.ts';
import { type CustomerRow, findCustomer, requireCustomer } from './customers.ts';

export const hasPhone = (customer: CustomerRow | undefined): boolean =>
  (customer?.phone.match(/\d/g)?.length ?? 0) >= limits.phoneDigitsMin;

/** A number that the shop already has suffices, and for a child so does the parent's. */
export async function applyPhoneRule(from: BookingDatabaseReader, customerId: number): Promise<void> {
  if (!(await readSettings(from)).phone_required) return;

  const customer = await requireCustomer(from, customerId);
  const guardian =
    customer.guardian_id === null ? undefined : await findCustomer(from, customer.guardian_id);
  if (!hasPhone(customer) && !hasPhone(guardian)) throw refusalError('phone_required');
}

/** The cut-off binds a customer only once the shop has confirmed. */
export async function applyCutoffRule(
  from: BookingDatabaseReader,
  { state, startsAtMs }: Appointment,
  nowMs: number,
): Promise<void> {
  const { cutoff_hours: hours } = await readSettings(from);
  if (!hours || state !== 'confirmed') return;
  if (startsAtMs - nowMs < hours * 60 * minuteMs) throw refusalError('past_cutoff');
}
