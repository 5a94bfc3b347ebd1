import type { FastifyInstance } from 'fastify';
import { type Selectable, sql } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import { addTableExportRoute } from '../table-export.ts';
import type { ChatTables } from './schema.ts';

/**
 * Exports chats and message metadata for the warehouse's backfill. System messages, whose sender is user 0,
 * are omitted.
 */
export function addChatExportRoutes(app: FastifyInstance, context: ServiceContext<ChatTables>): void {
  addTableExportRoute(app, context, {
    name: 'chats',
    idsFrom: 'chats',
    select: ([id]) => sql<Selectable<ChatTables['chats']> & { at_ms: number | null }>`
      SELECT id, customer_id, employee_id,
        (SELECT at_ms FROM messages WHERE chat_id = chats.id AND seq = 1) AS at_ms
      FROM chats WHERE id > ${id} ORDER BY id`,
    // The table has no creation time of a chat, so the time of its first message is used instead.
    toRow: (row) => [
      row.id,
      row.customer_id,
      row.employee_id,
      row.at_ms ?? Math.floor(context.host.clock.wallMs()),
    ],
  });
  addTableExportRoute(app, context, {
    name: 'messages',
    idsFrom: 'chats',
    select: ([id, seq]) => sql<ChatTables['messages']>`
      SELECT chat_id, seq, user_id, at_ms FROM messages
      WHERE (chat_id, seq) > (${id}, ${seq}) AND user_id <> 0 ORDER BY chat_id, seq`,
    toRow: (row) => [row.chat_id, row.seq, row.user_id, row.at_ms],
  });
}
