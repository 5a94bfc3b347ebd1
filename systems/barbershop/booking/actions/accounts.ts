import type { Contact } from '../../contracts/access.ts';
import { isGuest } from '../../contracts/states.ts';
import {
  addAccount,
  addGuest,
  type CustomerRow,
  customersAt,
  recordsNamed,
  requireCustomer,
  unnamedAccountsAfter,
  updateCustomer,
} from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';
import { isUserErased } from '../store/deletions.ts';
import { familyOf, isManagedBy, relativesOf } from '../store/families.ts';
import type { BookingContext } from './context.ts';
import { replaceLinks } from './links.ts';
import { mergeGuest } from './merge.ts';

/** Copies an account's name and verified address, and joins its holder's records as a guest. */
export async function storeAccount(
  tx: BookingTransaction,
  contact: Contact,
  context: BookingContext,
  phone = '',
): Promise<void> {
  if (await isUserErased(tx, contact.id)) return;

  await addAccount(tx, contact.id);
  const known = await requireCustomer(tx, contact.id);
  const hasNewAddress = contact.email !== null && contact.email !== known.email;
  if (hasNewAddress) await moveRelatives(tx, contact, context);

  const account = {
    ...known,
    name: contact.name,
    email: contact.email ?? known.email,
    phone: phone || known.phone,
  };
  await updateCustomer(tx, account);
  // Before a first address, no link has been mailed that could be in other hands.
  if (hasNewAddress && known.email !== null) await replaceLinks(tx, account, context);

  for (const other of await recordsNamed(tx, await customersAt(tx, contact.email), contact.name)) {
    if (isGuest(other.id)) await mergeGuest(tx, other, contact.id);
  }
}

/**
 * Call it while the account's record still has the former address. Those who follow get new links. The others
 * keep that address and their links, and leave the account.
 */
async function moveRelatives(
  tx: BookingTransaction,
  { id: accountId, email, follower_ids: followerIds }: Contact,
  context: BookingContext,
): Promise<void> {
  for (const relative of await relativesOf(tx, accountId)) {
    if (relative.email === email) continue;

    // There is no list for a first address, or for a change that 0.10.0 has made.
    const follows = followerIds?.includes(relative.id) ?? relative.guardian_id === accountId;
    if (!follows) {
      await updateCustomer(tx, { ...relative, guardian_id: null });
      continue;
    }

    const moved = { ...relative, email };
    await updateCustomer(tx, moved);
    if (relative.email !== null) await replaceLinks(tx, moved, context);
  }
}

/** Fetches the names of customers who booked through `POST /appointments`, or under an earlier release. */
export async function fillAccountNames(context: BookingContext): Promise<void> {
  const { database, authen } = context;
  for (let lastId = 0; ;) {
    const ids = (await unnamedAccountsAfter(database, lastId)).map(({ id }) => id);
    if (ids.length === 0) return;

    const contacts = await authen.contacts({ ids });
    await database.transaction().execute(async (tx) => {
      for (const contact of contacts) await storeAccount(tx, contact, context);
    });
    lastId = Math.max(...ids);
  }
}

/** Finds or adds the person for whom an account books, and returns their id. */
export async function storeRelative(
  tx: BookingTransaction,
  accountId: number,
  details: Pick<CustomerRow, 'name' | 'email' | 'phone'>,
): Promise<number> {
  const family = await familyOf(tx, accountId);
  const managed = family.filter((member) => isManagedBy(accountId, member));
  const [known] = await recordsNamed(tx, managed, details.name);
  if (known === undefined) return addGuest(tx, details, { guardianId: accountId });

  await updateCustomer(tx, {
    ...known,
    phone: details.phone || known.phone,
    guardian_id: known.id === accountId ? null : accountId,
  });
  return known.id;
}
