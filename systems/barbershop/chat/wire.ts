import type { ProblemDetails } from '../contracts/problems.ts';
import { limits } from './limits.ts';
import type { Message } from './messages.ts';

/** The frames sent to members, and the close codes (RFC 6455, 7.4; those from 4000 are the chat's own). */
export const webSocketCloseCodes = {
  refused: 1008,
  restarting: 1012,
  tryLater: 1013,
  /** The client read too slowly, and should reconnect with `after`. */
  tooSlow: 4001,
  flood: 4002,
  chatDeleted: 4003,
} as const;

const frame = (content: object): Buffer => Buffer.from(JSON.stringify(content));

export function chatMessageFrame({ author, text, seq, userId, atMs, clientId }: Message): Buffer {
  return frame({
    type: 'chat_message',
    message: `${author} : ${text}`,
    seq,
    user_id: userId,
    at: new Date(atMs).toISOString(),
    id: clientId,
  });
}

/** A join or leave notice, which is not stored. */
export const joinOrLeaveFrame = (message: string): Buffer => frame({ type: 'chat_message', message });

/**
 * The frames below (presence, typing and read receipts) are sent only to clients that have asked for live
 * events.
 */
export const presenceFrame = (userIds: readonly number[]): Buffer =>
  frame({ type: 'presence', user_ids: userIds });

export const typingIndicatorFrame = (userId: number): Buffer => frame({ type: 'typing', user_id: userId });

export const readReceiptFrame = (userId: number, seq: number): Buffer =>
  frame({ type: 'read', user_id: userId, seq });

/** `id` identifies the refused message. */
export const errorFrame = (detail: string, id?: string, details?: ProblemDetails): Buffer =>
  frame({ type: 'error', detail, id, details });

/** Encodes text as one unmasked WebSocket frame for a client (RFC 6455, 5.2). */
export function encodeWebSocketTextFrame(text: Buffer): Buffer {
  const { length } = text;
  const start = length < 126 ? 2 : length <= 0xffff ? 4 : 10;
  const bytes = Buffer.allocUnsafe(start + length);
  bytes[0] = 0x81;
  bytes[1] = start === 2 ? length : start === 4 ? 126 : 127;
  if (start === 4) bytes.writeUInt16BE(length, 2);
  if (start === 10) bytes.writeBigUInt64BE(BigInt(length), 2);
  bytes.set(text, start);
  return bytes;
}

/** The kinds of message between instances. Each payload is a JSON object that names the chat. */
export const peerMessageKinds = {
  /** The chat has new messages. */
  news: 1,
  notice: 2,
  deleted: 3,
  /** A notification was dropped: check all chats. */
  missed: 4,
  /** `text` is a frame for all members who have asked for live events, except `user`, who caused it. */
  live: 5,
  /** `users` are the members connected to the sending instance. */
  present: 6,
} as const;

export interface ChatPeerNotification {
  readonly chat: number;
  readonly text?: string | undefined;
  readonly user?: number | undefined;
  readonly users?: readonly number[] | undefined;
  /** The `traceparent` of the request that caused the notification. */
  readonly trace?: string | undefined;
}

export const encodeChatPeerNotification = (news: ChatPeerNotification): Uint8Array => frame(news);

/** Returns undefined for an invalid payload, which any local process can send if there is no cluster key. */
export function decodeChatPeerNotification(payload: Uint8Array): ChatPeerNotification | undefined {
  try {
    const { chat, text, user, users, trace } = JSON.parse(Buffer.from(payload).toString());
    return {
      chat: Number(chat),
      text: text === undefined ? undefined : String(text),
      user: user === undefined ? undefined : Number(user),
      users: Array.isArray(users) ? users.slice(0, limits.membersMax).map(Number) : undefined,
      trace,
    };
  } catch {
    return undefined;
  }
}
