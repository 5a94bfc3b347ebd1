import { newSqlite } from 'holdfast/database/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SignedInTestUser } from '../authen/testing/instances.ts';
import type { RecordingChatClient } from '../load/chatter.ts';
import { ChatInstances } from './testing/chat-instances.ts';

let chat: ChatInstances;
let anna: SignedInTestUser;
let ben: SignedInTestUser;
let identifier = '';
let id = 0;

beforeAll(async () => {
  chat = await ChatInstances.start(await newSqlite());
  anna = await chat.authen.join('anna');
  ben = await chat.authen.join('ben', 'employee');
});
afterAll(() => chat?.stop());

const newChat = async () => {
  ({ id, identifier } = await chat.startChat(anna as SignedInTestUser, ben as SignedInTestUser));
};
const live = (instance: 0 | 1, by = anna): RecordingChatClient =>
  chat.connect(instance, `${identifier}?live=1`, by?.headers);

const heardOf = ({ heard }: RecordingChatClient, type: string) =>
  heard.filter((frame) => frame.type === type);
const presence = (...users: (SignedInTestUser | undefined)[]) => ({
  type: 'presence',
  user_ids: users.map((user) => user?.id),
});

describe('a live connection', () => {
  it('a live connection receives every presence change, across instances', async () => {
    await newChat();
    const first = live(0);
    await expect.poll(() => heardOf(first, 'presence')).toEqual([presence(anna)]);
    // A connection without `live=1` also counts as present.
    const second = chat.connect(1, identifier, ben?.headers);
    await expect.poll(() => heardOf(first, 'presence').at(-1)).toEqual(presence(anna, ben));
    const third = live(1);
    await expect.poll(() => heardOf(third, 'presence').at(-1)).toEqual(presence(anna, ben));
    await second.leave();
    await expect.poll(() => heardOf(first, 'presence').at(-1)).toEqual(presence(anna));
    await expect.poll(() => heardOf(third, 'presence').at(-1)).toEqual(presence(anna));
    // Anna's second connection did not change the presence.
    await third.leave();
    await first.hears('Anna D. has left');
    expect(heardOf(first, 'presence')).toEqual([presence(anna), presence(anna, ben), presence(anna)]);
  });

  it('a live connection receives throttled typing events of other users, which are not stored', async () => {
    await newChat();
    const [writer, own, other] = [live(0), live(1), live(1, ben)];
    await Promise.all([writer, own, other].map((each) => each.hears('has joined')));
    for (let time = 0; time < 20; time++) writer.send({ type: 'typing' });
    writer.say('done');
    await Promise.all([own.hears('done'), other.hears('done')]);
    await expect.poll(() => heardOf(other, 'typing')).toEqual([{ type: 'typing', user_id: anna?.id }]);
    expect([...heardOf(own, 'typing'), ...heardOf(writer, 'typing')]).toEqual([]);
    expect(other.lastSeq).toBe(1);
  });

  it('a live connection receives read receipts as they happen and when it connects', async () => {
    await newChat();
    const [reader, writer] = [live(0, ben), live(1)];
    await Promise.all([reader, writer].map((each) => each.hears('has joined')));
    for (const text of ['one', 'two', 'three']) writer.say(text);
    await reader.hears('three');
    const read = (by: SignedInTestUser | undefined, seq: number) => ({
      type: 'read',
      user_id: by?.id,
      seq,
    });
    reader.send({ type: 'read', seq: 2 });
    await expect.poll(() => heardOf(writer, 'read')).toEqual([read(ben, 2)]);
    reader.send({ type: 'read', seq: 1 });
    await chat.ask('PUT', `/chats/read?id=${id}&seq=99`, ben?.headers);
    await expect.poll(() => heardOf(writer, 'read')).toEqual([read(ben, 2), read(ben, 3)]);
    expect(heardOf(reader, 'read')).toEqual(heardOf(writer, 'read'));
    const later = live(0);
    await later.hears('has joined');
    expect(heardOf(later, 'read')).toEqual([read(anna, 3), read(ben, 3)]);
    for (const seq of [-1, 1.5, '1', undefined, 3_000_000_000]) {
      reader.heard.length = 0;
      reader.send({ type: 'read', seq });
      expect(await reader.hears('seq must be that of a message')).toMatchObject({ type: 'error' });
    }
    reader.send({ type: 'dancing' });
    await reader.hears('"chat_message", "typing" or "read"');
  });
});

it('a connection without live=1 receives and sends only chat messages', async () => {
  await newChat();
  const [old, other] = [chat.connect(0, identifier, anna?.headers), live(0, ben)];
  await Promise.all([old.hears('Anna D. has joined'), other.hears('has joined')]);
  other.send({ type: 'typing' });
  other.say('hello');
  await old.hears('hello');
  await chat.ask('PUT', `/chats/read?id=${id}&seq=1`, anna?.headers);
  await expect.poll(() => heardOf(other, 'read')).toHaveLength(1);
  expect(new Set(old.heard.map(({ type }) => type))).toEqual(new Set(['chat_message']));
  for (const type of ['typing', 'read']) {
    old.heard.length = 0;
    old.send({ type, seq: 1 });
    expect(await old.hears('type is not known: send "chat_message".')).toMatchObject({ type: 'error' });
  }
});
