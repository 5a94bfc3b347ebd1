import type { Selectable } from 'holdfast';
import type { Contact } from '../../contracts/access.ts';
import { mailboxOf } from '../../quotas.ts';
import { notFoundError } from '../../responses.ts';
import {
  allAppointments,
  type BookingDatabaseReader,
  type BookingTransaction,
  updateAppointment,
} from '../appointments.ts';
import type { BookingContext } from '../context.ts';
import { limits } from '../limits.ts';
import type { BookingTables } from '../schema.ts';
import { revokeDevices } from './devices.ts';

export type CustomerRow = Selectable<BookingTables['customers']>;
type Details = Pick<CustomerRow, 'name' | 'email' | 'phone'>;

/** Drops case, accents and punctuation, so that "jose" finds "José", and "5550123" finds "555 01-23". */
export const searchKeyOf = (text: string): string =>
  text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '');

export const withKeys = ({ name, email, phone }: Details) => ({
  name,
  email,
  phone,
  mailbox: email === null ? null : mailboxOf(email),
  search: [name, email ?? '', phone].map(searchKeyOf).join(' '),
});

export const findCustomer = (from: BookingDatabaseReader, id: number): Promise<CustomerRow | undefined> =>
  from.selectFrom('customers').selectAll().where('id', '=', id).executeTakeFirst();

/** The customer's own account, or the one that books for them. */
export function accountIdOf(customer: CustomerRow | undefined): number | undefined {
  if (customer === undefined) return undefined;
  return customer.id > 0 ? customer.id : (customer.guardian_id ?? undefined);
}

export async function requireCustomer(from: BookingDatabaseReader, id: number): Promise<CustomerRow> {
  const customer = await findCustomer(from, id);
  if (customer === undefined) throw notFoundError('Customer');
  return customer;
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
  const { id, notes, is_provisional, is_blocked, guardian_id, language } = customer;
  await tx
    .updateTable('customers')
    .set({ ...withKeys(customer), notes, is_provisional, is_blocked, guardian_id, language })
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

/** Removes a guest who has no appointment, waits for none, was not imported, and has no notes. */
export async function removeUnusedGuest(tx: BookingTransaction, id: number): Promise<void> {
  if (id > 0) return;
  for (const table of ['appointments', 'waiting'] as const) {
    const use = await tx
      .selectFrom(table)
      .select('id')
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
  // The owner still sees that a guest never got their link, but not who that was.
  if (numDeletedRows > 0)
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

const customersAt = (from: BookingDatabaseReader, email: string | null): Promise<CustomerRow[]> =>
  recordsAt(from, email).where('is_provisional', '=', 0).execute();

/** A name without letters or digits is the same only as itself. */
export const isSameName = (one: Pick<Details, 'name'>, other: Pick<Details, 'name'>): boolean =>
  (searchKeyOf(one.name) || one.name) === (searchKeyOf(other.name) || other.name);

/** A family may share an address, so a person is known by the address and the name together. */
export const findNamesake = async (
  from: BookingDatabaseReader,
  { name, email }: Details,
): Promise<CustomerRow | undefined> =>
  (await customersAt(from, email)).find((each) => isSameName(each, { name }));

/** Copies an account's name and verified address, and joins its holder's records as a guest. */
export async function storeAccount(tx: BookingTransaction, contact: Contact, phone = ''): Promise<void> {
  const erased = await tx
    .selectFrom('erased_users')
    .select('user_id')
    .where('user_id', '=', contact.id)
    .executeTakeFirst();
  if (erased !== undefined) return;

  await addAccount(tx, contact.id);
  const known = await requireCustomer(tx, contact.id);
  await updateCustomer(tx, {
    ...known,
    name: contact.name,
    email: contact.email ?? known.email,
    phone: phone || known.phone,
  });
  for (const other of await customersAt(tx, contact.email)) {
    if (other.id < 0 && isSameName(other, contact)) await mergeGuest(tx, other, contact.id);
  }

  if (contact.email === null || contact.email === known.email) return;
  const dependents = await tx
    .selectFrom('customers')
    .selectAll()
    .where('guardian_id', '=', contact.id)
    .execute();
  for (const dependent of dependents) await updateCustomer(tx, { ...dependent, email: contact.email });
  await revokeDevices(
    tx,
    dependents.map(({ id }) => id),
  );
}

/**
 * Notes that a guest has opened a link to their address, and returns their id from now on. They join an
 * earlier record with the same address and name.
 */
export async function verifyGuest(tx: BookingTransaction, id: number): Promise<number> {
  const guest = await requireCustomer(tx, id);
  if (guest.is_provisional === 0) return id;

  const known = await findNamesake(tx, guest);
  if (known === undefined) await updateCustomer(tx, { ...guest, is_provisional: 0 });
  else await mergeGuest(tx, guest, known.id);
  return known?.id ?? id;
}

async function mergeGuest(tx: BookingTransaction, guest: CustomerRow, intoId: number): Promise<void> {
  const known = await requireCustomer(tx, intoId);
  const notes = [known.notes, guest.notes].filter(Boolean).join('\n');
  await updateCustomer(tx, {
    ...known,
    notes,
    phone: guest.phone || known.phone,
    language: guest.language ?? known.language,
    is_blocked: Math.max(known.is_blocked, guest.is_blocked),
  });

  for (const appointment of await allAppointments(tx).where('customer_id', '=', guest.id).execute()) {
    await updateAppointment(tx, appointment, { customer_id: intoId });
  }
  await tx
    .updateTable('waiting')
    .set({ customer_id: intoId })
    .where('customer_id', '=', guest.id)
    .execute();
  await tx
    .updateTable('booking_failed_mails')
    .set({ person_id: intoId })
    .where('person_id', '=', guest.id)
    .execute();
  await revokeDevices(tx, [guest.id]);
  await tx.deleteFrom('customers').where('id', '=', guest.id).execute();
}

/** Fetches the names of customers who booked through `POST /appointments`, or under an earlier release. */
export async function fillAccountNames({ database, authen }: BookingContext): Promise<void> {
  const unnamed = database
    .selectFrom('customers')
    .select('id')
    .where('name', '=', '')
    .orderBy('id')
    .limit(limits.idsPerQueryMax);
  for (let lastId = 0; ; ) {
    const ids = (await unnamed.where('id', '>', lastId).execute()).map(({ id }) => id);
    if (ids.length === 0) return;

    const contacts = await authen.contacts({ ids });
    await database.transaction().execute(async (tx) => {
      for (const contact of contacts) await storeAccount(tx, contact);
    });
    lastId = Math.max(...ids);
  }
}
