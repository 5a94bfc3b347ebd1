import { type Database, HoldfastError, sql, type Transaction } from 'holdfast';
import type { Random } from 'holdfast/host';
import type { Guard } from 'holdfast/transactions';
import { noOpDeletionGuard } from '../deletion/unguarded.ts';
import { chatMemberLockKeys } from '../deletion/wire.ts';
import { ChatDeleted, ChatErased, ChatStarted } from '../events.ts';
import { limits } from './limits.ts';
import type { ChatTables } from './schema.ts';

export interface Chat {
  readonly id: number;
  /** The last segment of the chat's URL: 8 hexadecimal digits. */
  readonly identifier: string;
  readonly customerId: number;
  readonly employeeId: number;
  /** The sequence number of the newest message, or 0 if there is none. */
  readonly lastSeq: number;
  /** The sequence number of the last message that each member has read. */
  readonly customerRead: number;
  readonly employeeRead: number;
}

export const chatColumns = [
  'id',
  'identifier',
  'customer_id as customerId',
  'employee_id as employeeId',
  'last_seq as lastSeq',
  'customer_read as customerRead',
  'employee_read as employeeRead',
] as const;

/**
 * The chats in the database, except hidden ones. Each call first waits for the outcome of any prepared
 * transaction that deletes a member.
 */
export class ChatRepository {
  readonly #database: Database<ChatTables>;
  readonly #random: Random;
  readonly #guard: Guard<ChatTables>;

  constructor(database: Database<ChatTables>, random: Random, guard = noOpDeletionGuard(database)) {
    this.#database = database;
    this.#random = random;
    this.#guard = guard;
  }

  /** Returns undefined if the customer or the employee has been deleted, or the employee is deactivated. */
  start(customerId: number, employeeId: number): Promise<Chat | undefined> {
    const members = { customerId, employeeId };
    return this.#guard.write(chatMemberLockKeys(members), async (tx) => {
      const hidden = await tx
        .selectFrom('hidden_users')
        .select('user_id')
        .where('user_id', 'in', [customerId, employeeId])
        .execute();
      if (hidden.some((row) => row.user_id === customerId))
        throw new HoldfastError('permission_denied', 'Your account is being deleted.');
      return hidden.length > 0 ? undefined : addChat(tx, members, this.#random);
    });
  }

  async find(id: number): Promise<Chat | undefined> {
    return (await this.#read(this.#all().where('id', '=', id)))[0];
  }

  async named(identifier: string): Promise<Chat | undefined> {
    return (await this.#read(this.#all().where('identifier', '=', identifier)))[0];
  }

  /** Lists the chats of all users, or of one user, in id order, starting after the given id. */
  list(after: number, userId?: number): Promise<readonly Chat[]> {
    const all = this.#all().where('id', '>', after).orderBy('id').limit(limits.chatsListedMax);
    return this.#read(userId === undefined ? all : all.where(chatHasMemberSql(userId)));
  }

  /** Removes the chat with its messages and tickets. Returns false if there was none. */
  remove(id: number): Promise<boolean> {
    return this.#database.exclusively((tx) => removeChat(tx, id));
  }

  #all() {
    return this.#database.selectFrom('chats').select(chatColumns).where(isChatVisibleSql);
  }

  #read(query: { execute(): Promise<Chat[]> }): Promise<Chat[]> {
    return this.#guard.read(
      () => query.execute(),
      (chats) => chats.flatMap(chatMemberLockKeys),
    );
  }
}

/**
 * Returns undefined if a member has been deleted. `tx` must be serializable, like the transactions that erase
 * users.
 */
export async function addChat(
  tx: Transaction<ChatTables>,
  { customerId, employeeId }: Pick<Chat, 'customerId' | 'employeeId'>,
  random: Random,
): Promise<Chat | undefined> {
  const gone = tx
    .selectFrom('changed_users')
    .select('user_id')
    .where('user_id', 'in', [customerId, employeeId])
    .where('session', 'is', null);
  if ((await gone.execute()).length > 0) return undefined;
  for (let tries = 0; tries < limits.identifierTriesMax; tries++) {
    const identifier = Buffer.from(random.bytes(4)).toString('hex');
    const chat = await tx
      .insertInto('chats')
      .values({ identifier, customer_id: customerId, employee_id: employeeId })
      .onConflict((conflict) => conflict.column('identifier').doNothing())
      .returning(chatColumns)
      .executeTakeFirst();
    if (chat === undefined) continue;
    await tx.publish(ChatStarted, { chatId: chat.id, customerId, employeeId });
    return chat;
  }
  throw new HoldfastError('unavailable', 'No identifier is free for a new chat: try again.');
}

export async function removeChat(tx: Transaction<ChatTables>, id: number): Promise<boolean> {
  // Delete the chat's row first, so that its row lock waits for any transaction that is adding a message.
  const chat = await tx.deleteFrom('chats').where('id', '=', id).returning(chatColumns).executeTakeFirst();
  const rows = await tx
    .deleteFrom('messages')
    .where('chat_id', '=', id)
    .returning(['seq', 'user_id', 'at_ms'])
    .execute();
  await tx.deleteFrom('tickets').where('chat_id', '=', id).execute();
  if (chat === undefined) return false;

  // System messages, whose sender is user 0, are left out.
  const typed = rows.filter((row) => row.user_id !== 0).sort((one, other) => one.seq - other.seq);
  const { customerId, employeeId } = chat;
  do {
    const messages = typed
      .splice(0, limits.erasedMessagesMax)
      .map((row): [number, number, number] => [row.seq, row.user_id, row.at_ms]);
    await tx.publish(ChatErased, { chatId: id, customerId, employeeId, messages });
  } while (typed.length > 0);
  await tx.publish(ChatDeleted, { chatId: id });
  return true;
}

/** An SQL condition on the `chats` table: no member's account deletion is in its grace period. */
export const isChatVisibleSql = sql<boolean>`NOT EXISTS (
  SELECT 1 FROM hidden_users WHERE hidden_users.user_id IN (customer_id, employee_id))`;

/** `isChatMember` as a condition on the table of chats. */
export const chatHasMemberSql = (userId: number) =>
  sql<boolean>`(customer_id = ${userId} OR employee_id = ${userId})`;

export const isChatMember = ({ customerId, employeeId }: Chat, userId: number): boolean =>
  customerId === userId || employeeId === userId;
