import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startTimeoutMs, systemConfigText, TestFolder } from '../testing/harness.ts';

/** Each example system end to end, through the gateway of one `holdfast up`. Nothing depends on speed. */

const instances = { 'echo-a': 1, 'toystore-order': 1, authen: 1, chat: 1, booking: 1 };
const folder = new TestFolder(
  systemConfigText(['echo', 'kvs', 'toystore', 'barbershop'], undefined, instances),
);
let gateway = '';

beforeAll(async () => {
  const up = folder.start(['up', '--no-demo']);
  await up.sees(/All \d+ are ready/, 3 * startTimeoutMs);
  gateway = `http://127.0.0.1:${(await folder.row('gateway')).port}`;
}, 240_000);

afterAll(() => folder.close());

async function send(method, path, body, headers = {}) {
  const response = await fetch(gateway + path, { method, headers, body: JSON.stringify(body) });
  return { ...(await response.json()), status: response.status };
}

/** A process that has just started on a slow machine may miss the deadline of its first requests. */
const warm = (path) => expect.poll(async () => (await send('GET', path)).status);

describe('through the gateway', () => {
  it('echo: B calls A', async () => {
    await warm('/echo-b/call-echo?msg=first').toBe(200);
    expect(await send('GET', '/echo-b/call-echo?msg=hi')).toMatchObject({ service_a: { echo: 'hi' } });
  });

  it('kvs: a stored value reaches every replica', async () => {
    await warm('/kvs-service/view').toBe(200);
    expect((await folder.run('kvs', 'put', 'toy', '"Tux"')).code).toBe(0);
    for (const replica of ['1', '2', '3']) {
      const read = async () => (await folder.run('kvs', 'get', 'toy', '--replica', replica)).out;
      await expect.poll(read).toContain('Tux');
    }
  });

  it('toystore: an order is stored and can be read', async () => {
    await warm('/toystore/products/Tux').toBe(200);
    await warm('/toystore/orders/12345').toBe(404);
    const { data } = await send('POST', '/toystore/orders', { name: 'Tux', quantity: 2 });
    const order = await send('GET', `/toystore/orders/${data.order_number}`);
    expect(order.data).toMatchObject({ name: 'Tux', quantity: 2 });
  });

  it('barbershop: a customer signs up and starts a chat with a barber', async () => {
    await warm('/authen/users/list/employee').toBe(200);
    const signIn = async (username, type) => {
      const user = { username, password: 'a long password', first_name: 'A', last_name: 'B', type };
      expect((await send('POST', '/authen/authen/signup', user)).status).toBe(201);
      return send('POST', '/authen/authen/signin', user);
    };
    const barber = await signIn('barber', 'employee');
    const { token } = await signIn('customer', 'customer');
    const headers = { authorization: `Bearer ${token}` };
    const chat = await send('POST', `/chat/chats/start?employee_id=${barber.user_id}`, {}, headers);
    expect(chat).toMatchObject({ status: 201, connect_url: expect.stringMatching(/^ws:/) });
  });
});
