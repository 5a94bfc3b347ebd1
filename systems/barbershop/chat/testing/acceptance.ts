import type { TestPlace } from 'holdfast/database/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SignedInTestUser } from '../../authen/testing/instances.ts';
import { ChatInstances } from './chat-instances.ts';

const refused = (detail: string) => ({ detail });

/** Acceptance tests of chat, for any database engine. */
export function chatAcceptance(name: string, newPlace: () => Promise<TestPlace>): void {
  let chat: ChatInstances;
  let anna: SignedInTestUser;
  let ben: SignedInTestUser;
  let carl: SignedInTestUser;

  const ask = async (method: string, path: string, by?: SignedInTestUser) => {
    const { status, body } = await chat.ask(method, path, by?.headers);
    return [status, body];
  };

  describe(`chat on ${name}`, () => {
    beforeAll(async () => {
      chat = await ChatInstances.start(await newPlace());
      anna = await chat.authen.join('anna');
      ben = await chat.authen.join('ben', 'employee');
      carl = await chat.authen.join('carl');
    });
    afterAll(() => chat?.stop());

    it('starts chats of customers with employees', async () => {
      const start = (query: string, by = anna) => ask('POST', `/chats/start${query}`, by);
      expect(await start(`?employee_id=${ben?.id}`)).toEqual([
        201,
        { connect_url: expect.stringMatching(/^ws:\/\/127\.0\.0\.1:\d+\/chat\/[0-9a-f]{8}$/) },
      ]);
      const notAllowed = [403, refused('You are not allowed to do that.')];
      expect(await start(`?employee_id=${ben?.id}`, ben)).toEqual(notAllowed);
      const missing = [400, refused('employee_id is required in query parameters.')];
      for (const query of ['', '?employee_id=']) expect(await start(query)).toEqual(missing);
      for (const id of ['x', '1.5', '1e3', "1'--"]) {
        const query = `?employee_id=${encodeURIComponent(id)}`;
        expect(await start(query)).toEqual([400, refused('employee_id must be an integer.')]);
      }
      for (const id of [999_999, 0, -1, 99_999_999_999]) {
        expect(await start(`?employee_id=${id}`)).toEqual([404, refused('User not found.')]);
      }
      const noEmployee = [404, refused('This is invalid transaction.')];
      expect(await start(`?employee_id=${carl?.id}`)).toEqual(noEmployee);
    });

    it("lists and finds a user's own chats, and lists all chats for admins", async () => {
      const { id, identifier } = await chat.startChat(anna as SignedInTestUser, ben as SignedInTestUser);
      const shown = { id, identifier, customer_id: anna?.id, employee_id: ben?.id };
      for (const member of [anna, ben]) {
        const [status, chats] = await ask('GET', '/chats/list/my', member);
        expect([status, (chats as unknown[]).at(-1)]).toEqual([200, shown]);
        expect(await ask('GET', `/chats/connect?id=${id}`, member)).toEqual([
          200,
          [{ connect_url: expect.stringContaining(`/chat/${identifier}`) }],
        ]);
      }
      expect(await ask('GET', '/chats/list/my', carl)).toEqual([200, []]);
      for (const other of [id, 999_999, 'x', '']) {
        expect(await ask('GET', `/chats/connect?id=${other}`, carl)).toEqual([200, []]);
      }
      expect(await ask('GET', '/chats/list/all', anna)).toEqual([
        403,
        refused('You are not allowed to do that.'),
      ]);
      const admin = await chat.authen.joinAsAdmin('admin');
      expect(await ask('GET', `/chats/list/all?after=${id - 1}`, admin)).toEqual([200, [shown]]);
      expect((await ask('GET', '/chats/list/all?after=x', admin))[0]).toBe(400);
    });

    it('lets members and admins delete a chat, closing its connections', async () => {
      const { id, identifier } = await chat.startChat(anna as SignedInTestUser, ben as SignedInTestUser);
      const inside = chat.connect(0, identifier, ben?.headers);
      await inside.hears('has joined');
      const gone = [404, refused('Chat not found.')];
      for (const other of [id, 999_999, 'x']) {
        expect(await ask('DELETE', `/chats/delete/${other}`, carl)).toEqual(gone);
      }
      expect(await ask('DELETE', `/chats/delete/${id}`, anna)).toEqual([204, undefined]);
      expect(await inside.closed).toBe(4003);
      expect(inside.heard.at(-1)).toEqual({ type: 'error', detail: 'This chat was deleted.' });
      expect(await ask('DELETE', `/chats/delete/${id}`, anna)).toEqual(gone);
      const next = await chat.startChat(anna as SignedInTestUser, ben as SignedInTestUser);
      const admin = await chat.authen.joinAsAdmin('admin2');
      expect(await ask('DELETE', `/chats/delete/${next.id}`, admin)).toEqual([204, undefined]);
    });

    it('requires authentication on every route except the status route', async () => {
      const rows = [
        ['POST', '/chats/start?employee_id=1'],
        ['GET', '/chats/list/my'],
        ['GET', '/chats/list/all'],
        ['GET', '/chats/connect?id=1'],
        ['POST', '/chats/ticket?id=1'],
        ['DELETE', '/chats/delete/1'],
      ] as const;
      const bad = { ...(anna as SignedInTestUser), headers: { authorization: 'Bearer a.b.c' } };
      const forged = { ...(anna as SignedInTestUser), headers: { 'x-user': String(anna?.id) } };
      for (const [method, path] of rows) {
        const none = [401, refused('No auth. credentials provided.')];
        expect(await ask(method, path)).toEqual(none);
        expect(await ask(method, path, forged)).toEqual(none);
        expect(await ask(method, path, bad)).toEqual([401, refused('Invalid auth. credentials.')]);
      }
      const message = expect.stringMatching(
        /^The instance of chatService running on 127\.0\.0\.1:\d+ is alive!$/,
      );
      expect(await ask('GET', '/utilities/status')).toEqual([202, { message }]);
    });

    it('delivers the same messages in the same order across instances', async () => {
      const { identifier } = await chat.startChat(anna as SignedInTestUser, ben as SignedInTestUser);
      const first = chat.connect(0, identifier, anna?.headers);
      await first.hears('Anna D. has joined the conversation.');
      const second = chat.connect(1, identifier, ben?.headers);
      await second.hears('Anna D. has joined the conversation.');
      const texts = ["'; DROP TABLE messages; --", '<script>alert(1)</script>', '🎈 größe', '$1'];
      for (const [index, text] of texts.entries()) {
        (index % 2 === 0 ? first : second).say(text, `id ${index}`);
        await first.hears(text);
      }
      for (let index = 0; index < 40; index++) (index % 2 === 0 ? first : second).say(`number ${index}.`);
      await Promise.all([first, second].map((each) => expect.poll(() => each.lastSeq).toBe(44)));
      expect(second.messages).toEqual(first.messages);
      expect(first.messages.map(({ seq }) => seq)).toEqual(Array.from({ length: 44 }, (_, at) => at + 1));
      expect(first.messages.slice(0, 4)).toEqual(
        texts.map((text, index) => ({
          type: 'chat_message',
          message: `Anna D. : ${text}`,
          seq: index + 1,
          user_id: (index % 2 === 0 ? anna : ben)?.id,
          at: expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/),
          id: `id ${index}`,
        })),
      );
      await second.leave();
      await first.hears('Anna D. has left the conversation.');
    });

    it('replays missed messages and deduplicates resent ones', async () => {
      const { identifier } = await chat.startChat(anna as SignedInTestUser, ben as SignedInTestUser);
      const before = chat.connect(0, identifier, anna?.headers);
      await before.opened;
      for (let index = 1; index <= 5; index++) before.say(`number ${index}`, `${index}`);
      await before.hears('number 5');
      await before.leave();
      const again = chat.connect(1, `${identifier}?after=3`, anna?.headers);
      await again.hears('number 5');
      for (const id of ['2', '5', '5']) again.say('sent again', id);
      again.say('the last', 'last');
      await again.hears('the last');
      // Message 2 is repeated because the client may not know that it was stored. Message 5 was just
      // delivered.
      expect(again.messages.map(({ seq }) => seq)).toEqual([4, 5, 2, 6]);
      const later = chat.connect(0, identifier, ben?.headers);
      await later.hears('has joined');
      expect(later.messages).toEqual([]);
      const all = chat.connect(0, `${identifier}?after=0`, ben?.headers);
      await all.hears('the last');
      expect(all.messages.map(({ seq }) => seq)).toEqual([1, 2, 3, 4, 5, 6]);
    });

    it('accepts a ticket once, only for its chat and only from the same origin', async () => {
      const { id, identifier } = await chat.startChat(anna as SignedInTestUser, ben as SignedInTestUser);
      const other = await chat.startChat(carl as SignedInTestUser, ben as SignedInTestUser);
      expect(await ask('POST', `/chats/ticket?id=${id}`, carl)).toEqual([404, refused('Chat not found.')]);
      const ticket = async () => {
        const [status, body] = await ask('POST', `/chats/ticket?id=${id}`, anna);
        expect(status).toBe(201);
        return (body as { ticket: string }).ticket;
      };
      const answerTo = async (target: string, headers = {}) => {
        const chatter = chat.connect(0, target, headers);
        expect(await chatter.closed).toBe(1008);
        return chatter.heard;
      };
      const used = await ticket();
      const own = { origin: `http://127.0.0.1:${chat.services[1]?.port}` };
      await chat.connect(1, `${identifier}?ticket=${used}`, own).hears('has joined');
      const invalid = [{ type: 'error', detail: 'Invalid auth. credentials.' }];
      expect(await answerTo(`${identifier}?ticket=${used}`)).toEqual(invalid);
      const unauthorized = [{ type: 'error', detail: 'This is an unauthorized access attempt.' }];
      expect(await answerTo(`${other.identifier}?ticket=${await ticket()}`)).toEqual(unauthorized);
      const foreign = { origin: 'http://elsewhere.example' };
      expect(await answerTo(`${identifier}?ticket=${await ticket()}`, foreign)).toEqual(unauthorized);
      expect(chat.logged.join('\n')).not.toContain(used);
    });
  });
}
