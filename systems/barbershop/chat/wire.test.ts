import { expect, it } from 'vitest';
import {
  chatMessageFrame,
  decodeChatPeerNotification,
  encodeChatPeerNotification,
  encodeWebSocketTextFrame,
  peerMessageKinds,
  presenceFrame,
  readReceiptFrame,
  typingIndicatorFrame,
  webSocketCloseCodes,
} from './wire.ts';

// Clients and instances of the previous version rely on these formats.
it('frames, close codes and peer messages keep their format', () => {
  const message = { seq: 4, userId: 7, author: 'Anna D.', text: 'Hello', clientId: undefined, atMs: 0 };
  const at = '1970-01-01T00:00:00.000Z';
  expect(String(chatMessageFrame(message))).toBe(
    `{"type":"chat_message","message":"Anna D. : Hello","seq":4,"user_id":7,"at":"${at}"}`,
  );
  expect(String(chatMessageFrame({ ...message, clientId: 'a' }))).toMatch(/,"id":"a"}$/);
  expect(Object.values(webSocketCloseCodes)).toEqual([1008, 1012, 1013, 4001, 4002, 4003]);
  expect(peerMessageKinds).toEqual({ news: 1, notice: 2, deleted: 3, missed: 4, live: 5, present: 6 });
  expect(String(encodeChatPeerNotification({ chat: 3, text: 'a' }))).toBe('{"chat":3,"text":"a"}');
  expect(decodeChatPeerNotification(encodeChatPeerNotification({ chat: 3, text: 'a' }))).toEqual({
    chat: 3,
    text: 'a',
  });
  const present = { chat: 3, users: [7, 8] };
  expect(decodeChatPeerNotification(encodeChatPeerNotification(present))).toEqual(present);
  expect([presenceFrame([7, 8]), typingIndicatorFrame(7), readReceiptFrame(7, 4)].map(String)).toEqual([
    '{"type":"presence","user_ids":[7,8]}',
    '{"type":"typing","user_id":7}',
    '{"type":"read","user_id":7,"seq":4}',
  ]);
  for (const garbage of ['', '{', 'null'])
    expect(decodeChatPeerNotification(Buffer.from(garbage))).toBeUndefined();
});

it('encodes the WebSocket frame length in the shortest form', () => {
  const heads = [
    [0, [0x81, 0]],
    [125, [0x81, 125]],
    [126, [0x81, 126, 0, 126]],
    [65_535, [0x81, 126, 255, 255]],
    [65_536, [0x81, 127, 0, 0, 0, 0, 0, 1, 0, 0]],
  ] as const;
  for (const [length, head] of heads) {
    const text = Buffer.alloc(length, 'a');
    expect(encodeWebSocketTextFrame(text)).toEqual(Buffer.concat([Buffer.from(head), text]));
  }
});
