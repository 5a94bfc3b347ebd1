import { openDatabase } from 'holdfast/database';
import type { TestPlace } from 'holdfast/database/testing';
import { enablePublishing } from 'holdfast/events';
import { nodeHost } from 'holdfast/host/node';
import { afterEach, describe, expect, it } from 'vitest';
import { chatEvents } from '../../events.ts';
import { ChatRepository } from '../chats.ts';
import { ChatInstances } from './chat-instances.ts';

const host = nodeHost({ faultsAllowed: false });

/** Tests how user changes affect chats, for any database engine. */
export function userChangesAcceptance(name: string, newPlace: () => Promise<TestPlace>): void {
  const ends: (() => Promise<unknown>)[] = [];

  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });

  async function stage() {
    const place = await newPlace();
    const chat = await ChatInstances.start(place);
    ends.push(() => chat.stop());
    const anna = await chat.authen.join('anna');
    const ben = await chat.authen.join('ben', 'employee');
    const database = await openDatabase(place.place, { host });
    ends.push(() => database.destroy());
    await enablePublishing(database, chatEvents, host);
    const countIn = async (table: string) =>
      (await database.selectFrom(table).selectAll().execute()).length;
    /** Counts the remaining chats, messages and tickets. */
    const left = () => Promise.all(['chats', 'messages', 'tickets'].map(countIn));
    return { chat, anna, ben, left, database, ...(await chat.startChat(anna, ben)) };
  }

  type Stage = Awaited<ReturnType<typeof stage>>;

  /** Connects Anna and Ben to different instances, then creates a message and a ticket in their chat. */
  async function talk({ chat, anna, ben, id, identifier }: Stage) {
    const members = [chat.connect(0, identifier, anna.headers), chat.connect(1, identifier, ben.headers)];
    await Promise.all(members.map((member) => member.hears('has joined')));
    members[0]?.say('Hello');
    await members[1]?.hears('Hello');
    expect((await chat.ask('POST', `/chats/ticket?id=${id}`, anna.headers)).status).toBe(201);
    return members;
  }

  async function remove({ chat, anna }: Stage) {
    const { headers } = anna;
    expect((await chat.authen.ask('DELETE', `/users/delete/${anna.id}`, { headers })).status).toBe(204);
  }

  describe(`on ${name} a user who is deleted`, () => {
    it('a deleted user has all chats deleted and their connections closed', async () => {
      const all = await stage();
      await all.chat.startChat(await all.chat.authen.join('carl'), all.ben);
      const members = await talk(all);
      expect(await all.left()).toEqual([2, 1, 1]);
      await remove(all);
      expect(await Promise.all(members.map(({ closed }) => closed))).toEqual([4003, 4003]);
      expect(await all.left()).toEqual([1, 0, 0]);
    });

    it('a deleted user has all chats deleted even if chat was down at the time', async () => {
      const all = await stage();
      await talk(all);
      await all.chat.withoutServices(async () => {
        await remove(all);
        expect(await all.left()).toEqual([1, 1, 1]);
      });
      await expect.poll(all.left).toEqual([0, 0, 0]);
    });

    it('a deleted user cannot start a chat, even right after a successful user lookup', async () => {
      const all = await stage();
      const chats = new ChatRepository(all.database, host.random);
      expect(await chats.start(all.anna.id, all.ben.id)).toBeDefined();
      await remove(all);
      await expect.poll(all.left).toEqual([0, 0, 0]);
      expect(await chats.start(all.anna.id, all.ben.id)).toBeUndefined();
    });
  });

  it(`on ${name} a missed chat deletion still closes its connections later`, async () => {
    const { chat, anna, id, identifier, database } = await stage();
    const inside = chat.connect(0, identifier, anna.headers);
    await inside.hears('has joined');
    await new ChatRepository(database, host.random).remove(id);
    await chat.services[1]?.drain(100);
    expect(await inside.closed).toBe(4003);
  });

  it(`on ${name} a user who signs out is disconnected from chats`, async () => {
    const { chat, anna, ben, identifier } = await stage();
    const [inside, other] = [anna, ben].map(({ headers }) => chat.connect(1, identifier, headers));
    await Promise.all([inside?.hears('has joined'), other?.hears('has joined')]);
    await chat.authen.ask('POST', '/authen/signout', { headers: anna.headers });
    expect(await inside?.closed).toBe(1008);
    other?.say('still here');
    await other?.hears('still here');
  });
}
