import { openDatabase, sql } from 'holdfast/database';
import { newSqlite, type TestPlace } from 'holdfast/database/testing';
import { enablePublishing } from 'holdfast/events';
import { nodeHost } from 'holdfast/host/node';
import { afterEach, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import type { SignedInTestUser } from '../authen/testing/instances.ts';
import { chatEvents } from '../events.ts';
import { limits } from './limits.ts';
import { MessageRepository } from './messages.ts';
import { ChatInstances } from './testing/chat-instances.ts';

const host = nodeHost({ faultsAllowed: false });
const { clock } = host;
const ends: (() => Promise<unknown>)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function stage(env = {}) {
  const place = await newSqlite();
  const chat = await ChatInstances.start(place, env);
  ends.push(() => chat.stop());
  const anna = await chat.authen.join('anna');
  const ben = await chat.authen.join('ben', 'employee');
  return { place, chat, anna, ben, ...(await chat.startChat(anna, ben)) };
}

async function database({ place }: TestPlace) {
  const opened = await openDatabase(place, { host });
  ends.push(() => opened.destroy());
  await enablePublishing(opened, chatEvents, host);
  return opened;
}

describe('a WebSocket', () => {
  it('a socket is accepted, then closed with an error frame when it is unauthorized', async () => {
    const { chat, anna, identifier } = await stage();
    const carl = await chat.authen.join('carl');
    const answerTo = async (target: string, headers = {}) => {
      const chatter = chat.connect(0, target, headers);
      const code = await chatter.closed;
      return [code, ...chatter.heard.map(({ type, detail }) => `${type}: ${detail}`)];
    };
    const unauthorized = [1008, 'error: This is an unauthorized access attempt.'];
    expect(await answerTo(identifier)).toEqual([1008, 'error: No auth. credentials provided.']);
    expect(await answerTo(identifier, { 'x-user': `${anna.id}` })).toEqual([
      1008,
      'error: No auth. credentials provided.',
    ]);
    const bad = [1008, 'error: Invalid auth. credentials.'];
    expect(await answerTo(identifier, { authorization: 'Bearer x' })).toEqual(bad);
    expect(await answerTo(`${identifier}?ticket=x`, anna.headers)).toEqual(bad);
    expect(await answerTo(identifier, carl.headers)).toEqual(unauthorized);
    expect(await answerTo('00000000', anna.headers)).toEqual(unauthorized);
    expect((await answerTo(`${identifier}?after=x`, anna.headers))[0]).toBe(1008);
    // A sign-out takes effect immediately.
    await chat.authen.ask('POST', '/authen/signout', { headers: anna.headers });
    expect(await answerTo(identifier, anna.headers)).toEqual(bad);
    const elsewhere = new WebSocket(`${chat.services[0]?.address.replace('http', 'ws')}/chats/list/my`);
    const failure = await new Promise((resolve) => elsewhere.on('error', resolve));
    expect(String(failure)).toContain('404');
  });

  it('a socket gets an error for an invalid frame and stays open', async () => {
    const { chat, anna, identifier } = await stage();
    const chatter = chat.connect(0, identifier, anna.headers);
    await chatter.hears('has joined');
    const message = (given: object) => JSON.stringify({ type: 'chat_message', ...given });
    const frames = [
      ['{', 'not a JSON object'],
      ['[1]', 'not a JSON object'],
      ['{"type":"typing"}', 'type is not known'],
      [message({}), 'must be a text'],
      [message({ message: 'a\0' }), 'must be a text'],
      [message({ message: ' ' }), 'is empty'],
      [message({ message: 'a', id: 7 }), 'id must be a text'],
      [message({ message: 'a'.repeat(16 * 1024) }), 'may have 16384 bytes'],
      [Buffer.from(message({ message: 'a' })), 'must be text'],
      [message({ message: 'half \ud83d', id: 'a' }), 'must be a text', 'a'],
      [message({ message: '', id: 'b' }), 'is empty', 'b'],
      [message({ message: 'a'.repeat(16 * 1024), id: 'c' }), 'may have 16384 bytes', 'c'],
    ] as const;
    for (const [frame, why, id] of frames) {
      chatter.socket.send(frame);
      expect(await chatter.hears(why)).toEqual({ type: 'error', detail: expect.any(String), id });
      chatter.heard.length = 0;
    }
    chatter.say('still here');
    expect(await chatter.hears('still here')).toMatchObject({ seq: 1 });
    chatter.socket.send('a'.repeat(300 * 1024));
    expect(await chatter.closed).toBe(1009);
  });

  it('a socket is closed when a message has too many fragments', async () => {
    const { chat, anna, identifier } = await stage();
    const chatter = chat.connect(0, identifier, anna.headers);
    await chatter.hears('has joined');
    for (let piece = 0; piece <= limits.framePiecesMax; piece++) chatter.socket.send('a', { fin: false });
    expect(await chatter.closed).toBe(1008);
  });

  it('a socket is rate-limited and then closed when it floods', async () => {
    const { chat, anna, ben, identifier } = await stage();
    const [chatter, other] = [anna, ben].map((by) => chat.connect(0, identifier, by.headers));
    await Promise.all([chatter?.hears('has joined'), other?.hears('has joined')]);
    for (let index = 0; index < 1_000; index++) chatter?.say(`${index}`, `${index}`);
    expect(await chatter?.closed).toBe(4002);
    expect(chatter?.heard.find(({ type }) => type === 'error')).toEqual({
      type: 'error',
      detail: 'Too many messages: wait a moment.',
      id: expect.any(String),
    });
    other?.say('after the flood');
    expect((await other?.hears('after the flood'))?.seq).toBeLessThan(300);
  });

  it('a socket is closed with 1012 when its instance drains, and resumes at another one', async () => {
    const { chat, anna, identifier } = await stage();
    const chatter = chat.connect(0, identifier, anna.headers);
    await chatter.hears('has joined');
    chatter.say('before');
    await chatter.hears('before');
    await chat.services[0]?.drain();
    expect(await chatter.closed).toBe(1012);
    const again = chat.connect(1, `${identifier}?after=0`, anna.headers);
    await again.hears('before');
    again.say('after');
    await again.hears('after');
  });

  it('a socket is closed when it reads too slowly, and misses nothing after reconnecting', async () => {
    const { place, chat, anna, id, identifier } = await stage();
    const count = 1_500;
    const text = 'a'.repeat(16_000);
    const post = { chatId: id, userId: anna.id, author: 'Anna D.', text, clientId: undefined };
    await new MessageRepository(await database(place), clock).store(Array(count).fill(post));
    const slow = chat.connect(0, `${identifier}?after=0`, anna.headers);
    await slow.opened;
    slow.socket.pause();
    const quick = chat.connect(0, `${identifier}?after=0`, anna.headers);
    await expect.poll(() => quick.lastSeq).toBe(count);
    await expect.poll(() => chat.logged.join()).toContain('a member was too slow');
    slow.socket.resume();
    expect(await slow.closed).toBe(4001);
    expect(slow.lastSeq).toBeLessThan(count);
    const back = chat.connect(1, `${identifier}?after=${slow.lastSeq}`, anna.headers);
    await expect.poll(() => back.lastSeq).toBe(count);
    const seqs = [...slow.messages, ...back.messages].map(({ seq }) => seq);
    expect(seqs).toEqual(Array.from({ length: count }, (_, index) => index + 1));
  });
});

describe('a ticket', () => {
  it('a ticket expires after 30 seconds', async () => {
    const { place, chat, anna, id, identifier } = await stage();
    const { body } = await chat.ask('POST', `/chats/ticket?id=${id}`, anna.headers);
    const update = sql`UPDATE tickets SET ends_at_ms = ends_at_ms - 30000 RETURNING ends_at_ms`;
    expect((await update.execute(await database(place))).rows).toHaveLength(1);
    const late = chat.connect(0, `${identifier}?ticket=${(body as { ticket: string }).ticket}`);
    expect(await late.closed).toBe(1008);
    expect(late.heard).toEqual([{ type: 'error', detail: 'Invalid auth. credentials.' }]);
  });
});

describe('while authen is down', () => {
  it('without authen, open chats continue and cached users reconnect, but new chats get 503', async () => {
    const { place, chat, anna, ben, identifier } = await stage();
    const insert = { identifier: 'a', customer_id: anna.id, employee_id: 999_999 };
    await (await database(place)).insertInto('chats').values(insert).execute();
    const before = chat.connect(0, identifier, anna.headers);
    await before.hears('has joined');
    expect(chat.logged.join('\n')).toContain(`Cached data for user#${anna.id}`);
    await Promise.all(chat.authen.services.map((service) => service.drain(0)));
    before.say('is anybody there?');
    await before.hears('is anybody there?');
    const again = chat.connect(0, `${identifier}?after=0`, anna.headers);
    await again.hears('is anybody there?');
    expect(chat.logged.join('\n')).toContain(`Using cached data for user#${anna.id}`);
    expect(await chat.ask('POST', `/chats/start?employee_id=${ben.id}`, anna.headers)).toEqual({
      status: 503,
      body: { detail: 'Users cannot be looked up right now: try again in a moment.' },
    });
    const { body } = await chat.ask('GET', '/chats/overview', anna.headers);
    expect(body).toContainEqual(expect.objectContaining({ identifier: 'a', with: null }));
  });
});

describe('with AUTH=lab', () => {
  it('with AUTH=lab, X-User is trusted and required', async () => {
    const { chat, anna, ben, id, identifier } = await stageInLab();
    const by = ({ id: user }: SignedInTestUser) => ({ 'x-user': String(user) });
    for (const headers of [{}, { 'x-user': '999999' }, { 'x-user': 'x' }]) {
      const { status } = await chat.ask('GET', '/chats/list/my', headers);
      expect(status).toBe(403);
    }
    expect(await chat.ask('GET', '/chats/list/all', by(ben))).toMatchObject({
      status: 200,
      body: [{ id }],
    });
    const chatter = chat.connect(0, identifier, by(anna));
    await chatter.hears('has joined');
    expect(chat.logged.join('\n')).toMatch(/WARN .*AUTH=lab: ANY CLIENT may/);
  });
});

const stageInLab = () => stage({ AUTH: 'lab' });
