import { must } from 'holdfast/std';
import { expect, it } from 'vitest';
import { RecordingChatClient } from '../../load/chatter.ts';
import {
  anonymousHeaders,
  errorBody,
  expectedForbiddenResponse,
  expectedNoTokenResponse,
  expectResponses,
} from '../../testing/rows.ts';
import { type BarbershopFixture, signUpAndSignIn } from '../../testing/stage.ts';

const gone = [404, errorBody('Chat not found.')] as const;
const someTime = expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/);

/** Starts a chat between Anna and Ben. */
export async function startTestChat({ shop, anna, ben }: BarbershopFixture) {
  const start = `/chat/chats/start?employee_id=${ben.id}`;
  const { status, body } = await shop.ask('POST', start, undefined, anna.headers);
  expect(status).toBe(201);
  const url = String(body.connect_url);
  expect(url).toMatch(new RegExp(`^ws://${shop.gateway}/chat/chat/[0-9a-f]{8}$`));
  return { url, ...(await fetchLatestTestChat({ shop, anna })) };
}

/** The chat that Anna has started last. */
export async function fetchLatestTestChat({ shop, anna }: Pick<BarbershopFixture, 'shop' | 'anna'>) {
  const { text } = await shop.ask('GET', '/chat/chats/list/my', undefined, anna.headers);
  return must((JSON.parse(text) as { id: number; identifier: string }[]).at(-1), 'a chat of Anna');
}

export async function newWebSocketTicket(
  { shop, anna }: BarbershopFixture,
  chatId: number,
): Promise<string> {
  const { body } = await shop.ask('POST', `/chat/chats/ticket?id=${chatId}`, undefined, anna.headers);
  return String(body.ticket);
}

/** Returns the frames that a refused WebSocket receives. */
export async function collectRejectedWebSocketFrames(url: string, headers = {}): Promise<unknown> {
  const chatter = new RecordingChatClient(url, headers);
  expect(await chatter.closed).toBe(1008);
  return chatter.heard.map(({ type, detail }) => `${type}: ${detail}`).join();
}

const invalid = 'error: Invalid auth. credentials.';
const unauthorized = 'error: This is an unauthorized access attempt.';

/**
 * Tests chat through the gateway, with tokens or, in lab mode (`AUTH=lab`), with the unverified X-User
 * header.
 */
export function chatGatewayAcceptance(stage: () => BarbershopFixture): void {
  it("serves every chat route to the chat's members", () => answersMembers(stage()));
  it('keeps non-members out of a chat', () => keepsOthersOut(stage()));
  it('accepts a ticket once, for one chat and from the same origin only', () => takesTickets(stage()));
  it('treats SQL and script in chat input as plain text', () => takesTexts(stage()));
  it('shows member names unchanged', () => showsNames(stage()));
}

async function answersMembers(stage: BarbershopFixture): Promise<void> {
  const { anna, ben, carl, isLab } = stage;
  const { id, identifier, url } = await startTestChat(stage);
  const chat = { id, identifier, customer_id: anna.id, employee_id: ben.id };
  const chatters = [anna, ben].map(({ headers }) => new RecordingChatClient(url, headers)) as [
    RecordingChatClient,
    RecordingChatClient,
  ];
  await Promise.all(chatters.map((each) => each.hears('has joined the conversation.')));
  chatters[0].say('hello', 'any');
  const said = { seq: 1, user_id: anna.id, at: someTime, id: 'any' };
  expect(await chatters[1].hears('hello')).toMatchObject({ type: 'chat_message', ...said });
  await chatters[0].leave();
  await chatters[1].hears('has left the conversation.');
  await chatters[1].leave();

  const { at, id: clientId, ...place } = said;
  const list = expect.arrayContaining([chat]);
  const last = { ...place, text: 'hello', at };
  const overview = expect.objectContaining({ id, identifier, last, unread: 1 });
  const message = expect.stringMatching(/^The instance of chatService running on .+ is alive!$/);
  const start = '/chats/start?employee_id=';
  await expectResponses(stage, '/chat', ben.headers, [
    ['POST', start + ben.id, ...expectedForbiddenResponse],
    ['GET', '/chats/overview', 200, expect.arrayContaining([overview])],
    ['PUT', `/chats/read?id=${id}&seq=1`, 204, undefined],
    ['GET', `/chats/messages?id=${id}`, 200, [expect.objectContaining({ text: 'hello', id: clientId })]],
  ]);
  await expectResponses(stage, '/chat', anna.headers, [
    ['POST', '/chats/start', 400, errorBody('employee_id is required in query parameters.')],
    ['POST', `${start}x`, 400, errorBody('employee_id must be an integer.')],
    ['POST', `${start}999999`, 404, errorBody('User not found.')],
    ['POST', start + carl.id, 404, errorBody('This is invalid transaction.')],
    ['GET', '/chats/list/my', 200, list],
    ['GET', '/chats/list/all', ...(isLab ? ([200, list] as const) : expectedForbiddenResponse)],
    ['GET', `/chats/connect?id=${id}`, 200, [{ connect_url: url }]],
    ['POST', `/chats/ticket?id=${id}`, 201, { ticket: expect.any(String) }],
    ['DELETE', `/chats/delete/${id}`, 204, undefined],
    ['DELETE', `/chats/delete/${id}`, ...gone],
    ['GET', '/utilities/status', 202, { message }],
  ]);
}

async function keepsOthersOut(stage: BarbershopFixture): Promise<void> {
  const { anna, carl, isLab } = stage;
  const { id, url } = await startTestChat(stage);
  await expectResponses(stage, '/chat', carl.headers, [
    ['GET', '/chats/list/my', 200, []],
    ['GET', '/chats/overview', 200, []],
    ['GET', `/chats/connect?id=${id}`, 200, isLab ? [{ connect_url: url }] : []],
    ['GET', `/chats/messages?id=${id}`, ...gone],
    ['PUT', `/chats/read?id=${id}&seq=1`, ...gone],
    ['POST', `/chats/ticket?id=${id}`, ...gone],
  ]);
  expect(await collectRejectedWebSocketFrames(url, carl.headers)).toBe(unauthorized);
  const refused = isLab ? expectedForbiddenResponse : expectedNoTokenResponse;
  const open = (body: unknown) => (isLab ? ([200, body] as const) : refused);
  for (const nobody of anonymousHeaders(stage)) {
    expect(await collectRejectedWebSocketFrames(url, nobody)).toBe('error: No auth. credentials provided.');
    await expectResponses(stage, '/chat', nobody, [
      ['POST', '/chats/start?employee_id=1', ...refused],
      ['GET', '/chats/list/my', ...refused],
      ['GET', '/chats/list/all', ...open(expect.arrayContaining([expect.objectContaining({ id })]))],
      ['GET', '/chats/overview', ...refused],
      ['GET', `/chats/connect?id=${id}`, ...open([{ connect_url: url }])],
      ['GET', `/chats/messages?id=${id}`, ...refused],
      ['PUT', `/chats/read?id=${id}&seq=1`, ...refused],
      ['POST', `/chats/ticket?id=${id}`, ...refused],
      ['DELETE', `/chats/delete/${isLab ? 999_999 : id}`, ...(isLab ? gone : refused)],
    ]);
  }
  if (!isLab)
    await expectResponses(stage, '/chat', carl.headers, [['DELETE', `/chats/delete/${id}`, ...gone]]);
  await expectResponses(stage, '/chat', anna.headers, [
    ['GET', `/chats/connect?id=${id}`, 200, [{ connect_url: url }]],
  ]);
  // In lab mode (`AUTH=lab`, no authentication) every client is an admin.
  if (isLab) await expectResponses(stage, '/chat', {}, [['DELETE', `/chats/delete/${id}`, 204, undefined]]);
}

async function takesTickets(stage: BarbershopFixture): Promise<void> {
  const { shop } = stage;
  const own = await startTestChat(stage);
  const other = await startTestChat(stage);
  const tickets = await Promise.all([own, own, own].map(({ id }) => newWebSocketTicket(stage, id)));
  const page = new RecordingChatClient(`${own.url}?ticket=${tickets[0]}`, {
    origin: `http://${shop.gateway}`,
  });
  await page.hears('has joined');
  expect(await collectRejectedWebSocketFrames(`${own.url}?ticket=${tickets[0]}`)).toBe(invalid);
  expect(await collectRejectedWebSocketFrames(`${other.url}?ticket=${tickets[1]}`)).toBe(unauthorized);
  // Presenting a ticket to the wrong chat also consumes it.
  expect(await collectRejectedWebSocketFrames(`${own.url}?ticket=${tickets[1]}`)).toBe(invalid);
  const foreign = { origin: 'http://elsewhere.example' };
  expect(await collectRejectedWebSocketFrames(`${own.url}?ticket=${tickets[2]}`, foreign)).toBe(
    unauthorized,
  );
  await page.leave();
  for (const ticket of tickets) expect(shop.log).not.toContain(ticket);
}

async function takesTexts(stage: BarbershopFixture): Promise<void> {
  const { shop, anna, ben } = stage;
  const { id, url } = await startTestChat(stage);
  const texts = [
    `'; DROP TABLE messages; --`,
    '<script>alert(1)</script>',
    `"><img src=x onerror='alert(1)'>`,
  ];
  const chatter = new RecordingChatClient(url, anna.headers);
  await chatter.hears('has joined');
  for (const text of texts) {
    chatter.say(text, text);
    expect(await chatter.hears(text)).toMatchObject({ id: text });
  }
  await chatter.leave();
  const read = await shop.ask('GET', `/chat/chats/messages?id=${id}`, undefined, ben.headers);
  expect(read.headers.get('content-type')).toMatch(/^application\/json/);
  expect(JSON.parse(read.text)).toEqual(
    texts.map((text) => expect.objectContaining({ text, id: text, user_id: anna.id })),
  );
  const sql = encodeURIComponent(`${id} OR 1=1; DROP TABLE chats --`);
  const wrong = (name: string, from: number | string) =>
    [400, errorBody(`${name} must be a whole number from ${from}.`)] as const;
  await expectResponses(stage, '/chat', anna.headers, [
    ['POST', `/chats/start?employee_id=${sql}`, 400, errorBody('employee_id must be an integer.')],
    ['GET', `/chats/list/my?after=${sql}`, 400, errorBody('after must be the id of a chat.')],
    ['GET', `/chats/connect?id=${sql}`, 200, []],
    ['GET', `/chats/messages?id=${sql}`, ...wrong('id', '1 on')],
    ['GET', `/chats/messages?id=${id}&before=${sql}`, ...wrong('before', '1 on')],
    ['GET', `/chats/messages?id=${id}&limit=${sql}`, ...wrong('limit', '1 to 200')],
    ['GET', `/chats/overview?offset=${sql}`, ...wrong('offset', '0 on')],
    ['PUT', `/chats/read?id=${id}&seq=${sql}`, ...wrong('seq', '0 on')],
    ['POST', `/chats/ticket?id=${sql}`, ...gone],
    ['DELETE', `/chats/delete/${sql}`, ...gone],
  ]);
  expect(await collectRejectedWebSocketFrames(url.replace(/[^/]+$/, sql), anna.headers)).toBe(unauthorized);
  expect(await collectRejectedWebSocketFrames(`${url}?ticket=${sql}`)).toBe(invalid);
  expect(await collectRejectedWebSocketFrames(`${url}?after=${sql}`, anna.headers)).toContain(
    'after must be',
  );
}

async function showsNames(stage: BarbershopFixture): Promise<void> {
  const given = { first_name: '<b>Bobby</b>', last_name: "'; DROP TABLE--" };
  const bobby = await signUpAndSignIn(stage, 'bobby', given);
  const { url } = await startTestChat({ ...stage, anna: bobby });
  const chatter = new RecordingChatClient(url, bobby.headers);
  await chatter.hears("<b>Bobby</b> '. has joined the conversation.");
  await chatter.leave();
  const overview = expect.objectContaining({ with: { id: bobby.id, ...given } });
  await expectResponses(stage, '/chat', stage.ben.headers, [
    ['GET', '/chats/overview', 200, expect.arrayContaining([overview])],
  ]);
}
