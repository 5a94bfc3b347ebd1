import type { Database } from 'holdfast/database';
import { openDatabase } from 'holdfast/database';
import { enablePublishing } from 'holdfast/events';
import { nodeHost } from 'holdfast/host/node';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { chatEvents } from '../events.ts';
import { MessageWriteBatcher } from './inbox.ts';
import { MessageRepository } from './messages.ts';
import { type ChatTables, migrations } from './schema.ts';

const host = nodeHost({ faultsAllowed: false });
const { clock } = host;
let database: Database<ChatTables>;

beforeEach(async () => {
  database = await openDatabase({ file: ':memory:' }, { host, schema: { owner: 'chat', migrations } });
  await enablePublishing(database, chatEvents, host);
  await database.insertInto('chats').values({ identifier: 'a', customer_id: 7, employee_id: 8 }).execute();
});
afterEach(() => database.destroy());

const post = (text: string, chatId = 1) => ({
  ...{ chatId, text, userId: 7, author: 'Anna D.', clientId: text },
});

it('stores the first message at once, batches the next ones and flushes on close', async () => {
  const stored: (readonly [number, readonly string[]])[] = [];
  const messages = new MessageRepository(database, clock);
  const inbox = new MessageWriteBatcher(messages, clock, (chatId, all) => {
    stored.push([chatId, all.map(({ seq, text }) => `${seq} ${text}`)]);
  });
  expect(await inbox.post(post('one'))).toMatchObject({ kind: 'stored', message: { seq: 1, text: 'one' } });
  const verdicts = [post('two'), post('one'), post('two'), post('three'), post('four', 2)].map((each) =>
    inbox.post(each),
  );
  // This is what happens when the instance stops.
  await inbox.close();
  expect(stored).toEqual([
    [1, ['1 one']],
    [1, ['2 two', '3 three']],
  ]);
  expect((await messages.after(1, 0, 10)).map(({ text }) => text)).toEqual(['one', 'two', 'three']);
  expect((await Promise.all(verdicts)).map(({ kind }) => kind)).toEqual([
    ...['stored', 'known', 'known', 'stored', 'gone'],
  ]);
});
