import { newSqlite, type TestPlace } from 'holdfast/database/testing';
import { ServiceProcess } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';

const main = 'systems/barbershop/authen/main.ts';
const running: ServiceProcess[] = [];
let place: TestPlace | undefined;

afterEach(async () => {
  await Promise.all(running.splice(0).map((each) => each.kill()));
  await place?.remove();
});

function instance(env: Readonly<Record<string, string>>): ServiceProcess {
  const started = new ServiceProcess(main, { env });
  running.push(started);
  return started;
}

const named = (username: string) => ({ username, password: 'p', first_name: 'A', last_name: 'D' });

it('instances started together on an empty folder lose no sign-up when they are killed', async () => {
  place = await newSqlite();
  const { env } = place;
  const instances = await Promise.all(Array.from({ length: 4 }, () => instance(env).start()));
  const acknowledged: string[] = [];
  const signUps = instances.map(async (each, index) => {
    for (let number = 0; ; number++) {
      const username = `${index}-${number}`;
      const told = await each.ask('POST', '/authen/signup', named(username)).catch(() => undefined);
      if (told === undefined) return;
      expect([told.status, told.text]).toEqual([201, '{"detail":"Successfully registered."}']);
      acknowledged.push(username);
      if (acknowledged.length === 12) await Promise.all(instances.map((one) => one.kill()));
    }
  });
  await Promise.all(signUps);
  const again = await instance(env).start();
  for (const username of acknowledged) {
    const { status } = await again.ask('POST', '/authen/signin', named(username));
    expect([username, status]).toEqual([username, 200]);
  }
});

it('exits with a one-line error on invalid configuration or an unusable database', async () => {
  const wrong = instance({ GATEWAYS: 'here' }).spawn();
  expect(await wrong.ended()).not.toBe(0);
  expect(wrong.lines).toEqual([expect.stringContaining('GATEWAYS must be addresses such as')]);
  const reasons = [
    [
      { DATABASE_URL: 'postgres://postgres:hidden@127.0.0.1:1/none' },
      /at DATABASE_URL cannot.*ECONNREFUSED/,
    ],
    [{ DATABASE_URL: 'mysql://u:hidden@db/x' }, /DATABASE_URL must be like postgres:/],
    [{ DATABASE_FILE: '/dev/null/x.sqlite' }, /The database \/dev\/null\/x\.sqlite cannot be opened: /],
    [
      { DATABASE_FILE: `${import.meta.dirname}/main.ts` },
      /main\.ts cannot be opened: file is not a database/,
    ],
  ] as const;
  for (const [env, reason] of reasons) {
    const away = instance(env).spawn();
    expect(await away.ended()).toBe(1);
    expect(away.lines).toEqual([expect.stringMatching(reason)]);
    expect(away.lines.join()).not.toContain('hidden');
  }
});
