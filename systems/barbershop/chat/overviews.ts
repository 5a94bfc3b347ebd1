import { type Database, sql } from 'holdfast';
import type { Guard } from 'holdfast/transactions';
import { chatMemberLockKeys } from '../deletion/wire.ts';
import { type Chat, chatColumns, chatHasMemberSql, isChatVisibleSql } from './chats.ts';
import { limits } from './limits.ts';
import type { UserDirectory } from './people.ts';
import type { ChatUser } from './person.ts';
import type { ChatTables } from './schema.ts';

/** A chat as one of its members sees it in a list. */
export interface ChatListEntry {
  readonly chat: Chat;
  /** The other member, or undefined while authen is unavailable. */
  readonly other: ChatUser | undefined;
  /** The newest message, its text cut to `previewLengthMax` characters. */
  readonly last: { readonly userId: number; readonly text: string; readonly atMs: number } | undefined;
  /** The number of unread messages from the other member. */
  readonly unread: number;
}

/** Lists a user's chats from `offset` on, most recent message first. */
export async function listChatOverviews(
  {
    database,
    people,
    guard,
  }: { database: Database<ChatTables>; people: UserDirectory; guard: Guard<ChatTables> },
  userId: number,
  offset: number,
): Promise<readonly ChatListEntry[]> {
  const { overviewsMax, previewLengthMax } = limits;
  // Only the chats that are shown are joined with their messages.
  const shown = database
    .selectFrom('chats')
    .selectAll()
    .where(chatHasMemberSql(userId))
    .where(isChatVisibleSql)
    .orderBy('last_at_ms', 'desc')
    .orderBy('id', 'desc')
    .limit(overviewsMax)
    .offset(offset);
  const query = database
    .selectFrom(shown.as('shown'))
    .leftJoin('messages', (join) => join.onRef('chat_id', '=', 'id').onRef('seq', '=', 'last_seq'))
    .select([...chatColumns, 'user_id as senderId', 'at_ms as atMs'])
    .select(sql<string | null>`SUBSTR(text, 1, ${previewLengthMax})`.as('text'))
    .orderBy('last_at_ms', 'desc')
    .orderBy('id', 'desc');
  const rows = await guard.read(
    () => query.execute(),
    (chats) => chats.flatMap(chatMemberLockKeys),
  );
  return Promise.all(
    rows.map(async ({ senderId, text, atMs, ...chat }) => {
      const isEmpty = senderId === null || text === null || atMs === null;
      const isCustomer = chat.customerId === userId;
      const otherId = isCustomer ? chat.employeeId : chat.customerId;
      return {
        chat,
        other: await people.find(otherId).catch(() => undefined),
        last: isEmpty ? undefined : { userId: senderId, text, atMs },
        // Every message after a user's read mark is from the other member.
        unread: chat.lastSeq - (isCustomer ? chat.customerRead : chat.employeeRead),
      };
    }),
  );
}
