import { openDatabase } from 'holdfast/database';
import type { TestPlace } from 'holdfast/database/testing';
import { nodeHost } from 'holdfast/host/node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SignedInTestUser } from '../../authen/testing/instances.ts';
import { migrations } from '../schema.ts';
import { ChatInstances } from './chat-instances.ts';

/** Acceptance tests of message history and read marks, for any database engine. */
export function messageHistoryAcceptance(name: string, newPlace: () => Promise<TestPlace>): void {
  let chat: ChatInstances;
  let anna: SignedInTestUser;
  let ben: SignedInTestUser;
  let carl: SignedInTestUser;

  const ask = async (method: string, path: string, by?: SignedInTestUser) => {
    const { status, body } = await chat.ask(method, path, by?.headers);
    return [status, body];
  };

  /** Creates a chat in which each of `speakers` sends one message, in order. */
  async function chatWith(...speakers: SignedInTestUser[]) {
    const started = await chat.startChat(anna as SignedInTestUser, ben as SignedInTestUser);
    const connected = new Map(
      [anna, ben].map((by) => [by, chat.connect(0, started.identifier, by?.headers)]),
    );
    for (const [index, speaker] of speakers.entries()) {
      const chatter = connected.get(speaker);
      await chatter?.opened;
      chatter?.say(`number ${index + 1}.`, index === 0 ? 'first' : undefined);
      await chatter?.hears(`number ${index + 1}.`);
    }
    await Promise.all([...connected.values()].map((chatter) => chatter.leave()));
    return started;
  }

  describe(`reading on ${name}`, () => {
    beforeAll(async () => {
      chat = await ChatInstances.start(await newPlace());
      anna = await chat.authen.join('anna');
      ben = await chat.authen.join('ben', 'employee');
      carl = await chat.authen.join('carl');
    });
    afterAll(() => chat?.stop());

    it('shows the messages of a chat, page by page from the end', async () => {
      const a = anna as SignedInTestUser;
      const b = ben as SignedInTestUser;
      const { id } = await chatWith(a, b, a, b, a);
      const seqs = async (query: string) => {
        const [status, messages] = await ask('GET', `/chats/messages?id=${id}${query}`, b);
        expect(status).toBe(200);
        return (messages as { seq: number }[]).map(({ seq }) => seq);
      };
      expect(await seqs('')).toEqual([1, 2, 3, 4, 5]);
      expect(await seqs('&limit=2')).toEqual([4, 5]);
      expect(await seqs('&limit=2&before=4')).toEqual([2, 3]);
      expect(await seqs('&before=1')).toEqual([]);
      const at = expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/);
      expect(await ask('GET', `/chats/messages?id=${id}&before=3`, a)).toEqual([
        200,
        [
          { seq: 1, user_id: a.id, author: 'Anna D.', text: 'number 1.', at, id: 'first' },
          { seq: 2, user_id: b.id, author: 'Anna D.', text: 'number 2.', at },
        ],
      ]);
    });

    it('shows messages only to members and rejects invalid numeric parameters', async () => {
      const { id } = await chatWith(anna as SignedInTestUser);
      const gone = [404, { detail: 'Chat not found.' }];
      for (const row of ['GET /chats/messages?', 'PUT /chats/read?seq=1&'] as const) {
        const [method, path] = row.split(' ') as [string, string];
        expect(await ask(method, `${path}id=${id}`, carl)).toEqual(gone);
        expect(await ask(method, `${path}id=999999`, anna)).toEqual(gone);
        expect((await ask(method, `${path}id=${id}`))[0]).toBe(401);
        const wrong = [400, { detail: 'id must be a whole number from 1 on.' }];
        for (const bad of ['', 'id=x', 'id=0', "id=1'--", 'id=99999999999']) {
          expect(await ask(method, path + bad, anna)).toEqual(wrong);
        }
      }
      const messages = (query: string) => ask('GET', `/chats/messages?id=${id}&${query}`, anna);
      for (const limit of ['0', '201', 'x', '-1', '1.5', '']) {
        const detail = 'limit must be a whole number from 1 to 200.';
        expect(await messages(`limit=${limit}`)).toEqual([400, { detail }]);
      }
      expect((await messages('before=0'))[0]).toBe(400);
      expect((await messages('limit=200'))[0]).toBe(200);
      for (const bad of ['', '&seq=x', '&seq=-1']) {
        expect((await ask('PUT', `/chats/read?id=${id}${bad}`, anna))[0]).toBe(400);
      }
      expect((await ask('GET', '/chats/overview?offset=x', anna))[0]).toBe(400);
      expect((await ask('GET', '/chats/overview'))[0]).toBe(401);
    });

    it('never moves a read mark backwards or beyond the last message', async () => {
      const a = anna as SignedInTestUser;
      const b = ben as SignedInTestUser;
      const { id } = await chatWith(a, b, a, a, a);
      const unread = async (by: SignedInTestUser) => {
        const [, chats] = await ask('GET', '/chats/overview', by);
        return (chats as { id: number; unread: number }[]).find((each) => each.id === id)?.unread;
      };
      // Sending a message marks all earlier ones as read.
      expect([await unread(a), await unread(b)]).toEqual([0, 3]);
      const read = async (seq: number) => {
        expect(await ask('PUT', `/chats/read?id=${id}&seq=${seq}`, b)).toEqual([204, undefined]);
        return unread(b);
      };
      expect(await read(4)).toBe(1);
      expect(await read(3)).toBe(1);
      expect(await read(2_147_483_647)).toBe(0);
      const later = chat.connect(0, (await identifierOf(id)) ?? '', a.headers);
      await later.opened;
      later.say('one more');
      await later.hears('one more');
      expect([await unread(a), await unread(b)]).toEqual([0, 1]);
    });

    it("migrates older chats by marking them read up to each member's last message", async () => {
      const place = await newPlace();
      const host = nodeHost({ faultsAllowed: false });
      const before = await openDatabase(place.place, {
        host,
        schema: { owner: 'chat', migrations: migrations.slice(0, 1) },
      });
      await before
        .insertInto('chats')
        .values({ identifier: 'a', customer_id: 7, employee_id: 8, last_seq: 3 })
        .execute();
      const rows = [7, 8, 7].map((user_id, index) => ({
        chat_id: 1,
        seq: index + 1,
        user_id,
        author: '',
        text: '',
        at_ms: index,
      }));
      await before.insertInto('messages').values(rows).execute();
      await before.destroy();
      const after = await openDatabase(place.place, { host, schema: { owner: 'chat', migrations } });
      const select = after.selectFrom('chats').select(['customer_read', 'employee_read', 'last_at_ms']);
      expect(await select.execute()).toEqual([{ customer_read: 3, employee_read: 2, last_at_ms: 2 }]);
      await after.destroy();
      await place.remove();
    });

    const identifierOf = async (id: number) => {
      const [, chats] = await ask('GET', '/chats/list/my', anna);
      return (chats as { id: number; identifier: string }[]).find((each) => each.id === id)?.identifier;
    };

    it("lists a user's chats in an overview, most recent message first", async () => {
      const a = anna as SignedInTestUser;
      const b = ben as SignedInTestUser;
      const first = await chatWith(a);
      const silent = await chatWith();
      const last = await chatWith(b, a);
      const [, all] = (await ask('GET', '/chats/overview', b)) as [number, { id: number }[]];
      const ids = all.map(({ id }) => id);
      expect(ids.slice(0, 2)).toEqual([last.id, first.id]);
      expect(ids.at(-1)).toBe(silent.id);
      const names = { first_name: 'Anna', last_name: 'Dunn' };
      const at = expect.stringMatching(/Z$/);
      expect(all[0]).toEqual({
        ...last,
        with: { id: a.id, ...names },
        last: { seq: 2, user_id: a.id, text: 'number 2.', at },
        unread: 1,
      });
      expect(all.at(-1)).toEqual({ ...silent, with: { id: a.id, ...names }, last: null, unread: 0 });
      const [, rest] = await ask('GET', '/chats/overview?offset=1', b);
      expect((rest as { id: number }[]).map(({ id }) => id)).toEqual(ids.slice(1));
      expect(await ask('GET', '/chats/overview', carl)).toEqual([200, []]);
    });
  });
}
