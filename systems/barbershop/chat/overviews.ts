import { type Database, sql } from 'holdfast/database';
import type { Guard } from 'holdfast/transactions';
import { memberKeys } from '../deletion/wire.ts';
import { type Chat, chatColumns, hasMember, isVisible } from './chats.ts';
import { limits } from './limits.ts';
import type { People } from './people.ts';
import type { Person } from './person.ts';
import type { Tables } from './schema.ts';

/** A chat as one of its members sees it in a list. */
export interface Overview {
  readonly chat: Chat;
  /** The other member, or undefined while authen is unavailable. */
  readonly other: Person | undefined;
  /** The newest message, its text cut to `previewLengthMax` characters. */
  readonly last: { readonly userId: number; readonly text: string; readonly atMs: number } | undefined;
  /** The number of unread messages from the other member. */
  readonly unread: number;
}

/** Summarizes all chats of a user. */
export class Overviews {
  readonly #database: Database<Tables>;
  readonly #people: Pick<People, 'find'>;
  readonly #guard: Guard<Tables>;

  constructor(database: Database<Tables>, people: Pick<People, 'find'>, guard: Guard<Tables>) {
    this.#guard = guard;
    this.#database = database;
    this.#people = people;
  }

  /** Lists a user's chats from `offset` on, most recent message first. */
  async list(userId: number, offset: number): Promise<readonly Overview[]> {
    const { overviewsMax, previewLengthMax } = limits;
    // Only the chats that are shown are joined with their messages.
    const shown = this.#database
      .selectFrom('chats')
      .selectAll()
      .where(hasMember(userId))
      .where(isVisible)
      .orderBy('last_at_ms', 'desc')
      .orderBy('id', 'desc')
      .limit(overviewsMax)
      .offset(offset);
    const query = this.#database
      .selectFrom(shown.as('shown'))
      .leftJoin('messages', (join) => join.onRef('chat_id', '=', 'id').onRef('seq', '=', 'last_seq'))
      .select([...chatColumns, 'user_id as senderId', 'at_ms as atMs'])
      .select(sql<string | null>`SUBSTR(text, 1, ${previewLengthMax})`.as('text'))
      .orderBy('last_at_ms', 'desc')
      .orderBy('id', 'desc');
    const rows = await this.#guard.read(
      () => query.execute(),
      (chats) => chats.flatMap(memberKeys),
    );
    return Promise.all(
      rows.map(({ senderId, text, atMs, ...chat }) => {
        const isEmpty = senderId === null || text === null || atMs === null;
        return this.#overviewOf(chat, isEmpty ? undefined : { userId: senderId, text, atMs }, userId);
      }),
    );
  }

  async #overviewOf(chat: Chat, last: Overview['last'], userId: number): Promise<Overview> {
    const isCustomer = chat.customerId === userId;
    const otherId = isCustomer ? chat.employeeId : chat.customerId;
    return {
      chat,
      other: await this.#people.find(otherId).catch(() => undefined),
      last,
      // No message after a user's read mark is their own.
      unread: chat.lastSeq - (isCustomer ? chat.customerRead : chat.employeeRead),
    };
  }
}
