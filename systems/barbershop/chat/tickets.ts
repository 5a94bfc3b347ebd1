import { createHash } from 'node:crypto';
import type { Database } from 'holdfast';
import type { Host } from 'holdfast/host';
import { limits } from './limits.ts';
import type { ChatTables } from './schema.ts';

export interface WebSocketTicketClaims {
  readonly chatId: number;
  readonly userId: number;
  /** The ticket is valid only while this session lasts. */
  readonly session: number;
}

/** Short-lived, single-use credentials for browsers, which cannot send headers with a WebSocket. */
export class WebSocketTickets {
  readonly #database: Database<ChatTables>;
  readonly #host: Pick<Host, 'clock' | 'random'>;

  constructor(database: Database<ChatTables>, host: Pick<Host, 'clock' | 'random'>) {
    this.#database = database;
    this.#host = host;
  }

  async issue({ chatId, userId, session }: WebSocketTicketClaims): Promise<string> {
    const ticket = Buffer.from(this.#host.random.bytes(limits.ticketBytes)).toString('base64url');
    const nowMs = this.#nowMs;
    await this.#database.deleteFrom('tickets').where('ends_at_ms', '<=', nowMs).execute();
    const holder = { chat_id: chatId, user_id: userId, session };
    await this.#database
      .insertInto('tickets')
      .values({ digest: digest(ticket), ...holder, ends_at_ms: nowMs + limits.ticketLifetimeMs })
      .execute();
    return ticket;
  }

  /** Returns the ticket's holder, only once. */
  async redeem(ticket: string): Promise<WebSocketTicketClaims | undefined> {
    const row = await this.#database
      .deleteFrom('tickets')
      .where('digest', '=', digest(ticket))
      .returningAll()
      .executeTakeFirst();
    if (row === undefined || row.ends_at_ms <= this.#nowMs) return undefined;
    return { chatId: row.chat_id, userId: row.user_id, session: row.session };
  }

  get #nowMs(): number {
    return Math.round(this.#host.clock.wallMs());
  }
}

const digest = (ticket: string): string => createHash('sha256').update(ticket).digest('base64url');
