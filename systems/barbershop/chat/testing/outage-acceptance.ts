import type { TestPlace } from 'holdfast/database/testing';
import { afterEach, expect, it } from 'vitest';
import { ChatInstances } from './chat-instances.ts';

/** Makes a database refuse writes. Resolves to a function that ends the outage. */
export type StartDatabaseOutage = (place: TestPlace) => Promise<() => Promise<unknown>>;

const ends: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

/** Tests chat during a temporary database outage. */
export function databaseOutageAcceptance(
  name: string,
  newPlace: () => Promise<TestPlace>,
  begin: StartDatabaseOutage,
): void {
  it(`${name}: an outage fails messages cleanly, and chat recovers automatically`, async () => {
    const place = await newPlace();
    const chat = await ChatInstances.start(place);
    ends.push(() => chat.stop());
    const anna = await chat.authen.join('anna');
    const ben = await chat.authen.join('ben', 'employee');
    const { id, identifier } = await chat.startChat(anna, ben);
    const [first, second] = [
      chat.connect(0, identifier, anna.headers),
      chat.connect(1, identifier, ben.headers),
    ];
    await Promise.all([first, second].map((each) => each.hears('has joined')));
    first.say('before', 'a');
    await second.hears('before');

    const over = await begin(place);
    let ended: Promise<unknown> | undefined;
    const end = () => {
      ended ??= over();
      return ended;
    };
    ends.push(end);
    first.say('in vain', 'b');
    first.say('not sent again', 'c');
    const refused = (frameId: string) => ({
      type: 'error',
      detail: 'The database cannot be used right now: try again in a moment.',
      id: frameId,
    });
    await expect.poll(() => first.heard).toContainEqual(refused('c'));
    expect(first.heard).toContainEqual(refused('b'));
    await end();

    // Neither client had to reconnect.
    first.say('not in vain', 'b');
    await second.hears('not in vain');
    second.say('after', 'd');
    await Promise.all([first, second].map((each) => each.hears('after')));
    expect(first.messages).toEqual(second.messages);
    const { body } = await chat.ask('GET', `/chats/messages?id=${id}`, anna.headers);
    expect((body as { seq: number; text: string }[]).map(({ seq, text }) => [seq, text])).toEqual([
      [1, 'before'],
      [2, 'not in vain'],
      [3, 'after'],
    ]);
  });
}
