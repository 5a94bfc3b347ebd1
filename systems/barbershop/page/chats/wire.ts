import type { Message } from '../../contracts/chat.ts';

export type { ChatOverview as Chat, Message } from '../../contracts/chat.ts';

/** A frame that the chat service sends over a WebSocket. */
export type ChatServerFrame =
  | {
      readonly type: 'chat_message';
      readonly message: string;
      /** Join and leave notices have no sequence number. */
      readonly seq?: number;
      readonly user_id: number;
      readonly at: string;
      readonly id?: string;
    }
  | { readonly type: 'error'; readonly detail: string; readonly details?: unknown; readonly id?: string }
  | { readonly type: 'presence'; readonly user_ids: readonly number[] }
  | { readonly type: 'typing'; readonly user_id: number }
  | { readonly type: 'read'; readonly user_id: number; readonly seq: number };

/** Splits a text such as `Anna D. : Hello` into author and message. Names may contain a colon too. */
export function parseMessageFrame(
  frame: ChatServerFrame & { readonly type: 'chat_message' },
  names: readonly string[],
): Message {
  const { message, seq = 0, user_id, at, id } = frame;
  const known = names.find((name) => message.startsWith(`${name} : `));
  const author = known ?? message.slice(0, message.indexOf(' : '));
  return { seq, user_id, author, text: message.slice(author.length + 3), at, id };
}

/** Formats a name as other users see it: `Anna D.` */
export const firstNameWithLastInitial = (firstName: string, lastName: string): string =>
  `${firstName} ${[...lastName][0] ?? ''}.`;

export const closeCodes = { deleted: 4003 } as const;
