import type { Selectable } from 'holdfast';
import { isGuest } from '../../contracts/states.ts';
import { mailboxOf } from '../../quotas.ts';
import { notFoundError } from '../../responses.ts';
import { isSameName, searchKeyOf } from '../core/people.ts';
import { limits } from '../limits.ts';
import { aliasesOf } from './aliases.ts';
import type { BookingDatabaseReader, BookingTransaction } from './database.ts';
import { revokeDevices } from './devices.ts';
import { deleteOptOutsOf, moveOptOuts } from './opt-outs.ts';
import type { BookingTables } from './schema.ts';

export type CustomerRow = Selectable<BookingTables['customers']>;

export type Details = Pick<CustomerRow, 'name' | 'email' | 'phone'>;

export const withKeys = ({ name, email, phone }: Details) => ({
  name,
  email,
  phone,
  mailbox: email === null ? null : mailboxOf(email),
  search: [name, email ?? '', phone].map(searchKeyOf).join(' '),
});

export const findCustomer = (from: BookingDatabaseReader, id: number): Promise<CustomerRow | undefined> =>
  from.selectFrom('customers').selectAll().where('id', '=', id).executeTakeFirst();

export async function requireCustomer(from: BookingDatabaseReader, id: number): Promise<CustomerRow> {
  const customer = await findCustomer(from, id);
  if (customer === undefined) throw notFoundError('Customer');
  return customer;
}

/** A child without a number is reached by that of the parent. It is empty if there is none. */
export async function phoneOf(from: BookingDatabaseReader, customer: CustomerRow): Promise<string> {
  if (customer.phone !== '' || customer.guardian_id === null) return customer.phone;
  return (await findCustomer(from, customer.guardian_id))?.phone ?? '';
}

export async function customersOf(
  from: BookingDatabaseReader,
  appointments: readonly { readonly customerId: number }[],
): Promise<Map<number, CustomerRow>> {
  const ids = [...new Set(appointments.map(({ customerId }) => customerId))];
  const found = new Map<number, CustomerRow>();
  while (ids.length > 0) {
    const rows = await from
      .selectFrom('customers')
      .selectAll()
      .where('id', 'in', ids.splice(0, limits.idsPerQueryMax))
      .execute();
    for (const row of rows) found.set(row.id, row);
  }
  return found;
}

export async function updateCustomer(tx: BookingTransaction, customer: CustomerRow): Promise<void> {
  const { id, notes, is_provisional, is_blocked, guardian_id, language, locale } = customer;
  await tx
    .updateTable('customers')
    .set({ ...withKeys(customer), notes, is_provisional, is_blocked, guardian_id, language, locale })
    .where('id', '=', id)
    .execute();
}

/** Adds a customer without an account, and returns their id. */
export async function addGuest(
  tx: BookingTransaction,
  details: Details,
  { isProvisional = false, guardianId }: { isProvisional?: boolean; guardianId?: number } = {},
): Promise<number> {
  const number = await tx
    .insertInto('guest_numbers')
    .defaultValues()
    .returning('id')
    .executeTakeFirstOrThrow();
  await tx
    .insertInto('customers')
    .values({
      id: -number.id,
      ...withKeys(details),
      is_provisional: Number(isProvisional),
      guardian_id: guardianId ?? null,
    })
    .execute();
  return -number.id;
}

/** Removes a guest who has no appointment, waits for none, was not imported or merged, and has no notes. */
export async function removeUnusedGuest(tx: BookingTransaction, id: number): Promise<void> {
  if (!isGuest(id)) return;
  for (const table of ['appointments', 'waiting', 'customer_aliases'] as const) {
    const use = await tx
      .selectFrom(table)
      .select('customer_id')
      .where('customer_id', '=', id)
      .limit(1)
      .executeTakeFirst();
    if (use !== undefined) return;
  }
  const { numDeletedRows } = await tx
    .deleteFrom('customers')
    .where((eb) => eb.and({ id, is_blocked: 0, imported_number: null }))
    .where((eb) => eb.or({ notes: '', is_provisional: 1 }))
    .executeTakeFirst();
  if (Number(numDeletedRows) === 0) return;

  await deleteOptOutsOf(tx, id);
  // The owner still sees that a guest never got their link, but not who that was.
  await tx
    .updateTable('booking_failed_mails')
    .set({ person_id: null, address: '', state: 'failed' })
    .where('person_id', '=', id)
    .where('state', '!=', 'closed')
    .execute();
}

/** Makes sure that an account has a record. `fillAccountNames` completes it before the staff see it. */
export async function addAccount(tx: BookingTransaction, id: number): Promise<void> {
  await tx
    .insertInto('customers')
    .values({ id })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
}

const recordsAt = (from: BookingDatabaseReader, email: string | null) =>
  from
    .selectFrom('customers')
    .selectAll()
    .where('email', '=', email ?? '')
    .orderBy('id', 'desc');

export const customersAt = (from: BookingDatabaseReader, email: string | null): Promise<CustomerRow[]> =>
  recordsAt(from, email).where('is_provisional', '=', 0).execute();

/** Those of the records that have this name, and then those that had it before a merge. */
export async function recordsNamed(
  from: BookingDatabaseReader,
  records: readonly CustomerRow[],
  name: string,
): Promise<CustomerRow[]> {
  const named = records.filter((record) => isSameName(record, { name }));
  for (const record of records.filter((each) => !named.includes(each))) {
    const aliases = await aliasesOf(from, record.id);
    if (aliases.some((alias) => isSameName(alias, { name }))) named.push(record);
  }
  return named;
}

/** A family may share an address, so a person is known by the address and the name together. */
export const findNamesake = async (
  from: BookingDatabaseReader,
  { name, email }: Details,
): Promise<CustomerRow | undefined> => (await recordsNamed(from, await customersAt(from, email), name))[0];

export async function setCustomerLanguage(
  tx: BookingTransaction,
  id: number,
  language: string,
  locale: string | undefined,
): Promise<void> {
  await tx.updateTable('customers').set({ language, locale }).where('id', '=', id).execute();
}

/** Deletes a guest's record, and passes their waiting list entries, aliases and messages to another. */
export async function replaceGuest(tx: BookingTransaction, guestId: number, intoId: number): Promise<void> {
  for (const table of ['waiting', 'customer_aliases', 'texts'] as const)
    await tx.updateTable(table).set({ customer_id: intoId }).where('customer_id', '=', guestId).execute();
  await tx
    .updateTable('booking_failed_mails')
    .set({ person_id: intoId })
    .where('person_id', '=', guestId)
    .execute();
  await moveOptOuts(tx, guestId, intoId);
  await revokeDevices(tx, [guestId]);
  await tx.deleteFrom('customers').where('id', '=', guestId).execute();
}

export const unnamedAccountsAfter = (
  from: BookingDatabaseReader,
  lastId: number,
): Promise<{ id: number }[]> =>
  from
    .selectFrom('customers')
    .select('id')
    .where('name', '=', '')
    .where('id', '>', lastId)
    .orderBy('id')
    .limit(limits.idsPerQueryMax)
    .execute();
