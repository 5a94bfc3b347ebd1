import { type Database, type Selectable, sql, type Transaction } from 'holdfast';
import type { Clock } from 'holdfast/host';
import type { Guard } from 'holdfast/transactions';
import { noOpDeletionGuard } from '../deletion/unguarded.ts';
import { chatMemberLockKeys } from '../deletion/wire.ts';
import { MessageSent } from '../events.ts';
import { type Chat, chatColumns, isChatVisibleSql } from './chats.ts';
import type { ChatTables } from './schema.ts';

/** A message that a member has sent. */
export interface PostedMessage {
  readonly chatId: number;
  readonly userId: number;
  readonly author: string;
  readonly text: string;
  readonly clientId: string | undefined;
}

export interface Message extends Omit<PostedMessage, 'chatId'> {
  /** The message's position in the chat: 1 for the first message, without gaps. */
  readonly seq: number;
  readonly atMs: number;
}

export type StoreMessageOutcome =
  | { readonly kind: 'stored'; readonly message: Message }
  /** A message with this id was sent before. `message` is the one that was stored then. */
  | { readonly kind: 'known'; readonly message: Message }
  /**
   * The message was not stored, because a transaction that deletes a member is prepared. `unlocked` waits for
   * its outcome.
   */
  | { readonly kind: 'locked'; readonly unlocked: () => Promise<void> }
  /** The chat was deleted or hidden. */
  | { readonly kind: 'gone' };

type Tx = Transaction<ChatTables>;
type Row = Selectable<ChatTables['messages']>;

/** The messages in the database, which assigns each message its sequence number. */
export class MessageRepository {
  readonly #database: Database<ChatTables>;
  readonly #clock: Clock;
  readonly #guard: Guard<ChatTables>;

  constructor(database: Database<ChatTables>, clock: Clock, guard = noOpDeletionGuard(database)) {
    this.#guard = guard;
    this.#database = database;
    this.#clock = clock;
  }

  /**
   * Stores all messages in one transaction. The number of statements is constant, unless some messages are
   * resends.
   */
  store(posts: readonly PostedMessage[]): Promise<readonly StoreMessageOutcome[]> {
    const atMs = Math.round(this.#clock.wallMs());
    return this.#database.exclusively(async (tx) => {
      const chats = await takeChats(tx, chatIdsOf(posts));
      const locked = await this.#lockedAmong(tx, chats);
      const stored = await append(
        tx,
        chats.filter(({ id }) => !locked.has(id)),
        [...posts.entries()],
        atMs,
      );
      if (stored.size > 0)
        await advanceChats(tx, chatIdsOf(posts.filter((_, index) => stored.has(index))), atMs);
      const sent = [...stored.values()].map((row) => ({
        chatId: row.chat_id,
        userId: row.user_id,
        seq: row.seq,
        atMs,
      }));
      await tx.publish(MessageSent, ...sent);
      const verdicts: StoreMessageOutcome[] = [];
      for (const [index, post] of posts.entries()) {
        const row = stored.get(index);
        if (row !== undefined) verdicts.push({ kind: 'stored', message: messageIn(row) });
        else verdicts.push(locked.get(post.chatId) ?? (await whyNot(tx, post)));
      }
      return verdicts;
    });
  }

  async #lockedAmong(tx: Tx, chats: readonly Chat[]): Promise<ReadonlyMap<number, StoreMessageOutcome>> {
    // Ignoring an error here is safe, because a failed statement fails the whole transaction.
    const isFree = (keys: readonly string[]): Promise<boolean> =>
      this.#guard.check(tx, keys).then(
        () => true,
        () => false,
      );
    const locked = new Map<number, StoreMessageOutcome>();
    if (await isFree(chats.flatMap(chatMemberLockKeys))) return locked;
    for (const chat of chats) {
      const keys = chatMemberLockKeys(chat);
      if (!(await isFree(keys)))
        locked.set(chat.id, { kind: 'locked', unlocked: () => this.#guard.wait(keys) });
    }
    return locked;
  }

  async isChatThere(chatId: number): Promise<boolean> {
    const chat = this.#database
      .selectFrom('chats')
      .select('id')
      .where('id', '=', chatId)
      .where(isChatVisibleSql);
    return (await chat.execute()).length > 0;
  }

  /** Returns the first messages after `seq`, in order. */
  async after(chatId: number, seq: number, countMax: number): Promise<readonly Message[]> {
    return this.#durable(
      await this.#of(chatId).where('seq', '>', seq).orderBy('seq').limit(countMax).execute(),
    );
  }

  /** Returns the last messages before `seq`, in order. */
  async before(chatId: number, seq: number, countMax: number): Promise<readonly Message[]> {
    const rows = await this.#of(chatId)
      .where('seq', '<', seq)
      .orderBy('seq', 'desc')
      .limit(countMax)
      .execute();
    return this.#durable(rows.reverse());
  }

  #of(chatId: number) {
    return this.#database.selectFrom('messages').selectAll().where('chat_id', '=', chatId);
  }

  /**
   * Waits until the rows are durable. A client resumes after the last `seq` that it has seen, so a crash must
   * not let another message reuse that number.
   */
  async #durable(rows: readonly Row[]): Promise<Message[]> {
    if (rows.length > 0) await this.#database.settled();
    return rows.map(messageIn);
  }
}

/**
 * Reads chats and locks their rows. The locks are needed because deletions and system messages do not use
 * exclusive transactions.
 */
async function takeChats(tx: Tx, ids: readonly number[]): Promise<Chat[]> {
  if (ids.length === 0) return [];
  return tx
    .updateTable('chats')
    .set({ last_seq: sql`last_seq` })
    .where('id', 'in', ids)
    .where(isChatVisibleSql)
    .returning(chatColumns)
    .execute();
}

/**
 * Inserts the messages that are new and belong to one of the given chats. Returns their rows, keyed by each
 * message's index in the batch.
 */
async function append(
  tx: Tx,
  chats: readonly Chat[],
  posts: readonly [number, PostedMessage][],
  atMs: number,
): Promise<ReadonlyMap<number, Row>> {
  const chatIds = chatIdsOf(posts.map(([, post]) => post));
  const lastSeqs = new Map(chats.map((chat) => [chat.id, chat.lastSeq]));
  const rows = new Map<number, Row>();
  for (const [index, post] of posts) {
    const { chatId, userId, author, text, clientId = null } = post;
    const lastSeq = lastSeqs.get(chatId);
    if (lastSeq === undefined) continue;
    const seq = lastSeq + 1;
    lastSeqs.set(chatId, seq);
    rows.set(index, {
      chat_id: chatId,
      seq,
      user_id: userId,
      author,
      text,
      client_id: clientId,
      at_ms: atMs,
    });
  }
  if (rows.size === 0) return rows;
  const { numInsertedOrUpdatedRows: count } = await tx
    .insertInto('messages')
    .values([...rows.values()])
    .onConflict((conflict) => conflict.columns(['chat_id', 'user_id', 'client_id']).doNothing())
    .executeTakeFirst();
  if (Number(count) === rows.size) return rows;

  // Skipped resends have left gaps in the sequence numbers, so the new rows are deleted and inserted again
  // with consecutive numbers.
  const { rows: undone } = await sql<{ chat_id: number; seq: number }>`
    DELETE FROM messages WHERE (chat_id, seq) IN (
      SELECT chat_id, seq FROM chats JOIN messages ON chat_id = id AND seq > last_seq
      WHERE id IN (${sql.join(chatIds)})
    ) RETURNING chat_id, seq`.execute(tx);
  const keyOf = (row?: Pick<Row, 'chat_id' | 'seq'>): string => `${row?.chat_id} ${row?.seq}`;
  const inserted = new Set(undone.map(keyOf));
  const others = posts.filter(([index]) => inserted.has(keyOf(rows.get(index))));
  return append(tx, chats, others, atMs);
}

/** Updates each chat's last message and read marks. A member who writes has read all earlier messages. */
function advanceChats(tx: Tx, chatIds: readonly number[], atMs: number): Promise<unknown> {
  return sql`UPDATE chats SET last_at_ms = ${atMs}, (last_seq, customer_read, employee_read) = (
      SELECT MAX(seq),
        MAX(CASE WHEN user_id = customer_id THEN seq ELSE customer_read END),
        MAX(CASE WHEN user_id = employee_id THEN seq ELSE employee_read END)
      FROM messages WHERE chat_id = chats.id AND seq > last_seq
    ) WHERE id IN (${sql.join(chatIds)})`.execute(tx);
}

async function whyNot(tx: Tx, { chatId, userId, clientId }: PostedMessage): Promise<StoreMessageOutcome> {
  if (clientId === undefined) return { kind: 'gone' };
  const known = await tx
    .selectFrom('messages')
    .selectAll()
    .where((eb) => eb.and({ chat_id: chatId, user_id: userId, client_id: clientId }))
    .executeTakeFirst();
  return known === undefined ? { kind: 'gone' } : { kind: 'known', message: messageIn(known) };
}

export const chatIdsOf = (posts: readonly PostedMessage[]): number[] => [
  ...new Set(posts.map(({ chatId }) => chatId)),
];

function messageIn(row: Row): Message {
  const { seq, author, text } = row;
  return { seq, userId: row.user_id, author, text, clientId: row.client_id ?? undefined, atMs: row.at_ms };
}
