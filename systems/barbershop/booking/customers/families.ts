import type { BookingDatabaseReader, BookingTransaction } from '../appointments.ts';
import { addGuest, type CustomerRow, findCustomer, isSameName, updateCustomer } from './customers.ts';

/** A customer, those who share a column's value with them, and those who book through the same account. */
async function relatedBy(
  column: 'email' | 'mailbox',
  from: BookingDatabaseReader,
  id: number,
): Promise<CustomerRow[]> {
  const customer = await findCustomer(from, id);
  if (customer === undefined) return [];

  const headId = customer.guardian_id ?? id;
  return from
    .selectFrom('customers')
    .selectAll()
    .where((eb) =>
      eb('id', '=', headId)
        .or('guardian_id', '=', headId)
        .or(column, '=', customer[column] ?? ''),
    )
    .orderBy('id', 'desc')
    .execute();
}

/** The people whose bookings one person manages, with a record for each unconfirmed request. */
export const familyOf = (from: BookingDatabaseReader, id: number): Promise<CustomerRow[]> =>
  relatedBy('email', from, id);

/** The family, and all others whose mails may reach its mailbox. It serves limits, and gives no access. */
export const householdOf = (from: BookingDatabaseReader, id: number): Promise<CustomerRow[]> =>
  relatedBy('mailbox', from, id);

export const idsOf = (customers: readonly CustomerRow[]): number[] => customers.map(({ id }) => id);

const isManagedBy = (accountId: number, { id, is_provisional }: CustomerRow): boolean =>
  id === accountId || (id < 0 && is_provisional === 0);

/** The ids of the customers whose bookings an account can see and change. */
export async function idsManagedBy(from: BookingDatabaseReader, accountId: number): Promise<number[]> {
  const family = await familyOf(from, accountId);
  return [accountId, ...idsOf(family.filter((member) => isManagedBy(accountId, member)))];
}

/** Finds or adds the person for whom an account books, and returns their id. */
export async function storeRelative(
  tx: BookingTransaction,
  accountId: number,
  details: Pick<CustomerRow, 'name' | 'email' | 'phone'>,
): Promise<number> {
  const family = await familyOf(tx, accountId);
  const known = family.find((member) => isManagedBy(accountId, member) && isSameName(member, details));
  if (known === undefined) return addGuest(tx, details, { guardianId: accountId });

  await updateCustomer(tx, {
    ...known,
    phone: details.phone || known.phone,
    guardian_id: known.id === accountId ? null : accountId,
  });
  return known.id;
}
