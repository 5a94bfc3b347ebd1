import type { SeenCustomer } from '../../contracts/desk.ts';
import { isGuest } from '../../contracts/states.ts';
import { enforce, permissionDeniedError, refusalError } from '../../responses.ts';
import { isHold } from '../core/appointment.ts';
import { forgetBookingRequestsOf, writeAppointmentsOf } from '../store/appointment-writes.ts';
import { upcomingOfCustomers } from '../store/appointments.ts';
import { type CustomerRow, updateCustomer } from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';
import { revokeDevices } from '../store/devices.ts';
import { closeFailedMailsOf } from '../store/failed-mails.ts';
import { checkCustomerAsSeen } from './as-seen.ts';
import { enqueueJointMails, enqueueMail } from './changes.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import type { DeskAccess } from './desk-access.ts';
import { readdressEntries } from './waiting-list.ts';

export async function editCustomer(
  tx: BookingTransaction,
  id: number,
  { seen, ...given }: SeenCustomer & { readonly seen?: SeenCustomer | undefined },
  access: DeskAccess,
  context: BookingContext,
): Promise<CustomerRow> {
  const known = await access.requireCustomer(tx, id);
  enforce(checkCustomerAsSeen(known, seen));

  const hasNewAddress = given.email !== known.email;
  if (!isGuest(id) && (hasNewAddress || given.name !== known.name))
    throw refusalError('details_of_account');
  // The address gets the links to all of the customer's appointments, also those with other barbers.
  if (hasNewAddress && !access.isTrusted) throw permissionDeniedError();

  const edited = { ...known, ...given, ...(hasNewAddress && { guardian_id: null }) };
  await updateCustomer(tx, edited);
  if (hasNewAddress) await replaceLinks(tx, edited, context);
  return edited;
}

/** Call it once a record has another address. Its links and devices end, and that address gets new links. */
export async function replaceLinks(
  tx: BookingTransaction,
  { id, email }: CustomerRow,
  context: BookingContext,
): Promise<void> {
  await closeFailedMailsOf(tx, id);
  // The earlier links may have reached a stranger.
  await revokeDevices(tx, [id]);
  await writeAppointmentsOf(tx, id, { token: null });
  await forgetBookingRequestsOf(tx, id);

  const upcoming = await upcomingOfCustomers(tx, [id], nowMsOf(context));
  for (const hold of upcoming.filter(isHold)) await enqueueMail(tx, hold, 'hold');
  await enqueueJointMails(
    tx,
    upcoming.filter((each) => !isHold(each)),
  );
  await readdressEntries(tx, id, email);
}
