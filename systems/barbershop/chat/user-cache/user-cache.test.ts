import { newSqlite } from 'holdfast/database/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ChatInstances } from '../testing/chat-instances.ts';

/** Tests that the chat service uses its cache of users, and only while an entry is current. */

let chat: ChatInstances;

beforeAll(async () => {
  chat = await ChatInstances.start(await newSqlite());
});
afterAll(() => chat?.stop());

it('a user is served from the cache, but not after signing out', async () => {
  const anna = await chat.authen.join('anna');
  const ben = await chat.authen.join('ben', 'employee');
  const { id, identifier } = await chat.startChat(anna, ben);
  const { body } = await chat.ask('POST', `/chats/ticket?id=${id}`, anna.headers);
  async function loggedByOverview() {
    const before = chat.logged.length;
    await chat.ask('GET', '/chats/overview', ben.headers);
    return chat.logged.slice(before).join('');
  }
  await expect.poll(loggedByOverview).toContain(`Using cached data for user#${anna.id}`);

  await chat.authen.ask('POST', '/authen/signout', { headers: anna.headers });

  expect(await loggedByOverview()).not.toContain(`Using cached data for user#${anna.id}`);
  expect(await chat.connect(0, `${identifier}?ticket=${body.ticket}`).closed).toBe(1008);
});

it('a user whom one instance has cached is served from the cache at the other', async () => {
  const carl = await chat.authen.join('carl');
  let count = 0;
  /** A shard that responds late counts as a miss, so each try has a new barber. */
  async function hitsOfTwoOverviews() {
    const barber = await chat.authen.join(`barber${++count}`, 'employee');
    await chat.startChat(carl, barber);
    for (const _ of chat.services) await chat.ask('GET', '/chats/overview', carl.headers);
    const hit = new RegExp(`Using cached data for user#${barber.id}\\b`);
    return chat.logged.filter((line) => hit.test(line)).length;
  }

  await expect.poll(hitsOfTwoOverviews).toBe(2);
});
