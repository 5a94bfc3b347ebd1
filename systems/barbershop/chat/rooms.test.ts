import { nodeHost } from 'holdfast/host/node';
import { expect, it } from 'vitest';
import type { ChatMemberConnection } from './member.ts';
import type { MessageRepository } from './messages.ts';
import { ChatRoomRegistry } from './rooms.ts';

const host = nodeHost({ faultsAllowed: false });

it('a catch-up requested during another one checks all rooms again', async () => {
  const looked: unknown[] = [];
  const held = Promise.withResolvers<void>();
  const slow: Pick<MessageRepository, 'isChatThere'> = {
    async isChatThere(chatId) {
      looked.push(chatId);
      if (chatId === 2) await held.promise;
      return true;
    },
  };
  const rooms = new ChatRoomRegistry(slow as MessageRepository, { host, log: console as never });
  const away = { isReady: false } as ChatMemberConnection;
  rooms.join(1, away);
  rooms.join(2, away);
  looked.length = 0;
  const caughtUp = rooms.catchUp();
  await expect.poll(() => looked).toEqual([1, 2]);
  void rooms.catchUp();
  held.resolve();
  await caughtUp;
  expect(looked).toEqual([1, 2, 1, 2]);
  rooms.close();
});
