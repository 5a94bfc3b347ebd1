import { HoldfastError } from 'holdfast';
import type { Clock } from 'holdfast/host';
import type { Action, ActionContext, Guard } from 'holdfast/transactions';
import { type UserDeletion, userDeletionActionDefaults } from '../deletion/wire.ts';
import { eraseUser, requireAnotherOwner } from './erasure.ts';
import type { AuthenTables } from './schema.ts';
import { isManaged } from './shop.ts';

type Context = ActionContext<UserDeletion, AuthenTables>;

/**
 * The authen service's actions for account deletion by two-phase commit and by saga. `announce` revokes the
 * tokens of an erased user.
 */
export function authenUserDeletionActions(
  clock: Clock,
  guard: Guard<AuthenTables>,
  announce: (userId: number) => Promise<void>,
): Record<string, Action<UserDeletion, AuthenTables>> {
  const erase = ({ tx, input }: Context): Promise<boolean> => eraseUser(tx, input.userId);
  // This runs after the commit, because the change feed needs an exclusive transaction, and the action's
  // transaction is not exclusive.
  const after = ({ input }: Pick<Context, 'input'>): Promise<void> => announce(input.userId);
  const prepare = async (context: Context): Promise<void> => {
    await authorize(context);
    await requireAnotherOwner(context.tx, context.input.userId, guard);
  };
  return {
    'delete-account': { ...userDeletionActionDefaults, prepare, commit: erase, after },
    deactivate: {
      ...userDeletionActionDefaults,
      async run(context) {
        const { tx, input, transactionId } = context;
        await prepare(context);
        const erasesAtMs = Math.round(clock.wallMs() + (input.graceS ?? 0) * 1_000);
        await tx
          .insertInto('deactivations')
          .values({ user_id: input.userId, transaction_id: transactionId, erases_at_ms: erasesAtMs })
          .execute();
      },
      compensate: ({ tx, input, transactionId }) =>
        tx
          .deleteFrom('deactivations')
          .where((eb) => eb.and({ user_id: input.userId, transaction_id: transactionId }))
          .execute(),
    },
    'erase-account': { ...userDeletionActionDefaults, run: erase, after },
  };
}

/**
 * Checks the caller's session, because a gateway that has just started may not know yet that the session has
 * ended. Nor does a gateway in lab mode know that the shop is managed.
 */
async function authorize({ tx, input: { userId, by } }: Context): Promise<void> {
  const sessionOf = async (id: number): Promise<number | undefined> =>
    (await tx.selectFrom('users').select('session').where('id', '=', id).executeTakeFirst())?.session;
  if ((await sessionOf(userId)) === undefined) throw new HoldfastError('not_found', 'User not found.');
  if (by === undefined && (await isManaged(tx)))
    throw new HoldfastError('permission_denied', 'A managed shop deletes no account without a token.');
  if (by !== undefined && (await sessionOf(by.id)) !== by.session)
    throw new HoldfastError('permission_denied', 'Your session has ended: sign in again.');
}
