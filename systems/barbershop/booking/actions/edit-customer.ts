import type { SeenCustomer } from '../../contracts/desk.ts';
import { isGuest } from '../../contracts/states.ts';
import { enforce, permissionDeniedError, refusalError } from '../../responses.ts';
import { type CustomerRow, updateCustomer } from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';
import { checkCustomerAsSeen } from './as-seen.ts';
import type { BookingContext } from './context.ts';
import type { DeskAccess } from './desk-access.ts';
import { replaceLinks } from './links.ts';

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
