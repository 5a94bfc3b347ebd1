import type { Host } from 'holdfast/host';
import type { Action } from 'holdfast/transactions';
import { SystemChatMessage } from '../contracts/chat.ts';
import { chatMemberLockKeys } from '../deletion/wire.ts';
import { addChat } from './chats.ts';
import type { ChatTables } from './schema.ts';

/** No user has this id. */
export const noticeSenderId = 0;
const sender = { user_id: noticeSenderId, author: 'Barbershop' };

/**
 * Posts a system message in the latest chat of two users, and starts a chat if there is none. It publishes no
 * `MessageSent` event, which is only for messages that users write.
 */
export function postSystemMessageAction(
  { clock, random }: Host,
  announce: (chatId: number) => void,
): Action<SystemChatMessage, ChatTables> {
  return {
    input: SystemChatMessage,
    keys: chatMemberLockKeys,
    async run({ tx, input: { customerId, employeeId, text } }) {
      const latest = await tx
        .selectFrom('chats')
        .select(['id', 'last_seq as lastSeq'])
        .where((eb) => eb.and({ customer_id: customerId, employee_id: employeeId }))
        .orderBy('last_at_ms', 'desc')
        .orderBy('id', 'desc')
        .limit(1)
        .executeTakeFirst();
      const chat = latest ?? (await addChat(tx, { customerId, employeeId }, random));
      if (chat === undefined) return undefined;
      const seq = chat.lastSeq + 1;
      const atMs = Math.round(clock.wallMs());
      await tx
        .updateTable('chats')
        .set({ last_seq: seq, last_at_ms: atMs })
        .where('id', '=', chat.id)
        .execute();
      await tx
        .insertInto('messages')
        .values({ chat_id: chat.id, seq, ...sender, text, at_ms: atMs })
        .execute();
      return chat.id;
    },
    after({ result, phase }) {
      if (phase === 'run' && typeof result === 'number') announce(result);
    },
  };
}
