import { type Database, HoldfastError } from 'holdfast';
import type { Roster } from '../contracts/access.ts';
import type { ShopMode } from '../contracts/account-forms.ts';
import { refusals } from '../contracts/refusals.ts';
import { demoPassword, demoUsernames } from '../demo/logins.ts';
import { mailDeliveryOf, newLinkToken } from '../mail/settings.ts';
import { refusalError } from '../responses.ts';
import type { AuthenContext } from './authen.ts';
import type { AuthenReader } from './links.ts';
import type { AuthenTables } from './schema.ts';

export const readShop = (from: AuthenReader): Promise<AuthenTables['shop']> =>
  from.selectFrom('shop').selectAll().executeTakeFirstOrThrow();

export const isManaged = async (from: AuthenReader): Promise<boolean> =>
  (await from.selectFrom('shop').select('mode').executeTakeFirst())?.mode === 'managed';

export const canSendMail = async ({ database, config }: AuthenContext): Promise<boolean> =>
  mailDeliveryOf(config, (await readShop(database)).is_demo === 1) !== 'off';

/** Gives a new database its mode. Rejects if a managed shop is about to run in lab mode. */
export async function openShop(
  database: Database<AuthenTables>,
  mode: ShopMode,
  isLab: boolean,
): Promise<void> {
  await database
    .insertInto('shop')
    .values({ id: 1, mode, is_demo: 0 })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
  if (isLab && (await isManaged(database)))
    throw new HoldfastError('failed_precondition', refusals.managed_in_lab.message);
}

export async function readRoster(from: AuthenReader): Promise<Roster> {
  const { mode, is_demo } = await readShop(from);
  const users = await from
    .selectFrom('users')
    .selectAll()
    .where('user_type', 'in', ['employee', 'admin'])
    .orderBy('id')
    .execute();
  const staff = users.map((user) => ({
    id: user.id,
    name: `${user.first_name} ${user.last_name}`,
    rating: (user.rating_tenths / 10).toFixed(1),
    is_owner: user.user_type === 'admin',
    has_left: user.is_disabled === 1,
    is_trusted: user.user_type === 'admin' || user.is_approved === 1,
  }));
  return { mode, is_demo: is_demo === 1, staff };
}

/** Disables the demo's logins and the barbers whom the owner has not kept, and makes the shop managed. */
export async function switchToManaged(
  { state }: AuthenContext,
  ownerId: number,
  keptIds: readonly number[],
): Promise<void> {
  const { users, passwords, identities, revocations } = state;
  if (identities.isLab) throw refusalError('managed_in_lab');

  // A demo login is known by its public password, because earlier releases did not mark them.
  const demoIds: number[] = [];
  for (const username of demoUsernames) {
    const account = await users.withPassword(username);
    if (account && (await passwords.isRight(demoPassword, account.password))) demoIds.push(account.user.id);
  }
  if (demoIds.includes(ownerId)) throw refusalError('demo_password');

  const unknownPassword = await passwords.hash(newLinkToken());
  await users.changeAll(async (tx, change) => {
    const barbers = await tx.selectFrom('users').select('id').where('user_type', '=', 'employee').execute();
    for (const { id } of barbers) {
      if (keptIds.includes(id))
        await tx.updateTable('users').set({ is_approved: 1 }).where('id', '=', id).execute();
      else await change(id, { is_disabled: 1 });
    }
    for (const id of demoIds) await change(id, { is_disabled: 1, password: unknownPassword, email: null });
    await tx.deleteFrom('links').where('kind', '=', 'sign-in').execute();
    await tx.updateTable('shop').set({ mode: 'managed', is_demo: 0 }).execute();
  });
  await revocations.delivered();
}
