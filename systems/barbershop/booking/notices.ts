import type { Appointment, BookingTransaction } from './appointments.ts';
import type { ChangeContext } from './context.ts';
import { accountIdOf, findCustomer } from './customers/customers.ts';
import { appointmentNoticeOf } from './sagas.ts';

/** Posts a notice in the barber's chat with the customer, or with the account that books for them. */
export async function postNotice(
  tx: BookingTransaction,
  appointment: Appointment,
  news: Parameters<typeof appointmentNoticeOf>[1],
  { sagas }: ChangeContext,
): Promise<void> {
  const { customerId: id } = appointment;
  const customerId = id > 0 ? id : accountIdOf(await findCustomer(tx, id));
  if (customerId !== undefined)
    await sagas.notice.start(appointmentNoticeOf({ ...appointment, customerId }, news), { tx });
}
