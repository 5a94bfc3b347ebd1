import { HoldfastError } from 'holdfast';
import { demoOwnerUsername, demoUsernames } from '../demo/logins.ts';
import { newLinkToken } from '../mail/settings.ts';
import { requireClusterKey } from './admin-route.ts';
import type { AuthenContext, AuthenHandlers } from './authen.ts';
import { limits } from './limits.ts';
import { addLink, linkUrlOf } from './links.ts';
import { isManaged, readShop } from './shop.ts';
import { ownersOf } from './staff-handlers.ts';

const demoOwner = {
  username: demoOwnerUsername,
  firstName: 'Olivia',
  lastName: 'Marchetti',
  userType: 'admin',
} as const;

/** The ways into a demo without a password. They need the cluster key, and a managed shop has none. */
export const demoHandlers = {
  async demoOwnerLink(_, context) {
    requireClusterKey(context);
    const { database, state } = context;
    const [known] = await ownersOf(context);
    const isDemo = (await readShop(database)).is_demo === 1;
    const hasRealOwner = known !== undefined && !(isDemo && known.username === demoOwner.username);

    if (hasRealOwner || (await isManaged(database))) return {};

    const owner =
      known ??
      (await state.accounts.signUp({ ...demoOwner, password: newLinkToken() }, (tx) =>
        tx.updateTable('shop').set({ is_demo: 1 }).execute(),
      ));
    return owner === undefined ? {} : signInLinkOf(owner.id, context);
  },

  async demoAccounts(_, context) {
    requireClusterKey(context);
    return (await demoAccountsOf(context)).map(({ username }) => username);
  },

  async demoLink({ username }, context) {
    requireClusterKey(context);
    const account = (await demoAccountsOf(context)).find((each) => each.username === username);
    if (account === undefined)
      throw new HoldfastError('not_found', `${username} is not an account of a demo.`);
    return signInLinkOf(account.id, context);
  },
} satisfies Partial<AuthenHandlers>;

/** A shop stops being a demo, for good, when it becomes managed. */
async function demoAccountsOf({ database }: AuthenContext): Promise<{ id: number; username: string }[]> {
  if ((await readShop(database)).is_demo !== 1) return [];

  return database
    .selectFrom('users')
    .select(['id', 'username'])
    .where('username', 'in', [...demoUsernames, demoOwnerUsername])
    .where('is_disabled', '=', 0)
    .execute();
}

/** An unused link is renewed and not replaced, because the terminal may still show it. */
function signInLinkOf(
  userId: number,
  { database, config, state }: AuthenContext,
): Promise<{ url: string }> {
  const link = { kind: 'sign-in', user_id: userId } as const;

  return database.exclusively(async (tx) => {
    const nowMs = state.nowMs();
    const renewed = await tx
      .updateTable('links')
      .set({ expires_at_ms: nowMs + limits.linkLifetimeMs[link.kind] })
      .where((eb) => eb.and(link))
      .where('expires_at_ms', '>', nowMs)
      .returning('token')
      .executeTakeFirst();
    return { url: linkUrlOf(config, renewed ?? (await addLink(tx, link, nowMs))) };
  });
}
