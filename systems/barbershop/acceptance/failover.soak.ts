import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { PostgresCluster } from '../../../src/storage/database/testing/postgres/index.ts';
import { ChatInstances } from '../chat/testing/chat-instances.ts';

it('no write is lost or duplicated while the PostgreSQL primary is killed five times', async () => {
  const cluster = await PostgresCluster.start({ replicas: 2 });
  onTestFinished(() => cluster.remove());
  const place = { place: cluster.place, env: cluster.env, remove: async () => {} };
  const chat = await ChatInstances.start(place, {}, place);
  onTestFinished(() => chat.stop());
  const { authen } = chat;
  const [anna, ben] = [await authen.join('anna'), await authen.join('ben', 'employee')];
  const { identifier } = await chat.startChat(anna, ben);
  const [sender, receiver] = [
    chat.connect(0, identifier, anna.headers),
    chat.connect(1, identifier, ben.headers),
  ];
  await Promise.all([sender, receiver].map((each) => each.hears('has joined')));

  let isRunning = true;
  const done = { signUps: 0, ratings: 0, messages: 0 };
  const repeat = async (kind: keyof typeof done, step: (count: number) => Promise<void>) => {
    for (; isRunning; done[kind]++) await Promise.all([step(done[kind]), sleep(60)]);
  };
  const load = Promise.all([
    repeat('signUps', async (count) => void (await authen.join(`user ${count}`))),
    repeat('ratings', async (count) => {
      const rating = ((count % 50) / 10).toFixed(1);
      const path = `/users/patch/rating?user_id=${ben.id}&new_rating=${rating}`;
      const { status } = await authen.ask('PATCH', path, { headers: anna.headers });
      expect([200, 504]).toContain(status);
      if (status === 200)
        expect((await authen.ask('GET', '/list/employee')).body).toMatchObject([{ rating }]);
    }),
    repeat('messages', async (count) => {
      sender.say(`message ${count}`, `${count}`);
      await sender.reaches(count + 1);
    }),
  ]);
  const failovers = async () => {
    for (let kills = 0; kills < 5; kills++) {
      await sleep(1_500);
      const old = cluster.primary;
      await old.kill();
      await cluster.promote();
      const [promotedAtMs, before] = [performance.now(), done.messages];
      await expect.poll(() => done.messages, { interval: 10, timeout: 10_000 }).toBeGreaterThan(before);
      const resumedMs = Math.round(performance.now() - promotedAtMs);
      process.stdout.write(`Writes resumed ${resumedMs} ms after the promotion.\n`);
      expect(resumedMs).toBeLessThan(2_000);
      await old.cloneFrom(cluster.primary);
    }
    isRunning = false;
  };
  await Promise.all([load, failovers()]).finally(() => {
    isRunning = false;
  });

  await receiver.reaches(done.messages);
  const stored = await cluster.primary.ask('SELECT client_id FROM messages ORDER BY seq');
  const ids = Array.from({ length: done.messages }, (_, count) => `${count}`);
  expect(stored.map((row) => row.client_id)).toEqual(ids);
  expect(receiver.messages.map(({ id }) => id)).toEqual(ids);
  expect(await cluster.primary.ask('SELECT id FROM users')).toHaveLength(done.signUps + 2);
  process.stdout.write(`${JSON.stringify(done)}\n`);
});
