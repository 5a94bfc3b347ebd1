import { isGuest } from '../../contracts/states.ts';
import { type CustomerRow, findCustomer } from './customers.ts';
import type { BookingDatabaseReader } from './database.ts';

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

export const isManagedBy = (accountId: number, { id, is_provisional }: CustomerRow): boolean =>
  id === accountId || (isGuest(id) && is_provisional === 0);

/** The others whose bookings an account can see and change. */
export async function relativesOf(from: BookingDatabaseReader, accountId: number): Promise<CustomerRow[]> {
  const family = await familyOf(from, accountId);
  return family.filter((member) => member.id !== accountId && isManagedBy(accountId, member));
}

/** The ids of the customers whose bookings an account can see and change. */
export async function idsManagedBy(from: BookingDatabaseReader, accountId: number): Promise<number[]> {
  return [accountId, ...idsOf(await relativesOf(from, accountId))];
}
