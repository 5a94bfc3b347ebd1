import { isGuest } from '../../contracts/states.ts';
import type { Appointment } from '../core/appointment.ts';
import { accountIdOf } from '../core/people.ts';
import { findCustomer } from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';
import type { ChangeContext } from './context.ts';
import { appointmentNoticeOf } from './sagas.ts';

/** Posts a notice in the barber's chat with the customer, or with the account that books for them. */
export async function postNotice(
  tx: BookingTransaction,
  appointment: Appointment,
  news: Parameters<typeof appointmentNoticeOf>[1],
  { sagas }: ChangeContext,
): Promise<void> {
  const { customerId: id } = appointment;
  const customerId = isGuest(id) ? accountIdOf(await findCustomer(tx, id)) : id;
  if (customerId === undefined) return;

  const notice = appointmentNoticeOf({ ...appointment, customerId }, news);
  // The page looks up a relative's name, so that it does not outlive their deletion in a chat or a saga.
  const text = customerId === id ? notice.text : `${notice.text} Customer ${id}.`;
  await sagas.notice.start({ ...notice, text }, { tx });
}
