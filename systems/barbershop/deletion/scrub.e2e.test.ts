import { existsSync, readFileSync } from 'node:fs';
import { newSqlite } from 'holdfast/testing';
import { expect, it, onTestFinished } from 'vitest';
import { startManagedShop } from '../testing/managed-shop.ts';
import { minuteMs } from '../testing/steps.ts';

it("rewrites each service's file once for an hour's deletions, and at a stop", async () => {
  const places = [];
  onTestFinished(() => Promise.all(places.map((place) => place.remove())));
  const shop = await startManagedShop(async () => {
    const place = await newSqlite();
    places.push(place);
    return { ...place, remove: async () => {} };
  });
  let stopped: Promise<void> | undefined;
  onTestFinished(() => stopped ?? shop.stop());
  const barber = await shop.newBarber();

  const filesWith = (text) =>
    places
      .flatMap(({ place }) => [place.file, `${place.file}-wal`])
      .filter((file) => existsSync(file) && readFileSync(file).includes(text));
  const waitingRewrites = () =>
    Promise.all(
      ['authen', 'booking', 'chat'].map(
        async (service) =>
          (await shop.app.jobs(service)).queues.find(({ name }) => name === 'scrub-files').delayed,
      ),
    );
  async function comeAndGo(last_name) {
    const user = await shop.newUser({ last_name });
    await user.withdraw(
      await user.reserve({ employee_id: barber.id, service_ids: [1], starts_at: shop.at('10:00') }),
    );
    expect((await user.ask('DELETE', `/accounts/${user.id}`)).status).toBe(204);
    await expect.poll(waitingRewrites).toEqual([1, 1, 1]);
  }

  await comeAndGo('Gone-first');
  await shop.pass(50 * minuteMs);
  await comeAndGo('Gone-second');
  expect(filesWith('Gone-first')).not.toEqual([]);
  await shop.pass(11 * minuteMs);
  expect(filesWith('Gone-')).toEqual([]);

  await comeAndGo('Gone-third');
  stopped = shop.stop();
  await stopped;
  expect(filesWith('Gone-')).toEqual([]);
  expect(filesWith(barber.username)).not.toEqual([]);
});
