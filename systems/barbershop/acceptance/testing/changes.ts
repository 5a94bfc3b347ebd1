import { expect, it } from 'vitest';
import { RecordingChatClient } from '../../load/chatter.ts';
import { expectedBadTokenResponse, expectResponses } from '../../testing/rows.ts';
import { type BarbershopFixture, signUpAndSignIn, type TestUser } from '../../testing/stage.ts';
import { startTestChat } from './chat.ts';

const chatInstances = ['chat-1', 'chat-2', 'chat-3'];

/** Tests how services cache users and react when those users change. */
export function userChangeGatewayAcceptance(stage: () => BarbershopFixture): void {
  it('shares a user lookup among all chat instances', () => sharesUsers(stage()));
  it('closes the chat connections of a user who signs out', () => endsSessions(stage()));
  it('deletes the chats of a user who is deleted while all chat instances are down', () =>
    deletesChats(stage()));
}

async function sharesUsers(stage: BarbershopFixture): Promise<void> {
  const { shop } = stage;
  const { id, headers } = await signUpAndSignIn(stage, 'sally');
  const saying = (text: string) => shop.log.split('\n').filter((line) => line.includes(text));
  const instancesThatKnow = async () => {
    await expectResponses(stage, '/chat', headers, [['GET', '/chats/list/my', 200, []]]);
    return new Set(saying(`"Using cached data for user#${id}"`).map((line) => line.split(' ')[0])).size;
  };
  await expect.poll(instancesThatKnow).toBe(chatInstances.length);
  const times = saying(`"Cached data for user#${id}"`).length;
  expect(times).toBeGreaterThan(0);
  expect(times).toBeLessThan(chatInstances.length);
}

/** Signs up a new user and connects them to a new chat with Ben. */
async function enter(
  stage: BarbershopFixture,
  username: string,
): Promise<{ user: TestUser; url: string; inside: RecordingChatClient }> {
  const user = await signUpAndSignIn(stage, username);
  const { url } = await startTestChat({ ...stage, anna: user });
  const inside = new RecordingChatClient(url, user.headers);
  await inside.hears('has joined');
  return { user, url, inside };
}

async function endsSessions(stage: BarbershopFixture): Promise<void> {
  const { user, inside } = await enter(stage, 'tina');
  await expectResponses(stage, '/authen', user.headers, [['POST', '/authen/signout', 204, undefined]]);
  await expectResponses(stage, '/chat', user.headers, [
    ['GET', '/chats/list/my', ...expectedBadTokenResponse],
  ]);
  expect(await inside.closed).toBe(1008);
}

async function deletesChats(stage: BarbershopFixture): Promise<void> {
  const { shop, ben } = stage;
  const { user, url } = await enter(stage, 'uma');
  const killed = Promise.all(chatInstances.map((instance) => shop.kill(instance)));
  await expectResponses(stage, '/authen', user.headers, [
    ['DELETE', `/users/delete/${user.id}`, 204, undefined],
  ]);
  await killed;
  const list = async () => (await shop.ask('GET', '/chat/chats/list/my', undefined, ben.headers)).text;
  await expect.poll(list).toMatch(/^\[/);
  await expect.poll(list).not.toContain(`"customer_id":${user.id},`);
  expect(await new RecordingChatClient(url, ben.headers).closed).toBe(1008);
}
