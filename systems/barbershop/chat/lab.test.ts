import { newSqlite } from 'holdfast/database/testing';
import { expect, it, onTestFinished } from 'vitest';
import { ChatInstances } from './testing/chat-instances.ts';

it('in a lab, an instance admits clients without a token only once authen has responded to it', async () => {
  const chat = await ChatInstances.start(await newSqlite(), { AUTH: 'lab', HOLDFAST_LAB: 'on' });
  onTestFinished(() => chat.stop());
  const [early, late] = chat.services;
  const statusAt = async ({ address }) => (await fetch(`${address}/chats/list/all`)).status;
  await expect.poll(() => statusAt(early)).toBe(200);

  await chat.authen.services[0].drain(0);

  expect(await statusAt(early)).toBe(200);
  await expect.poll(() => statusAt(late)).toBe(503);
});
