import { type Database, sql } from 'holdfast';
import type { Guard } from 'holdfast/transactions';
import { chatMemberLockKeys } from '../deletion/wire.ts';
import type { ChatUser } from '../user-lookup.ts';
import { type Chat, chatColumns, chatHasMemberSql, isChatVisibleSql } from './chats.ts';
import { limits } from './limits.ts';
import { noticeSenderId } from './notices.ts';
import type { UserDirectory } from './people.ts';
import type { ChatTables } from './schema.ts';

/** A chat as one of its members sees it in a list. */
export interface ChatListEntry {
  readonly chat: Chat;
  /** The other member, or undefined while authen is unavailable. */
  readonly other: ChatUser | undefined;
  /** The newest message, its text cut to `previewLengthMax` characters. */
  readonly last:
    | { readonly seq: number; readonly userId: number; readonly text: string; readonly atMs: number }
    | undefined;
  /** The number of unread messages from the other member. */
  readonly unread: number;
}

export interface OverviewPage {
  readonly offset: number;
  readonly notices?: 'skip' | undefined;
}

/** The SQL for the message that a chat is shown with, and for the number of unread ones. */
function summaryOf(userId: number, { notices }: OverviewPage) {
  // Every message after a user's read mark is from the other member.
  const readSeq = sql`CASE WHEN customer_id = ${userId} THEN customer_read ELSE employee_read END`;
  if (notices !== 'skip')
    return { seq: sql`last_seq`, atMs: sql`last_at_ms`, unread: sql<number>`last_seq - ${readSeq}` };

  const written = sql`FROM messages WHERE chat_id = chats.id AND user_id <> ${noticeSenderId}`;
  return {
    seq: sql`COALESCE((SELECT seq ${written} ORDER BY seq DESC LIMIT 1), last_seq)`,
    atMs: sql`COALESCE((SELECT at_ms ${written} ORDER BY seq DESC LIMIT 1), 0)`,
    unread: sql<number>`(SELECT COUNT(*) ${written} AND seq > ${readSeq})`,
  };
}

/** Lists a user's chats from `offset` on, most recent message first. */
export async function listChatOverviews(
  {
    database,
    people,
    guard,
  }: { database: Database<ChatTables>; people: UserDirectory; guard: Guard<ChatTables> },
  userId: number,
  page: OverviewPage,
): Promise<readonly ChatListEntry[]> {
  const { overviewsMax, previewLengthMax } = limits;
  const summary = summaryOf(userId, page);
  // Only the chats that are shown are joined with their messages.
  const shown = database
    .selectFrom('chats')
    .selectAll()
    .select([summary.seq.as('shown_seq'), summary.atMs.as('shown_at_ms'), summary.unread.as('unread')])
    .where(chatHasMemberSql(userId))
    .where(isChatVisibleSql)
    .orderBy('shown_at_ms', 'desc')
    .orderBy('id', 'desc')
    .limit(overviewsMax)
    .offset(page.offset);
  const query = database
    .selectFrom(shown.as('shown'))
    .leftJoin('messages', (join) => join.onRef('chat_id', '=', 'id').onRef('seq', '=', 'shown_seq'))
    .select([...chatColumns, 'seq', 'unread', 'user_id as senderId', 'at_ms as atMs'])
    .select(sql<string | null>`SUBSTR(text, 1, ${previewLengthMax})`.as('text'))
    .orderBy('shown_at_ms', 'desc')
    .orderBy('id', 'desc');
  const rows = await guard.read(
    () => query.execute(),
    (chats) => chats.flatMap(chatMemberLockKeys),
  );
  return Promise.all(
    rows.map(async ({ seq, unread, senderId, text, atMs, ...chat }) => {
      const isEmpty = seq === null || senderId === null || text === null || atMs === null;
      const isCustomer = chat.customerId === userId;
      const otherId = isCustomer ? chat.employeeId : chat.customerId;
      return {
        chat,
        other: await people.find(otherId).catch(() => undefined),
        last: isEmpty ? undefined : { seq, userId: senderId, text, atMs },
        unread,
      };
    }),
  );
}
