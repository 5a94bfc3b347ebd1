import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { demo } from './demo.ts';
import { DemoClient, type DemoUser } from './guest.ts';
import { sendJsonRequest } from './request.ts';

const password = 'barbershop';
const owner = { password: 'of its own', first_name: 'A', last_name: 'B' };

let shop: BarbershopUnderTest;
let gateway: string;

beforeAll(async () => {
  shop = await BarbershopUnderTest.startSmall();
  gateway = `http://${shop.gateway}`;
});
afterAll(() => shop?.stop());

async function start(): Promise<string[]> {
  const said: string[] = [];
  await demo({ addressOf: () => gateway, print: (line) => said.push(line) });
  return said;
}

const barbers = async () =>
  (await sendJsonRequest(gateway, 'GET', '/authen/users/list/employee')) as {
    first_name: string;
    rating: string;
  }[];

it.each<DemoUser>([
  { ...owner, username: 'anna', user_type: 'customer' },
  { ...owner, username: 'ben', user_type: 'employee' },
])('the demo adds nothing when a real user already has the name $username', async (person) => {
  const other = await DemoClient.signUp(gateway, person);
  const before = await barbers();
  expect(await start()).toEqual([
    'The barbershop has users of its own already, so no user is added to try it as.',
  ]);
  expect(await barbers()).toEqual(before);
  const carl = sendJsonRequest(gateway, 'POST', '/authen/authen/signin', { username: 'carl', password });
  await expect(carl).rejects.toThrow('Invalid credentials.');
  await other.send('DELETE', `/authen/users/delete/${other.id}`);
});

/** Returns the chats and messages that `username` sees. */
async function seenBy(username: string): Promise<unknown[]> {
  const guest = await DemoClient.signIn(gateway, { username, password } as DemoUser);
  const chats = (await guest?.send('GET', '/chat/chats/overview')) as { id: number; with: DemoUser }[];
  return Promise.all(
    chats.map(async ({ id, with: { first_name } }) => {
      const messages = await guest?.send('GET', `/chat/chats/messages?id=${id}`);
      const typed = (messages as { text: string; user_id: number }[]).filter(({ user_id }) => user_id > 0);
      return [first_name, ...typed.map(({ text }) => text.slice(0, 11))];
    }),
  );
}

it('later starts complete the demo data after interrupted runs and lost responses', async () => {
  const { fetch } = globalThis;
  const asked = new Set<string>();
  let left = 0;
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    const answer = await fetch(url, init);
    if (left-- <= 0) return new Response('The end', { status: 500 });
    const request = `${init.method} ${url} ${init.body}`;
    if (asked.has(request)) return answer;
    asked.add(request);
    return new Response('', { status: 504 });
  });
  const outcomes: string[] = [];
  for (const requests of [5, 10, 15, 20, Number.POSITIVE_INFINITY]) {
    left = requests;
    const outcome = start().then(
      () => 'complete',
      () => 'cut off',
    );
    outcomes.push(await outcome);
  }
  vi.unstubAllGlobals();
  expect(outcomes).toEqual(['cut off', 'cut off', 'cut off', 'cut off', 'complete']);
  const all = [await barbers(), await seenBy('anna'), await seenBy('carl')];
  expect(all).toMatchObject([
    [
      { first_name: 'Rosa', rating: '4.8' },
      { first_name: 'Theo', rating: '4.5' },
      { first_name: 'Amara', rating: '4.2' },
      { first_name: 'Jun', rating: '0.0' },
    ],
    [
      ['Rosa', 'Hi Rosa, do', 'Morning! 10', 'The afterno', '14:00 then.', 'Bring it al'],
      ['Theo', 'Do you trim', 'I do. Tell '],
    ],
    [['Rosa', 'Can I come ']],
  ]);
  expect(await start()).toEqual([expect.stringContaining('/barbershop as anna, a customer, or rosa')]);
  expect([await barbers(), await seenBy('anna'), await seenBy('carl')]).toEqual(all);
  const rosa = await DemoClient.signIn(gateway, { username: 'rosa', password } as DemoUser);
  expect(await rosa?.send('GET', '/booking/appointments')).toMatchObject([
    { state: 'requested' },
    { state: 'confirmed' },
  ]);
});
