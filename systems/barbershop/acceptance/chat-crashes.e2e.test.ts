import { expect, it } from 'vitest';
import { RecordingChatClient } from '../load/chatter.ts';
import { RetryingChatSender } from '../load/persistent.ts';
import { ConcurrentChatUsers } from '../testing/crowd.ts';
import { describeOpenShop, type TestUser } from '../testing/stage.ts';
import { startTestChat } from './testing/chat.ts';

describeOpenShop('crashes of chat', { isLab: false, instances: { booking: 1 } }, [chatCrashAcceptance]);

function chatCrashAcceptance(stage) {
  it('loses and duplicates no message when a chat instance is killed mid-conversation', async () => {
    const { shop, anna, ben } = stage();
    const { url } = await startTestChat(stage());
    const back = (by: TestUser) => (seq: number) =>
      new RecordingChatClient(`${url}?after=${seq}`, by.headers);
    const at = (instance: string, by: TestUser) =>
      new RecordingChatClient(`ws://${shop.addressOf(instance)}/chat/${url.slice(-8)}`, by.headers);
    const first = new RetryingChatSender(at('chat-1', anna), back(anna));
    const second = new RetryingChatSender(at('chat-2', ben), back(ben));
    await Promise.all([first, second].map(({ heard }) => heard[0]?.hears('has joined')));
    let killed: Promise<void> | undefined;
    const kill = async (count: number) => {
      if (count === 20) killed = shop.kill('chat-1');
      // Some messages are in flight when the instance is killed, and some are sent afterwards.
      if (count === 100) await killed;
    };
    await Promise.all([first.say('anna', 150, kill), second.say('ben', 150)]);
    await killed;
    await Promise.all([first.hearsUpTo(300), second.hearsUpTo(300)]);
    expect(first.heard.length).toBeGreaterThan(1);
    expect(first.messages.map(({ seq }) => seq)).toEqual(
      Array.from({ length: 300 }, (_, index) => index + 1),
    );
    expect(second.messages).toEqual(first.messages);
    expect(new Set(first.messages.map(({ id }) => id)).size).toBe(300);
    await Promise.all([first, second].map(({ heard }) => heard.at(-1)?.leave()));
  });

  it('loses and duplicates no message of 200 clients when one, then all, instances are killed', async () => {
    const { shop } = stage();
    const crowd = await ConcurrentChatUsers.gather(shop, {
      pairs: 2,
      chatsEach: 10,
      connectionsEach: 5,
      restMs: 500,
    });
    await crowd.says(400);
    await shop.kill('chat-1');
    await crowd.says(400);
    await shop.kill('chat');
    await crowd.says(400);
    expect(await crowd.leave()).toEqual([]);
  });

  it("updates presence within seconds when a user's instance dies", async () => {
    const { shop, anna, ben } = stage();
    const { url } = await startTestChat(stage());
    const status = () =>
      fetch(`http://${shop.addressOf('chat-1')}/utilities/status`).catch(() => undefined);
    // The previous test killed this instance.
    await expect.poll(async () => (await status())?.status).toBe(202);
    const at = (instance: string, by: TestUser) =>
      new RecordingChatClient(`ws://${shop.addressOf(instance)}/chat/${url.slice(-8)}?live=1`, by.headers);
    const dying = at('chat-2', anna);
    const other = at('chat-1', ben);
    const there = () => other.heard.findLast(({ type }) => type === 'presence')?.user_ids;
    await expect.poll(there).toEqual([anna.id, ben.id]);
    await shop.kill('chat-2');
    await dying.closed;
    // Promise: a user leaves the presence list within three seconds if their instance dies.
    await expect.poll(there, { timeout: 5_000 }).toEqual([ben.id]);
    await other.leave();
  });
}
