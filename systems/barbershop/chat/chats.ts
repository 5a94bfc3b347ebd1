import { type Database, sql, type Transaction } from 'holdfast/database';
import type { Random } from 'holdfast/host';
import { HoldfastError } from 'holdfast/std';
import { ChatDeleted, ChatStarted } from '../events.ts';
import { limits } from './limits.ts';
import type { Tables } from './schema.ts';

export interface Chat {
  readonly id: number;
  /** What its address ends with: 8 hexadecimal digits. */
  readonly identifier: string;
  readonly customerId: number;
  readonly employeeId: number;
  /** That of the newest message; 0 without any. */
  readonly lastSeq: number;
  /** Those of the last messages that they have read. */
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

/** The chats in the database. */
export class Chats {
  readonly #database: Database<Tables>;
  readonly #random: Random;

  constructor(database: Database<Tables>, random: Random) {
    this.#database = database;
    this.#random = random;
  }

  /** Undefined when one of the two has been deleted since authen was asked, and all chats with it. */
  start(customerId: number, employeeId: number): Promise<Chat | undefined> {
    return this.#database.exclusively(async (tx) => {
      const gone = tx
        .selectFrom('changed_users')
        .select('user_id')
        .where('user_id', 'in', [customerId, employeeId])
        .where('session', 'is', null);
      if ((await gone.execute()).length > 0) return undefined;
      for (let tries = 0; tries < limits.identifierTriesMax; tries++) {
        const identifier = Buffer.from(this.#random.bytes(4)).toString('hex');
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
    });
  }

  find(id: number): Promise<Chat | undefined> {
    return this.#all().where('id', '=', id).executeTakeFirst();
  }

  named(identifier: string): Promise<Chat | undefined> {
    return this.#all().where('identifier', '=', identifier).executeTakeFirst();
  }

  /** Lists the chats of all users or of one by id, starting after the given id. */
  list(after: number, userId?: number): Promise<readonly Chat[]> {
    const all = this.#all().where('id', '>', after).orderBy('id').limit(limits.chatsListedMax);
    return (userId === undefined ? all : all.where(hasMember(userId))).execute();
  }

  /** Removes the chat with its messages and tickets. Returns false if there was none. */
  remove(id: number): Promise<boolean> {
    return this.#database.exclusively((tx) => removeChat(tx, id));
  }

  #all() {
    return this.#database.selectFrom('chats').select(chatColumns);
  }
}

export async function removeChat(tx: Transaction<Tables>, id: number): Promise<boolean> {
  await tx.deleteFrom('messages').where('chat_id', '=', id).execute();
  await tx.deleteFrom('tickets').where('chat_id', '=', id).execute();
  const { numDeletedRows } = await tx.deleteFrom('chats').where('id', '=', id).executeTakeFirst();
  if (numDeletedRows > 0) await tx.publish(ChatDeleted, { chatId: id });
  return numDeletedRows > 0;
}

/** `isMember` as a condition on the table of chats. */
export const hasMember = (userId: number) =>
  sql<boolean>`(customer_id = ${userId} OR employee_id = ${userId})`;

export const isMember = ({ customerId, employeeId }: Chat, userId: number): boolean =>
  customerId === userId || employeeId === userId;
