import { randomBytes } from 'node:crypto';
import type { TestPlace } from 'holdfast/database/testing';
import { expect, it } from 'vitest';
import { mayMount, SmallDisk } from '../../../../src/application/service/testing/index.ts';
import { ChatInstances } from './chat-instances.ts';

/**
 * Tests chat on a database with a full disk. Mounting the disk needs root, so the tests are skipped when not
 * run as root.
 */
export function fullDiskAcceptance(name: string, placeIn: (folder: string) => Promise<TestPlace>): void {
  it.runIf(mayMount)(
    `${name} with a full disk refuses new messages, keeps stored ones and recovers`,
    async () => {
      const disk = new SmallDisk(100);
      try {
        await fill(disk, await placeIn(disk.folder));
      } finally {
        disk.remove();
      }
    },
  );
}

async function fill(disk: SmallDisk, place: TestPlace): Promise<void> {
  const chat = await ChatInstances.start(place);
  try {
    const anna = await chat.authen.join('anna');
    const ben = await chat.authen.join('ben', 'employee');
    const { identifier } = await chat.startChat(anna, ben);
    const writer = chat.connect(0, identifier, anna.headers);
    await writer.hears('has joined');
    disk.leaveFree(2);
    // The text is random because the database may compress it.
    const text = randomBytes(8_000).toString('hex');
    const refusedIds = () => writer.heard.filter(({ type }) => type === 'error').map(({ id }) => id);
    let count = 0;
    while (refusedIds().length < 3) {
      expect(count).toBeLessThan(400);
      writer.say(text, `${++count}`);
      await expect.poll(() => writer.heard.at(-1)?.id, { interval: 2 }).toBe(`${count}`);
    }
    const refused = refusedIds();
    expect(writer.lastSeq).toBe(count - refused.length);
    expect(writer.lastSeq).toBeGreaterThan(20);

    disk.leaveFree(20);
    for (const id of refused) writer.say(text, id);
    await writer.reaches(count);
    const reader = chat.connect(1, `${identifier}?after=0`, ben.headers);
    await reader.reaches(count);
    expect(reader.messages).toEqual(writer.messages);
    expect(new Set(reader.messages.map(({ id }) => id)).size).toBe(count);
  } finally {
    await chat.stop();
  }
}
