import type { Selectable } from 'holdfast';
import type { Contact } from '../../contracts/access.ts';
import { mailboxOf } from '../../quotas.ts';
import {
  allAppointments,
  type BookingDatabaseReader,
  type BookingTransaction,
  updateAppointment,
} from '../appointments.ts';
import type { BookingContext } from '../context.ts';
import { notFoundError } from '../errors.ts';
import { limits } from '../limits.ts';
import type { BookingTables } from '../schema.ts';

export type CustomerRow = Selectable<BookingTables['customers']>;
type Details = Pick<CustomerRow, 'name' | 'email' | 'phone'>;

/** Drops case, accents and punctuation, so that "jose" finds "José", and "5550123" finds "555 01-23". */
export const searchKeyOf = (text: string): string =>
  text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '');

const withKeys = ({ name, email, phone }: Details) => ({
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
  const { id, notes, is_provisional } = customer;
  await tx
    .updateTable('customers')
    .set({ ...withKeys(customer), notes, is_provisional })
    .where('id', '=', id)
    .execute();
}

/** Adds a customer without an account, and returns their id. */
export async function addGuest(
  tx: BookingTransaction,
  details: Details,
  { isProvisional = false } = {},
): Promise<number> {
  const number = await tx
    .insertInto('guest_numbers')
    .defaultValues()
    .returning('id')
    .executeTakeFirstOrThrow();
  await tx
    .insertInto('customers')
    .values({ id: -number.id, ...withKeys(details), is_provisional: Number(isProvisional) })
    .execute();
  return -number.id;
}

/** Removes a guest who has no appointment, waits for none, and about whom the staff have noted nothing. */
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
  await tx
    .deleteFrom('customers')
    .where('id', '=', id)
    .where((eb) => eb.or({ notes: '', is_provisional: 1 }))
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
    .where('mailbox', '=', mailboxOf(email ?? ''))
    .where('email', '=', email ?? '')
    .orderBy('id', 'desc');

const customersAt = (from: BookingDatabaseReader, email: string | null): Promise<CustomerRow[]> =>
  recordsAt(from, email).where('is_provisional', '=', 0).execute();

/** A guest has a record for each spelling of their name, and for each unconfirmed request. */
export const guestsAt = (from: BookingDatabaseReader, email: string | null): Promise<CustomerRow[]> =>
  recordsAt(from, email).where('id', '<', 0).execute();

export const findNamesake = async (
  from: BookingDatabaseReader,
  { name, email }: Details,
): Promise<CustomerRow | undefined> =>
  (await customersAt(from, email)).find((each) => searchKeyOf(each.name) === searchKeyOf(name));

/** Copies an account's name and verified address, and gives it the bookings that guests made with that. */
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
    if (other.id < 0) await mergeGuest(tx, other, contact.id);
  }
}

/**
 * Notes that a guest has opened a link to their address, and returns their id from now on. They join the
 * account that has verified the address, or else their earlier record. A family may share an address, so that
 * record must have the same name.
 */
export async function verifyGuest(tx: BookingTransaction, id: number): Promise<number> {
  const guest = await requireCustomer(tx, id);
  if (guest.is_provisional === 0) return id;

  const known = (await customersAt(tx, guest.email)).find(
    (each) => each.id > 0 || searchKeyOf(each.name) === searchKeyOf(guest.name),
  );
  if (known === undefined) await updateCustomer(tx, { ...guest, is_provisional: 0 });
  else await mergeGuest(tx, guest, known.id);
  return known?.id ?? id;
}

async function mergeGuest(tx: BookingTransaction, guest: CustomerRow, intoId: number): Promise<void> {
  const known = await requireCustomer(tx, intoId);
  const notes = [known.notes, guest.notes].filter(Boolean).join('\n');
  await updateCustomer(tx, { ...known, notes, phone: guest.phone || known.phone });

  for (const appointment of await allAppointments(tx).where('customer_id', '=', guest.id).execute()) {
    await updateAppointment(tx, appointment, { customer_id: intoId });
  }
  await tx
    .updateTable('waiting')
    .set({ customer_id: intoId })
    .where('customer_id', '=', guest.id)
    .execute();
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
