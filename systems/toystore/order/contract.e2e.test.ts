import { isDeepStrictEqual } from 'node:util';
import { type ServiceProcess, type ServiceResponse, until } from 'holdfast/service/testing';
import { keyHeader } from 'holdfast/std';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ToystoreUnderTest } from '../testing/toystore.ts';

const key = { [keyHeader]: 'a-key' };
let store: ToystoreUnderTest;
let replica: ServiceProcess;

beforeAll(async () => {
  store = await ToystoreUnderTest.start({
    toys: { Tux: 1_000, '"Lego, ""large"""': 5 },
    env: { CLUSTER_KEY: 'a-key' },
  });
  replica = store.replica(1);
  for (const { name, quantity } of orders) expect((await buy({ name, quantity })).status).toBe(200);
});

afterAll(() => store?.stop());

function buy(body: unknown, headers: Readonly<Record<string, string>> = {}): Promise<ServiceResponse> {
  return store.askLeader('POST', '/orders', body, { ...key, ...headers });
}

/** Returns the last order number once all replicas agree. */
async function lastNumber(): Promise<unknown> {
  await store.exports();
  return (await replica.ask('GET', '/get_last_order_number')).body.order_number;
}

const orders = [
  { number: 0, name: 'Tux', quantity: 1 },
  { number: 1, name: 'Lego, "large"', quantity: 2 },
  { number: 2, name: 'Tux', quantity: 3 },
];

describe('the public routes of an order replica', () => {
  it.each(['/ping', '/ping/'])('GET %s reports that the service is responsive', async (path) => {
    const { status, body } = await replica.ask('GET', path);
    expect([status, body]).toEqual([200, { message: 'Order service is responsive' }]);
  });

  it('GET /leader returns the leader id and the term', async () => {
    const { body } = await replica.ask('GET', '/leader');
    expect(body).toEqual({ leader_id: expect.any(Number), term: expect.any(Number) });
  });

  it('the public routes return the last order number and the orders after a given number', async () => {
    expect(await lastNumber()).toBe(2);
    const missed = async (after: string) => (await replica.ask('GET', `/get_missed_orders/${after}`)).body;
    expect(await missed('-1')).toEqual({ orders });
    expect(await missed('0')).toEqual({ orders: orders.slice(1) });
    expect(await missed('2')).toEqual({ orders: [] });
    expect(await missed('999999999999999')).toEqual({ orders: [] });
  });

  it.each(['x', '1.5', '1e99', '%20'])('GET /get_missed_orders/%s returns 400', async (text) => {
    const { status, body } = await replica.ask('GET', `/get_missed_orders/${text}`);
    expect([status, body]).toEqual([
      400,
      { error: { code: 400, message: 'the order number must be a number' } },
    ]);
  });

  it('GET /orders.csv is identical on every replica', async () => {
    const expected = 'number,name,quantity\n0,Tux,1\n1,"Lego, ""large""",2\n2,Tux,3\n';
    expect(await store.exports()).toEqual([expected, expected, expected]);
    const { headers } = await replica.ask('GET', '/orders.csv');
    expect(headers.get('content-type')).toBe('text/csv; charset=utf-8');
  });
});

describe('the internal routes of the order leader', () => {
  it.each(['/orders/1', '/orders?order_number=1', '/orders/?order_number=1/'])(
    'GET %s returns the order',
    async (path) => {
      const { status, body } = await store.askLeader('GET', path, undefined, key);
      expect([status, body]).toEqual([200, { data: { ...orders[1], price: 15.99 } }]);
    },
  );

  it.each([
    ['999', 404, 'order not found'],
    ['-1', 404, 'order not found'],
    ['1e99', 404, 'order not found'],
    ['abc', 400, 'the order number must be a number'],
  ])('GET /orders/%s returns %i', async (number, code, message) => {
    const { status, body } = await store.askLeader('GET', `/orders/${number}`, undefined, key);
    expect([status, body]).toEqual([code, { error: { code, message } }]);
  });

  it.each([
    [{ name: 'Nothing', quantity: 1 }, 404, 'product not found'],
    [{ name: 'x'.repeat(10_000), quantity: 1 }, 404, 'product not found'],
    [{ name: "'; DROP TABLE toys; --", quantity: 1 }, 404, 'product not found'],
    [{ name: 'Tux', quantity: 1_001 }, 400, 'not enough stock'],
    [{ toy_name: 'Tux', quantity: 1_001 }, 400, 'not enough stock'],
    [{ name: 'Tux', quantity: 1e30 }, 400, 'not enough stock'],
    [{ name: 'Tux', quantity: 0 }, 400, 'quantity must be a whole number, 1 or more'],
    [{ name: 'Tux', quantity: -1 }, 400, 'quantity must be a whole number, 1 or more'],
    [{ name: 'Tux', quantity: 1.5 }, 400, 'quantity must be a whole number, 1 or more'],
    [{ name: 'Tux', quantity: '2' }, 400, 'quantity must be a whole number, 1 or more'],
    [{ name: 'Tux', quantity: true }, 400, 'quantity must be a whole number, 1 or more'],
    [{ name: 'Tux' }, 400, 'quantity must be a whole number, 1 or more'],
    [{ quantity: 1 }, 400, 'name must be a text'],
    [[], 400, expect.stringContaining('JSON object')],
    ['{', 400, expect.stringContaining('not JSON')],
  ])('POST /orders with %j returns %i', async (wish, code, message) => {
    const { status, body } = await buy(wish);
    expect([status, body]).toEqual([code, { error: { code, message } }]);
    expect(await lastNumber()).toBe(2);
  });

  it.each([
    ['POST', '/orders', { name: 'Tux', quantity: 5_000 }],
    ['GET', '/orders/0', undefined],
  ])('followers name the leader in response to %s %s', async (method, path, body) => {
    const isSaid = async (): Promise<boolean> => {
      const answers = await Promise.all(store.replicas.map((each) => each.ask(method, path, body, key)));
      const led = answers.findIndex(({ status }) => status !== 421);
      const leader = { id: led + 1, address: store.replicas[led]?.address };
      const error = { code: 421, message: `replica ${led + 1} leads` };
      return answers.filter((answer) => isDeepStrictEqual(answer.body, { error, leader })).length === 2;
    };
    await until(isSaid, 'both followers name the third one');
    expect(await lastNumber()).toBe(2);
  });

  it.each([{}, { [keyHeader]: 'another-key' }])(
    'the internal routes return 401 without the cluster key: %j',
    async (headers) => {
      const bought = await store.askLeader('POST', '/orders', { name: 'Tux', quantity: 1 }, headers);
      const looked = await store.askLeader('GET', '/orders/0', undefined, headers);
      expect([bought.status, looked.status]).toEqual([401, 401]);
      expect(await lastNumber()).toBe(2);
    },
  );
});

describe('an Idempotency-Key', () => {
  it('an Idempotency-Key deduplicates concurrent and later requests into one order', async () => {
    const header = { 'idempotency-key': 'only once' };
    const ask = async () => (await buy({ name: 'Tux', quantity: 1 }, header)).body;
    const answers = await Promise.all([ask(), ask(), ask()]);
    expect([...answers, await ask()]).toEqual(Array(4).fill({ data: { order_number: 3 } }));
  });

  it('an Idempotency-Key can be reused after its order was refused', async () => {
    const header = { 'idempotency-key': 'a second chance' };
    expect((await buy({ name: 'Tux', quantity: 5_000 }, header)).status).toBe(400);
    expect((await buy({ name: 'Tux', quantity: 1 }, header)).body).toEqual({
      data: { order_number: 4 },
    });
  });
});

const form = { ...key, 'content-type': 'application/x-www-form-urlencoded' };

describe('the classic replication requests', () => {
  it.each(['/leaderselection', '/inform_replica/'])('POST %s confirms the elected leader', async (path) => {
    await until(async () => (await store.leader()) === store.replica(3), 'replica 3 leads');
    const confirmed = { status: 200, body: { message: 'Replica 3 is the leader' } };

    expect(await replica.ask('POST', path, { leader_id: '3' }, key)).toMatchObject(confirmed);
    expect(await replica.ask('POST', path, 'leader_id=3&message=You+win', form)).toMatchObject(confirmed);
    expect((await replica.ask('POST', path, 'leader_id=three', form)).status).toBe(400);
    expect((await replica.ask('POST', path, { leader_id: 3 })).status).toBe(401);
  });

  it.each([
    ['order_number=2&toy_name=Tux&quantity=3', 200],
    ['{"order_number":2,"name":"Tux","quantity":3}', 200],
    ['order_number=2&name=Tux&quantity=4', 409],
    ['order_number=2&name=Uno&quantity=3', 409],
    ['order_number=5&name=Tux&quantity=1', 409],
    ['order_number=-1&name=Tux&quantity=1', 409],
    ['name=Tux&quantity=1', 400],
    ['{"order_number":', 400],
    ['', 400],
  ])('POST /replicate_order %s responds %i, and stores nothing', async (body, status) => {
    expect((await replica.ask('POST', '/replicate_order', body, form)).status).toBe(status);
    expect(await lastNumber()).toBe(4);
  });
});

describe('the other forms of a purchase', () => {
  it.each([
    ['/orders/Tux/2', undefined, 200],
    ['/orders?Lego%2C+%22large%22/1/', undefined, 200],
    ['/orders?source=mail', 'toy_name=Tux&quantity=2', 200],
    ['/orders/Tux/1.5', undefined, 400],
    ['/orders?Tux/0', undefined, 400],
    ['/orders?%zz/1', undefined, 400],
    ['/orders/Nothing/1', undefined, 404],
  ])('POST %s %s responds %i', async (target, body, status) => {
    expect((await store.askLeader('POST', target, body, form)).status).toBe(status);
  });

  it('the catalog takes a form, and neither service takes one from another origin', async () => {
    const body = 'toy_name=Tux&quantity=2';
    const taken = await store.catalog.ask('POST', '/orders', body, form);
    expect(taken.body).toEqual({ data: { name: 'Tux', quantity: 2 } });

    for (const service of [store.catalog, replica]) {
      const response = await service.ask('POST', '/orders', body, { ...form, origin: 'http://other.test' });
      expect(response.status).toBe(403);
    }
  });
});

describe('after replicas have crashed', () => {
  it('GET /synchronize responds once a restarted replica has the orders that it missed', async () => {
    await replica.kill();
    const missed = (await buy({ toy_name: 'Tux', quantity: 1 })).body.data;
    await replica.start();

    for (const each of store.replicas) {
      const response = await each.ask('GET', '/synchronize', undefined, key);
      expect(response).toMatchObject({ status: 200, body: { message: expect.any(String) } });
      expect((await each.ask('GET', '/get_last_order_number')).body).toEqual(missed);
    }
  });

  it('the last live replica serves the orders that it has, and never reports one as missing', async () => {
    await Promise.all([store.replica(2).kill(), store.replica(3).kill()]);

    const [known, unknown, synchronized] = await Promise.all([
      store.frontEnd.ask('GET', '/orders/2'),
      store.frontEnd.ask('GET', '/orders/999'),
      replica.ask('GET', '/synchronize', undefined, key),
    ]);
    expect(known.body).toEqual({ status: 'success', data: { ...orders[2], price: 15.99 } });
    expect([unknown.status, synchronized.status]).toEqual([503, 503]);
  });
});
