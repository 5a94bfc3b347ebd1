import { startServices } from 'holdfast/api/testing';
import { newSqlite } from 'holdfast/database/testing';
import { withEvents } from 'holdfast/events';
import { defineService } from 'holdfast/service';
import { expect, it, onTestFinished } from 'vitest';
import { clusterKey } from '../authen/testing/instances.ts';
import { ChatInstances } from '../chat/testing/chat-instances.ts';
import { authenEvents, chatEvents } from '../events.ts';

it('publishes users, ratings, chats and messages, without text or names of customers', async () => {
  const chat = await ChatInstances.start(await newSqlite());
  onTestFinished(() => chat.stop());
  const { authen } = chat;
  const [users, chats]: [unknown[], unknown[]] = [[], []];
  const addresses = () => ({ authen: authen.services[0]?.address, chat: chat.services[0]?.address });
  const reader = withEvents(defineService({ name: 'reader', addresses }), {
    consumers: {
      users: { on: authenEvents, effect: ({ name, payload }) => users.push([name, payload]) },
      chats: { on: chatEvents, effect: ({ name, payload }) => chats.push([name, payload]) },
    },
  });
  await using _ = await startServices([reader], { env: { CLUSTER_KEY: clusterKey } });

  const [anna, ben] = [await authen.join('anna'), await authen.join('ben', 'employee')];
  await authen.ask('PATCH', `/users/patch/rating?user_id=${ben.id}&new_rating=4.5`, anna);
  const { id: chatId, identifier } = await chat.startChat(anna, ben);
  const chatter = chat.connect(1, identifier, anna.headers);
  await chatter.opened;
  chatter.say('private');
  await expect.poll(() => chats).toHaveLength(2);
  await authen.ask('DELETE', `/users/delete/${anna.id}`, anna);
  const boss = await authen.joinAsAdmin('boss');

  await expect
    .poll(() => users)
    .toEqual([
      ['authen.user-created', { userId: anna.id, userType: 'customer' }],
      [
        'authen.user-created',
        { userId: ben.id, userType: 'employee', barber: { firstName: 'Anna', lastName: 'Dunn' } },
      ],
      ['authen.barber-rated', { userId: ben.id, ratingTenths: 45 }],
      ['authen.user-deleted', { userId: anna.id }],
      ['authen.user-created', { userId: boss.id, userType: 'customer' }],
      ['authen.user-type-changed', { userId: boss.id, userType: 'admin' }],
    ]);
  await expect
    .poll(() => chats)
    .toEqual([
      ['chat.started', { chatId, customerId: anna.id, employeeId: ben.id }],
      ['chat.message-sent', { chatId, userId: anna.id, seq: 1, atMs: expect.any(Number) }],
      [
        'chat.erased',
        { chatId, customerId: anna.id, employeeId: ben.id, messages: [[1, anna.id, expect.any(Number)]] },
      ],
      ['chat.deleted', { chatId }],
    ]);
});
