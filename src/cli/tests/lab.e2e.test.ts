import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../application/service/testing/index.ts';
import type { TestProcess } from '../../foundation/host/testing/index.ts';
import type { ProcessStatusRow } from '../../operations/control/index.ts';
import { fixtureConfigText, systemConfigText, TestFolder } from '../testing/harness.ts';

describe.each([
  ['up --lab', true],
  ['up', false],
])('holdfast %s', (command, isLab) => {
  let folder: TestFolder;
  let up: TestProcess;
  let rows: ProcessStatusRow[];

  const addressOf = (name) => `127.0.0.1:${rows.find(({ service }) => service === name).port}`;

  async function send(service, method, path, body, headers = {}) {
    const options = { method, headers, body: JSON.stringify(body) };
    const response = await fetch(`http://${addressOf(service)}${path}`, options);
    return { status: response.status, body: await response.json() };
  }
  const statusOf = async (...request) => (await send(...request)).status;

  beforeAll(async () => {
    // authen keeps its two instances, because the gateway never ejects the last one.
    const instances = { kvs: 1, 'toystore-order': 1, chat: 1, booking: 1 };
    const systems = ['kvs', 'toystore', 'barbershop'];
    folder = new TestFolder(
      systemConfigText(systems, 'collector: false, console: { port: 0 },', instances),
    );
    up = await folder.up([...command.split(' ').slice(1), '--no-demo'], { SLEEP_DURATION_S: '5' });
    rows = await folder.rows();
    expect(await statusOf('toystore', 'POST', '/orders', { name: 'Fox', quantity: 2 })).toBe(200);
  });

  afterAll(() => folder?.close());

  it('warns only in a lab', () => {
    expect(up.out.includes('Warning: with --lab')).toBe(isLab);
  });

  it.each([
    ['toystore', 'POST', '/invalidation/Tux', undefined],
    ['toystore-catalog', 'POST', '/orders?Tux?1', undefined],
    ['toystore-catalog', 'POST', '/orders', { toy_name: 'Tux', quantity: 1 }],
    ['toystore-catalog', 'POST', '/orders', { request_id: 'a', name: 'Tux', quantity: 1 }],
    ['toystore-order', 'POST', '/orders', { name: 'Tux', quantity: 1 }],
    ['toystore-order', 'POST', '/orders', { toy_name: 'Tux', quantity: 1 }],
    ['toystore-order', 'GET', '/orders/0', undefined],
    ['toystore-order', 'GET', '/orders?order_number=0', undefined],
    ['toystore-order', 'GET', '/synchronize', undefined],
  ])('%s accepts %s %s %j without the key only in a lab', async (service, method, path, body) => {
    expect(await statusOf(service, method, path, body)).toBe(isLab ? 200 : 401);
  });

  it("a lab client's request ids do not meet those of the order service", async () => {
    const take = { request_id: 1, name: 'Pen', quantity: 5, settled_below: Number.MAX_SAFE_INTEGER };
    for (const _ of ['first', 'repeated'])
      expect(await statusOf('toystore-catalog', 'POST', '/orders', take)).toBe(isLab ? 200 : 401);

    expect(await statusOf('toystore', 'POST', '/orders', { name: 'Pen', quantity: 1 })).toBe(200);
    expect((await send('toystore', 'GET', '/products/Pen')).body.data.quantity).toBe(isLab ? 94 : 99);
  });

  it('kvs changes its view without the key only in a lab', async () => {
    const replica = { 'socket-address': `127.0.0.1:${await freePort()}` };
    expect(await statusOf('kvs', 'PUT', '/view', replica)).toBe(isLab ? 201 : 401);
    expect(await statusOf('kvs', 'DELETE', '/view', replica)).toBe(isLab ? 200 : 401);
  });

  it('orders have the original fields and statuses only in a lab', async () => {
    const originalFields = isLab ? { 'Toy name': 'Fox', Quantity: 2 } : {};
    const order = { number: 0, name: 'Fox', quantity: 2, price: 12.99, ...originalFields };
    const error = { code: isLab ? 400 : 404, message: 'order not found' };

    for (const service of isLab ? ['toystore', 'toystore-order'] : ['toystore']) {
      expect((await send(service, 'GET', '/orders/0')).body.data).toEqual(order);
      expect(await send(service, 'GET', '/orders/99')).toMatchObject({
        status: error.code,
        body: { error },
      });
    }
  });

  it('the barbershop believes X-User only in a lab', async () => {
    const login = { username: 'anna', password: 'a long secret' };
    await send('gateway', 'POST', '/authen/authen/signup', {
      ...login,
      first_name: 'A',
      last_name: 'B',
      user_type: 'customer',
    });
    const { body } = await send('gateway', 'POST', '/authen/authen/signin', login);

    const headers = { 'x-user': String(body.user_id) };
    expect(await statusOf('gateway', 'GET', '/chat/chats/list/my', undefined, headers)).toBe(
      isLab ? 200 : 401,
    );
  });

  it('the registry accepts /register without the key only in a lab', async () => {
    const instance = { host: addressOf('chat'), type: 'spareService' };
    expect(await statusOf('registry', 'POST', '/register', instance)).toBe(isLab ? 200 : 401);
  });

  it('one slow request trips a circuit only in a lab', async () => {
    expect(await statusOf('gateway', 'GET', '/authen/utilities/sleepy')).toBe(504);
    await up.sees(/Attempt 2 - .*sleepy/);
    expect(up.out.includes('Tripped the circuit for authen')).toBe(isLab);
  });

  it.each([
    ['console', 'GET', '/api/systems'],
    ['kvs', 'POST', '/_holdfast/faults'],
    ['toystore', 'GET', '/cache'],
    ['toystore-catalog', 'DELETE', '/orders/1'],
    ['toystore-catalog', 'GET', '/ledger'],
  ])('%s always guards %s %s', async (service, method, path) => {
    expect(await statusOf(service, method, path)).toBe(401);
  });

  it('a page of another site can never take stock', async () => {
    const headers = { origin: 'https://other.example', 'sec-fetch-site': 'cross-site' };
    expect(await statusOf('toystore-catalog', 'POST', '/orders?Tux?1', undefined, headers)).toBe(
      isLab ? 403 : 401,
    );
  });

  it('chat trusts no caller before it has reached authen, which may have refused the lab', async () => {
    const listChats = () => statusOf('chat', 'GET', '/chats/list/all');
    expect(await listChats()).toBe(isLab ? 200 : 401);
    await folder.run('stop', 'authen');
    expect(await listChats()).toBe(isLab ? 200 : 401);

    await folder.run('restart', 'chat');
    rows = await folder.rows();
    expect(await listChats()).toBe(isLab ? 503 : 401);
  });
});

it('up --lab stops everything if a service refuses to start', async () => {
  const folder = new TestFolder(
    fixtureConfigText("shop: { main: new URL('./shop.mjs', import.meta.url), port: 0 }"),
  );
  onTestFinished(() => folder.close());
  folder.write('shop.mjs', 'process.exit(1);');

  const { code, out } = await folder.run('up', '--lab');
  expect(out).toContain('shop-1 did not start with --lab: stopping.');
  expect(code).toBe(1);
});
