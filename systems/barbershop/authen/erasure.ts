import { sql, type Transaction } from 'holdfast';
import type { Guard } from 'holdfast/transactions';
import { scheduleScrub } from '../deletion/scrub.ts';
import { userLockKey } from '../deletion/wire.ts';
import { UserCreated, UserDeleted } from '../events.ts';
import { lastOwnerError } from '../responses.ts';
import type { AuthenReader } from './links.ts';
import type { AuthenTables } from './schema.ts';
import { isManaged } from './shop.ts';

/** Returns false if there was no such user. */
export async function eraseUser(tx: Transaction<AuthenTables>, id: number): Promise<boolean> {
  const user = await tx
    .deleteFrom('users')
    .where('id', '=', id)
    .returning(['user_type', 'email'])
    .executeTakeFirst();
  for (const table of ['deactivations', 'links', 'remembered_devices', 'former_addresses'] as const)
    await tx.deleteFrom(table).where('user_id', '=', id).execute();
  if (user === undefined) return false;

  await tx.deleteFrom('authen_failed_mails').where('person_id', '=', id).execute();
  if (user.email !== null)
    await tx.deleteFrom('authen_failed_mails').where('address', '=', user.email).execute();

  const leavesNoTrace = await isManaged(tx);
  const mayBeNamedInEvent = leavesNoTrace && user.user_type !== 'customer';
  if (mayBeNamedInEvent) {
    // Events are kept for days, and the platform has no way to redact one. It stores a key after `=`.
    const key = `=${id}`;
    const unnamed = JSON.stringify({ userId: id, userType: user.user_type });
    await sql`UPDATE holdfast_events SET payload = ${unnamed}
      WHERE name = ${UserCreated.name} AND key = ${key}`.execute(tx);
  }
  if (leavesNoTrace) await scheduleScrub(tx);
  await tx.publish(UserDeleted, { userId: id, ...(mayBeNamedInEvent && { needsScrub: true }) });
  return true;
}

/** Lists the owners who would remain. Returns undefined unless the user owns a managed shop. */
export async function otherOwnersOf(from: AuthenReader, id: number): Promise<number[] | undefined> {
  const owners = from.selectFrom('users').select('id').where('user_type', '=', 'admin');
  const isOwner = (await owners.where('id', '=', id).executeTakeFirst()) !== undefined;
  if (!isOwner || !(await isManaged(from))) return undefined;

  const others = await owners
    .where('id', '!=', id)
    .where('is_disabled', '=', 0)
    .where('id', 'not in', (eb) => eb.selectFrom('deactivations').select('user_id'))
    .execute();
  return others.map((owner) => owner.id);
}

export async function requireAnotherOwner(
  tx: Transaction<AuthenTables>,
  id: number,
  guard: Guard<AuthenTables>,
): Promise<void> {
  const others = await otherOwnersOf(tx, id);
  if (others === undefined) return;
  if (others.length === 0) throw lastOwnerError();
  // An owner whose own deletion is prepared may not remain.
  await guard.check(tx, others.map(userLockKey));
}
