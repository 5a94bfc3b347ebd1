import { readFileSync } from 'node:fs';
import { type AnyTables, type DatabasePlace, openDatabase } from 'holdfast/database';
import type { TestPlace } from 'holdfast/database/testing';
import { nodeHost } from 'holdfast/host/node';
import { expect, it, onTestFinished } from 'vitest';
import { ChatInstances } from '../../chat/testing/chat-instances.ts';

export const schemaVersion3FixtureUrl = (name: string): URL =>
  new URL(`../../testdata/schema-3/${name}`, import.meta.url);

const tables = {
  authen: ['users', 'changes', 'sign_in_attempts'],
  chat: ['chats', 'messages', 'tickets', 'changed_users'],
};

async function rowsIn(place: DatabasePlace, names: readonly string[]): Promise<object[][]> {
  const database = await openDatabase<AnyTables>(place, { host: nodeHost({ faultsAllowed: false }) });
  // The rows are sorted by their first two columns, because an update changes a row's physical order on
  // PostgreSQL.
  const sortKey = (row: object) => String(Object.values(row).slice(0, 2));
  const read = async (name: string) =>
    (await database.selectFrom(name).selectAll().execute()).sort((a, b) =>
      sortKey(a).localeCompare(sortKey(b)),
    );
  return Promise.all(names.map(read)).finally(() => database.destroy());
}

/**
 * Checks that the services open a database of schema version 3 without losing data, and keep working with it.
 */
export function upgradeAcceptance(engine: string, restore: (service: string) => Promise<TestPlace>): void {
  it(`data that an earlier release wrote on ${engine} opens whole`, async () => {
    const places = { authen: await restore('authen'), chat: await restore('chat') };
    const allRows = () =>
      Promise.all([rowsIn(places.authen.place, tables.authen), rowsIn(places.chat.place, tables.chat)]);
    const before = await allRows();
    expect(before.flat().map((rows) => rows.length > 0)).not.toContain(false);
    const chat = await ChatInstances.start(places.chat, {}, places.authen);
    onTestFinished(() => chat.stop());
    expect(await allRows()).toMatchObject(before);

    const { authen } = chat;
    for (const { user, path, body } of JSON.parse(
      readFileSync(schemaVersion3FixtureUrl(`responses-${engine}.json`), 'utf8'),
    )) {
      const { headers } = await authen.signIn(user);
      const response = path.startsWith('/users')
        ? authen.ask('GET', path, { headers })
        : chat.ask('GET', path, headers);
      expect((await response).body, path).toEqual(body);
    }

    // User 4 and chat 3 were deleted, and their ids stay used.
    const anna = await authen.signIn('anna');
    const ben = await authen.signIn('Bén');
    const carl = await authen.join('carl');
    expect([carl.id, (await chat.startChat(carl, ben)).id]).toEqual([5, 4]);
    const [{ identifier }] = (await chat.ask('GET', '/chats/list/my', anna.headers)).body as [
      { identifier: string },
    ];
    const member = chat.connect(0, `${identifier}?after=0`, anna.headers);
    await member.reaches(3);
    member.say('sent again', 'first');
    member.say('new', 'fourth');
    await member.reaches(4);
    expect(member.messages.map(({ id }) => id)).toEqual(['first', undefined, 'third', 'fourth']);
  });
}
