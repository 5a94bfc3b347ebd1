import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { serve } from 'holdfast/serve';
import { extract } from 'tar';
import { expect, onTestFinished, vi } from 'vitest';
import barbershop from '../../system.ts';
import { inProcessShopEnv, visitorAt } from '../../testing/managed-shop.ts';
import { ServedShop } from '../../testing/served-shop.ts';

const fixture = `${import.meta.dirname}/../../testdata/0.4.0`;

/** `restore` loads the unpacked fixture into a database server, and returns its URL. */
export async function expectReleasedDataToCarryOn(engine, restore = undefined, move = undefined) {
  const released = JSON.parse(readFileSync(`${fixture}/responses-${engine}.json`, 'utf8'));
  const { now } = Date;
  let offsetMs = released.writtenAtMs + 60_000 - now();
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + offsetMs);
  onTestFinished(() => clock.mockRestore());

  await using shop = new ServedShop();
  await extract({ file: `${fixture}/data-${engine}.tgz`, cwd: shop.folder, preserveOwner: false });
  const env = { ...inProcessShopEnv, DATABASE_URL: await restore?.(shop.folder) };
  if (move !== undefined) env.DATABASE_URL = await move(shop, env);
  await using served = await serve({ systems: [barbershop] }, { dataFolder: shop.folder, env });
  await using server = createServer(served.listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const gateway = `http://127.0.0.1:${server.address().port}`;
  const guest = visitorAt(gateway);
  const [anna, ben, olga, carl] = await Promise.all(
    ['anna', 'ben', 'olga', 'carl'].map(async (username) => {
      const { token } = await guest.authen.signIn({ username, password: 'barbershop' });
      return visitorAt(gateway, async () => ({ authorization: `Bearer ${token}` }));
    }),
  );

  expect(await guest.shop()).toMatchObject({
    mode: 'open',
    mail: 'off',
    settings: { time_zone: 'Europe/Chisinau' },
  });
  expect(await anna.appointments()).toEqual(released.appointments);
  await olga.ask('POST', '/analytics/etl/run');
  expect((await olga.ask('GET', '/analytics/barbers')).body.barbers).toEqual(released.barbers);
  const { requests } = await olga.calendar({ from: '2097-01-07' });
  expect(requests).toMatchObject([{ customer: 'Anna Old', barber: 'Ben Old' }]);

  const reaches = ({ transaction_id: id }, state) =>
    expect.poll(async () => (await guest.ask('GET', `/transactions/${id}`)).body.state).toBe(state);
  await reaches(await ben.confirm({ id: `${requests[0].id}` }), 'committed');
  await reaches(released.deletion, 'waiting');
  await carl.ask('POST', `/transactions/${released.deletion.transaction_id}/cancel`);
  await reaches(released.deletion, 'aborted');

  offsetMs = Date.parse('2097-01-06T12:00Z') - now();
  const messages = served.database('chat').selectFrom('messages').select('text');
  await expect
    .poll(() => messages.execute())
    .toContainEqual({ text: 'Appointment reminder: 2097-01-07 13:00 (Europe/Chisinau).' });
}
