import { setTimeout } from 'node:timers/promises';
import { Prng } from 'holdfast/std';
import { afterEach, expect, it } from 'vitest';
import { seedOf } from '../../../src/foundation/host/acceptance/index.ts';
import { BarbershopUnderTest, realTimeouts } from '../testing/barbershop.ts';
import { ConcurrentChatUsers } from '../testing/crowd.ts';

const killEveryMs = 10_000;
const kills = 6;
const instances = 3;

let shop: BarbershopUnderTest | undefined;
afterEach(() => shop?.stop());

it('2,000 clients in 200 chats lose and duplicate no message while instances are killed', async () => {
  const prng = new Prng(seedOf(import.meta.url));
  shop = await BarbershopUnderTest.start(realTimeouts);
  const crowd = await ConcurrentChatUsers.gather(shop, {
    pairs: 10,
    chatsEach: 20,
    connectionsEach: 5,
    restMs: 4_000,
  });
  await crowd.says(2_000);
  for (let count = 0; count < kills; count++) {
    await setTimeout(killEveryMs);
    await shop.kill(`chat-${1 + prng.below(instances)}`);
  }
  await shop.kill('chat');
  await crowd.says(2_000);
  expect(await crowd.leave()).toEqual([]);
  process.stdout.write(`${crowd.acknowledged} messages, each heard by 10\n`);
}, 600_000);
