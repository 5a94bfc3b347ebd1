import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { allDayWorkingHours, bookingTimeAt, createBookingTestClient } from '../testing/booking.ts';
import { ConcurrentChatUsers } from '../testing/crowd.ts';
import { RollingUpgradeFixture } from '../testing/rollout.ts';
import { signIn, testPassword, testUserFirstAndLastName } from '../testing/stage.ts';

/** Signs up and starts a chat, again and again, and records what was acknowledged. */
function newcomers(shop: RollingUpgradeFixture, barberId: number) {
  const record = { accounts: [] as string[], chats: new Set<string>(), failures: [] as string[] };
  const { ask } = createBookingTestClient(() => ({ shop, isLab: false }));
  const post = async (path: string, body?: object, headers = {}) => {
    const response = await ask(undefined, 'POST', path, body, headers);
    if (response.status < 300) return response.body;
    throw new Error(`${path} ${response.status} ${response.body?.detail}`);
  };
  const arrive = async (username: string) => {
    await post('/authen/authen/signup', { username, password: testPassword, ...testUserFirstAndLastName });
    record.accounts.push(username);
    const { token } = await post('/authen/authen/signin', { username, password: testPassword });
    await post(`/chat/chats/start?employee_id=${barberId}`, undefined, {
      authorization: `Bearer ${token}`,
    });
    record.chats.add(username);
  };
  let isOver = false;
  const running = (async () => {
    for (let count = 0; !isOver; count++) {
      await arrive(`newcomer-${count}`).catch((error) => record.failures.push(String(error)));
      await setTimeout(200);
    }
  })();
  const stop = () => {
    isOver = true;
    return running;
  };
  return { ...record, stop };
}

/** Needs a checkout of the previous release: see testing/rollout.ts. */
it('a rolling upgrade under load loses nothing and gates features that old instances lack', async () => {
  const shop = new RollingUpgradeFixture();
  onTestFinished(() => shop.stop());
  await shop.start();
  const stage = { shop, isLab: false };
  const { ask, get, newUser, book } = createBookingTestClient(() => stage);
  const [barber, customer, leaver] = [await newUser('employee'), await newUser(), await newUser()];
  const { username } = await newUser();
  await shop.askInternal('authen-1', 'PUT', `/_holdfast/admins/${username}`);
  const admin = await signIn(stage, username);
  const size = { pairs: 2, chatsEach: 3, connectionsEach: 2, restMs: 200 };
  const crowd = await ConcurrentChatUsers.gather(shop, size);
  const load = newcomers(shop, barber.id);
  onTestFinished(load.stop);
  const upgrade = async (...instances: string[]) => {
    for (const instance of instances) {
      await shop.upgrade(instance);
      await crowd.says(100);
    }
  };
  const gated = async () => [
    await book(customer, barber, bookingTimeAt(9)),
    await ask(leaver, 'DELETE', `/accounts/${leaver.id}`),
    await ask(admin, 'POST', '/analytics/etl/run'),
  ];

  await crowd.says(200);
  await upgrade('registry', 'collector', 'gateway');
  const failuresAtGateway = load.failures.length;
  // Booking and analytics are upgraded early, so that they run alongside instances of the old release.
  await Promise.all(['booking-1', 'booking-2', 'analytics-1'].map((instance) => shop.upgrade(instance)));
  expect(await ask(barber, 'PUT', '/booking/hours', allDayWorkingHours)).toMatchObject({ status: 200 });
  const old = ['authen-1', 'authen-2', 'chat-1', 'chat-2', 'chat-3'];
  for (const [index, instance] of old.entries()) {
    const detail = expect.stringContaining(`are upgraded: ${old.slice(index).join(', ')}.`);
    for (const { status, body, headers } of await gated())
      expect([status, body, headers.has('retry-after')]).toEqual([503, { detail }, true]);
    await upgrade(instance);
  }
  expect((await gated()).map(({ status }) => status)).toEqual([201, 204, 200]);

  await load.stop();
  expect(await crowd.leave()).toEqual([]);
  for (const name of load.accounts) {
    const user = await signIn(stage, name);
    if (load.chats.has(name)) expect(await get(user, '/chat/chats/list/my'), name).toHaveLength(1);
  }
  expect((await ask(admin, 'POST', '/analytics/etl/run')).status).toBe(200);
  const { barbers } = await get(admin, '/analytics/barbers');
  // Each chat ends with one final message, which `crowd.acknowledged` does not count.
  const messages = crowd.acknowledged + size.pairs * size.chatsEach;
  expect(barbers.reduce((sum, row) => sum + row.messages_sent + row.messages_received, 0)).toBe(messages);
  const { length: chats } = await get(barber, '/chat/chats/list/my');
  expect(barbers.find((row) => row.employee_id === barber.id)).toMatchObject({ chats, appointments: 1 });
  console.log(`${messages} messages, ${load.accounts.length} accounts, ${chats} chats`);
  // Requests may fail only while the single gateway restarts.
  expect(load.failures.slice(failuresAtGateway)).toEqual([]);
}, 600_000);
