import { sql, type Transaction } from 'holdfast';
import type { Action, ActionContext } from 'holdfast/transactions';
import { type UserDeletion, userDeletionActionDefaults } from '../deletion/wire.ts';
import { chatHasMemberSql, removeChat } from './chats.ts';
import type { ChatTables } from './schema.ts';

type Context = ActionContext<UserDeletion, ChatTables>;

/**
 * The chat service's actions for account deletion by two-phase commit and by saga. `end` closes the
 * connections to a chat.
 */
export function chatUserDeletionActions(
  end: (chatId: number) => void,
): Record<'delete-account' | 'hide-chats' | 'erase-chats', Action<UserDeletion, ChatTables>> {
  const common = {
    ...userDeletionActionDefaults,
    after({ result, phase }: Pick<Context, 'result'> & { readonly phase: string }): void {
      if (phase !== 'compensate') for (const chatId of result as number[]) end(chatId);
    },
  };
  const erase = ({ tx, input }: Context): Promise<number[]> => eraseUser(tx, input.userId);
  return {
    'delete-account': { ...common, commit: erase },
    'hide-chats': {
      ...common,
      async run({ tx, input, transactionId }) {
        await tx
          .insertInto('hidden_users')
          .values({ user_id: input.userId, transaction_id: transactionId })
          .execute();
        return chatIdsOf(tx, input.userId);
      },
      compensate: ({ tx, input, transactionId }) =>
        tx
          .deleteFrom('hidden_users')
          .where((eb) => eb.and({ user_id: input.userId, transaction_id: transactionId }))
          .execute(),
    },
    'erase-chats': { ...common, run: erase },
  };
}

/**
 * Removes the user's chats and returns their ids. It leaves a tombstone, which is checked when a chat is
 * created and by the user cache.
 */
export async function eraseUser(tx: Transaction<ChatTables>, userId: number): Promise<number[]> {
  // `at_ms` is the cursor into authen's user changes, so this write must not advance it.
  await sql`INSERT INTO changed_users (user_id, session, at_ms) VALUES (${userId}, NULL, 0)
    ON CONFLICT (user_id) DO UPDATE SET session = NULL`.execute(tx);
  await tx.deleteFrom('hidden_users').where('user_id', '=', userId).execute();
  const chatIds = await chatIdsOf(tx, userId);
  for (const chatId of chatIds) await removeChat(tx, chatId);
  return chatIds;
}

const chatIdsOf = async (tx: Transaction<ChatTables>, userId: number): Promise<number[]> =>
  (await tx.selectFrom('chats').select('id').where(chatHasMemberSql(userId)).execute()).map(({ id }) => id);
