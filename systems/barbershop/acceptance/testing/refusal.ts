import { expect, it } from 'vitest';
import { RecordingChatClient } from '../../load/chatter.ts';
import { errorBody, expectResponses } from '../../testing/rows.ts';
import type { BarbershopFixture } from '../../testing/stage.ts';
import { fetchLatestTestChat, newWebSocketTicket, startTestChat } from './chat.ts';

/** Tests the responses when services are down, or flooded. */
export function upstreamOutageAcceptance(stage: () => BarbershopFixture): void {
  it('keeps open chats working while authen is down, but refuses new ones', () => losesAuthen(stage()));
  it('returns 503 while chat is down and logs no ticket', () => losesChat(stage()));
  it('refuses a flood of requests', () => isFlooded(stage()));
}

async function losesAuthen(stage: BarbershopFixture): Promise<void> {
  const { shop, anna, ben } = stage;
  const { url } = await startTestChat(stage);
  const chatters = [anna, ben].map(({ headers }) => new RecordingChatClient(url, headers)) as [
    RecordingChatClient,
    RecordingChatClient,
  ];
  await Promise.all(chatters.map((each) => each.hears('has joined')));
  await shop.halt('authen');
  await untilNobodyIsThere(stage, 'authen');
  chatters[0].say('is anybody there?');
  await chatters[1].hears('is anybody there?');
  const users = errorBody('Users cannot be looked up right now: try again in a moment.');
  await expectResponses(stage, '/chat', anna.headers, [
    ['GET', '/chats/list/my', 200, expect.any(Array)],
    ['GET', '/chats/overview', 200, expect.any(Array)],
    ['POST', `/chats/start?employee_id=${ben.id}`, 503, users],
  ]);
  await Promise.all(chatters.map((each) => each.leave()));
}

async function losesChat(stage: BarbershopFixture): Promise<void> {
  const { shop } = stage;
  const { id, identifier } = await fetchLatestTestChat(stage);
  const ticket = await newWebSocketTicket(stage, id);
  await shop.halt('chat');
  await untilNobodyIsThere(stage, 'chat');
  const late = new RecordingChatClient(`ws://${shop.gateway}/chat/chat/${identifier}?ticket=${ticket}`);
  expect(await late.closed).toBe(1006);
  await expect
    .poll(() => shop.log)
    .toMatch(new RegExp(`gateway .*ERROR .*endpoint=/chat/chat/${identifier}`));
  expect(shop.log).not.toContain(ticket);
}

/** Waits until the gateway notices that the service has no instances, which lags behind stopping them. */
async function untilNobodyIsThere({ shop }: BarbershopFixture, service: 'authen' | 'chat'): Promise<void> {
  const answer = async () => {
    const { status, body } = await shop.ask('GET', `/${service}/utilities/status`);
    return [status, body];
  };
  await expect.poll(answer).toEqual([503, errorBody(`No available ${service}Service instances.`)]);
}

async function isFlooded({ shop }: BarbershopFixture): Promise<void> {
  const refusal = async () => {
    const flood = Array.from({ length: 100 }, () => shop.ask('GET', '/chat/utilities/status'));
    const refused = (await Promise.all(flood)).find(({ status }) => status === 429);
    return [refused?.body, refused?.headers.get('retry-after')];
  };
  await expect.poll(refusal, { interval: 1 }).toEqual([errorBody('Too many requests.'), '1']);
}
