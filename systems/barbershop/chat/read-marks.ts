import { type Database, sql, type Transaction } from 'holdfast';
import type { Chat } from './chats.ts';
import type { ChatTables } from './schema.ts';

export interface ReadReceipt {
  readonly chat: Pick<Chat, 'id' | 'customerId'>;
  /** The member's user id. */
  readonly userId: number;
  /** The last message that the member has read. */
  readonly seq: number;
}

/**
 * Stores read receipts, which record how far each member has read. A receipt never decreases or passes the
 * last message. Receipts that arrive during a database write share the next transaction, which keeps one
 * receipt per member.
 */
export class ReadReceiptStore {
  readonly #database: Database<ChatTables>;
  readonly #onMoved: (mark: ReadReceipt) => void;
  /** The pending read receipts, by chat and user. */
  #waiting = new Map<string, ReadReceipt>();
  #present: Promise<void> = Promise.resolve();
  /** The write that will store the pending read receipts. */
  #next: Promise<void> | undefined;

  constructor(database: Database<ChatTables>, onMoved: (mark: ReadReceipt) => void) {
    this.#database = database;
    this.#onMoved = onMoved;
  }

  /** Stores a read receipt and resolves when it is durable. */
  set(mark: ReadReceipt): Promise<void> {
    const whose = `${mark.chat.id} ${mark.userId}`;
    const known = this.#waiting.get(whose);
    if (known === undefined || known.seq < mark.seq) this.#waiting.set(whose, mark);
    this.#next ??= this.#storeAll();
    return this.#next;
  }

  async #storeAll(): Promise<void> {
    // Read receipts that arrive in this turn of the event loop join the batch.
    await new Promise((resolve) => setImmediate(resolve));
    await this.#present.catch(() => {});
    const marks = [...this.#waiting.values()];
    this.#waiting = new Map();
    this.#next = undefined;
    this.#present = this.#store(marks);
    await this.#present;
  }

  async #store(marks: readonly ReadReceipt[]): Promise<void> {
    const moved = await this.#database.exclusively(async (tx) => {
      const all: ReadReceipt[] = [];
      for (const mark of marks) all.push(...(await move(tx, mark)));
      return all;
    });
    for (const mark of moved) this.#onMoved(mark);
  }
}

async function move(tx: Transaction<ChatTables>, mark: ReadReceipt): Promise<readonly ReadReceipt[]> {
  const { chat, userId, seq } = mark;
  const column = userId === chat.customerId ? 'customer_read' : 'employee_read';
  const rows = await tx
    .updateTable('chats')
    .set(column, sql`CASE WHEN last_seq < ${seq} THEN last_seq ELSE ${seq} END`)
    .where('id', '=', chat.id)
    .where(column, '<', seq)
    .whereRef(column, '<', 'last_seq')
    .returning(column)
    .execute();
  return rows.map((row) => ({ ...mark, seq: row[column] }));
}
