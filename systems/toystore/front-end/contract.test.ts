import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FrontEndFixture } from './testing/store.ts';

/** Tests the front end's responses, route by route. */

let store: FrontEndFixture;
const ask: FrontEndFixture['frontEnd']['ask'] = (...asked) => store.frontEnd.ask(...asked);
const tux = { status: 'success', data: { name: 'Tux', price: 15.99, quantity: 100 } };
const strange = 'a/b c%2F+?ü';

beforeAll(async () => {
  store = await FrontEndFixture.start({ CLUSTER_KEY: 'secret' });
});

afterAll(() => store?.stop());

const refused = (status: number, message: unknown = expect.stringMatching(/\w/)) => ({
  status,
  body: { status: 'error', error: { code: status, message } },
});

describe('a product', () => {
  it.each([
    '/products/Tux',
    '/products/Tux/',
    '/products/T%75x',
    '/product/Tux',
    '/product/Tux/',
    '/product?name=Tux',
    '/product/?name=Tux',
    '/product?name=Tux/',
    '/product?x=1&name=Tux',
    '/product?Tux',
    '/product?Tux/',
    '/product/?Tux',
    '/product?T%75x&x=1',
    '/lookup?toy_name=Tux',
    '/lookup/?x=1&toy_name=T%75x',
  ])('a product is returned by GET %s', async (target) => {
    expect(await ask('GET', target)).toMatchObject({ status: 200, body: tux });
    expect((await ask('GET', target, 'no JSON')).text).toBe(JSON.stringify(tux));
  });

  it.each([
    `/products/${encodeURIComponent(strange)}`,
    `/product/${encodeURIComponent(strange)}/`,
    `/product?name=${encodeURIComponent(strange)}`,
    `/product?${encodeURIComponent(strange)}`,
    '/product?name=a%2Fb+c%252F%2B%3F%C3%BC',
  ])('a product is found with special characters in its name: %s', async (target) => {
    expect((await ask('GET', target)).body).toEqual({
      status: 'success',
      data: { name: strange, price: 1, quantity: 1 },
    });
  });

  it.each([
    ...['/products/tux', '/products/Tux%20', '/products/%20', '/products//', '/products/Tux%2F'],
    ...['/product', '/product/', '/product?', '/product?name=', '/product?name=tux&Tux', '/product//'],
    ...[
      "/products/'%20OR%201=1;--",
      '/products/%00',
      '/products/__proto__',
      `/products/${'x'.repeat(10_000)}`,
    ],
  ])('a product is not found at %s', async (target) => {
    expect(await ask('GET', target)).toMatchObject(refused(404, 'product not found'));
  });

  it.each(['/products', '/products/'])('a product is listed with all others by GET %s', async (target) => {
    const { status, body } = await ask('GET', target);
    expect(status).toBe(200);
    expect(body.data).toHaveLength(3);
    expect(body).toMatchObject({ data: [tux.data, { name: 'Lego' }, { name: strange }] });
  });
});

it.each([
  ...['GET /orders', 'GET /nothing', 'GET /products/Tux/more', 'GET /products///', 'GET /Products/Tux'],
  ...['POST /products', 'PUT /orders', 'DELETE /products/Tux', 'PATCH /orders/0', 'PROPFIND /'],
  ...[
    'POST /orders//',
    'GET /lookup',
    'GET /lookup?toy_name=Nope',
    'POST /orders/Tux/1/2',
    'GET /invalidation/Tux',
    'POST /invalidation',
    'POST /cache',
  ],
])('an unknown route or product returns 404: %s', async (line) => {
  const [method, target] = line.split(' ') as [string, string];
  expect(await ask(method, target)).toMatchObject(refused(404));
});

describe('a purchase', () => {
  it.each([
    ['/orders', { name: 'Tux', quantity: 2 }],
    ['/orders/', { name: 'Tux', quantity: 2 }],
    ['/orders', { quantity: 2, name: 'Tux', more: true }],
    ['/order', { toy: 'Tux', quantity: 2 }],
    ['/order/', { toy: 'Tux', quantity: 2 }],
    ['/orders/Tux', { quantity: 2 }],
    ['/orders/T%75x/', { quantity: 2 }],
    ['/orders/Tux/2', undefined],
    ['/orders/Tux/2/', undefined],
    ['/orders/Tux/2', { name: 'Lego', quantity: 1 }],
    ['/orders/T%75x/2', 'no JSON'],
  ])('a purchase is placed by POST %s %j', async (target, body) => {
    const number = store.orders.orders.length;
    const bought = await ask('POST', target, body);
    expect(bought).toMatchObject({
      status: 200,
      text: `{"status":"success","data":{"order_number":${number}}}`,
    });
    const order = { number, name: 'Tux', quantity: 2 };
    expect((await ask('GET', `/orders/${number}`)).body).toEqual({ status: 'success', data: order });
  });

  it.each([
    [403, { origin: 'https://other.example' }],
    [403, { origin: 'null' }],
    [403, { origin: 'http://127.0.0.1:1', 'sec-fetch-site': 'same-site' }],
    [403, { 'sec-fetch-site': 'cross-site' }],
    [200, { origin: 'https://shop.example', 'sec-fetch-site': 'same-origin' }],
    [200, { origin: 'http://shop.example:8000', 'x-forwarded-host': 'shop.example:8000' }],
    [200, { origin: 'https://other.example', 'x-holdfast-allowed-origin': 'https://other.example' }],
  ])('a purchase from a browser returns %i with the headers %j', async (status, headers) => {
    const before = store.orders.orders.length;
    const targets = ['/orders', '/order', '/orders/Tux', '/orders/Tux/1'];
    for (const target of targets) {
      const body = { name: 'Tux', toy: 'Tux', quantity: 1 };
      expect((await ask('POST', target, body, { 'content-type': 'text/plain', ...headers })).status).toBe(
        status,
      );
    }
    expect(store.orders.orders.length - before).toBe(status === 200 ? targets.length : 0);
  });

  it('a purchase is read as JSON whatever its Content-Type', async () => {
    for (const type of [
      'text/plain',
      'application/x-www-form-urlencoded',
      'nonsense',
      'application/json',
    ]) {
      const headers = { 'content-type': type };
      expect((await ask('POST', '/orders', { name: 'Tux', quantity: 1 }, headers)).status).toBe(200);
    }
  });

  it('a purchase with an oversized header returns 431, never a server error', async () => {
    const statuses: number[] = [];
    for (let length = 97_900; length < 98_300; length += 20) {
      const headers = { 'idempotency-key': 'x'.repeat(length) };
      statuses.push((await ask('POST', '/orders', { name: 'Tux', quantity: 1 }, headers)).status);
    }
    expect(statuses).toContain(431);
    expect(Math.max(...statuses)).toBeLessThan(500);
  });

  it('a purchase is deduplicated by its Idempotency-Key, or gets a random key without one', async () => {
    const headers = { 'idempotency-key': 'one "two" 3' };
    const body = { name: 'Tux', quantity: 1 };
    const first = await ask('POST', '/orders', body, headers);
    expect((await ask('POST', '/orders', body, headers)).text).toBe(first.text);
    expect((await ask('POST', '/orders/Tux/1', undefined, headers)).text).toBe(first.text);
    await ask('POST', '/orders', body);
    await ask('POST', '/orders', body, { 'idempotency-key': '' });
    const keys = store.orders.asked.slice(-2).map(({ key }) => key);
    expect(new Set(keys).size).toBe(2);
    expect(keys.join()).toMatch(/^[\w-]{22},[\w-]{22}$/);
  });

  it('a purchase is forwarded to the order service with the cluster key', () => {
    expect(new Set(store.orders.asked.map(({ clusterKey }) => clusterKey))).toEqual(new Set(['secret']));
  });

  it('a purchase returns 404 for an unknown product and 400 for insufficient stock', async () => {
    const unknown = refused(404, 'product not found');
    expect(await ask('POST', '/orders', { name: 'Nope', quantity: 1 })).toMatchObject(unknown);
    expect(await ask('POST', '/orders/Nope/1')).toMatchObject(unknown);
    const scarce = refused(400, 'not enough stock');
    for (const quantity of [101, 1e15, 1e30, 1.7e308]) {
      expect(await ask('POST', '/orders', { name: 'Tux', quantity })).toMatchObject(scarce);
    }
    expect(await ask('POST', `/orders/Tux/${'9'.repeat(400)}`)).toMatchObject(scarce);
  });

  it.each([
    ['/orders/Tux', undefined],
    ['/orders/Tux', { quantity: 0 }],
    ['/order', { toy: 'Tux' }],
    ['/order', { quantity: 1 }],
  ])('a purchase returns 400 for POST %s %j', async (target, body) => {
    expect(await ask('POST', target, body)).toMatchObject(refused(400));
  });

  it('a purchase returns 503 when the order service abandons it', async () => {
    const told = await ask('POST', '/orders', { name: 'Abandoned', quantity: 1 });
    expect(told).toMatchObject(refused(503, 'the order was given up'));
  });

  it.each([
    ...['{"name":"Tux"}', '{"name":"Tux","quantity":0}', '{"name":"Tux","quantity":-1}'],
    ...['{"name":"Tux","quantity":1.5}', '{"name":"Tux","quantity":"2"}', '{"name":"Tux","quantity":true}'],
    ...[
      '{"name":"Tux","quantity":null}',
      '{"name":"Tux","quantity":[1]}',
      '{"name":"Tux","quantity":1e999}',
    ],
    ...[
      '{"quantity":1}',
      '{"name":7,"quantity":1}',
      '{"name":null,"quantity":1}',
      '{}',
      '[]',
      'null',
      '7',
      '"x"',
    ],
    ...[
      '',
      '{',
      'name=Tux&quantity=1',
      '{"name":"Tux","quantity":1}}',
      '{"__proto__":{},"name":"Tux","quantity":1}',
    ],
  ])('a purchase returns 400 for the body %s', async (body) => {
    const before = store.orders.asked.length;
    expect(await ask('POST', '/orders', body)).toMatchObject(refused(400));
    expect(store.orders.asked).toHaveLength(before);
  });

  it.each(['0', '-1', '1.5', 'two', '1e3', '%20', '+1', '0x1'])(
    'a purchase returns 400 for the quantity %s',
    async (quantity) => {
      const before = store.orders.asked.length;
      expect(await ask('POST', `/orders/Tux/${quantity}`)).toMatchObject(refused(400));
      expect(store.orders.asked).toHaveLength(before);
    },
  );

  it('a purchase returns 413 for an oversized body', async () => {
    const name = 'x'.repeat(64 * 1024);
    expect(await ask('POST', '/orders', { name, quantity: 1 })).toMatchObject(refused(413));
  });
});

describe('an order', () => {
  it.each([
    '/orders/0',
    '/orders/0/',
    '/order/0',
    '/order/0/',
    '/order?0',
    '/order/?0',
    '/order?0/',
    '/orders/00',
  ])('an order is returned by GET %s', async (target) => {
    expect((await ask('GET', target, '{')).body).toMatchObject({ data: { number: 0, name: 'Tux' } });
  });

  it.each(['999999', '-1', '1e99', '1.5', '9'.repeat(400), '-0', '1e0'])(
    'an order lookup returns 404 for the unknown number %s',
    async (number) => {
      const unknown = refused(404, 'order not found');
      expect(await ask('GET', `/orders/${number}`)).toMatchObject(unknown);
      expect(await ask('GET', `/order?${number}`)).toMatchObject(unknown);
    },
  );

  it.each(['abc', '%20', 'NaN', 'Infinity', '0x10', '1,5', "0'--", '1%2F', '%D9%A1'])(
    'an order lookup returns 400 for the invalid number %s',
    async (text) => {
      expect(await ask('GET', `/orders/${text}`)).toMatchObject(refused(400));
      expect(await ask('GET', `/order?${text}`)).toMatchObject(refused(400));
    },
  );

  it('an order lookup returns 404 without a number', async () => {
    for (const target of ['/order', '/order/', '/order?', '/orders//']) {
      expect(await ask('GET', target)).toMatchObject(refused(404, 'order not found'));
    }
  });
});

describe('an internal route', () => {
  it.each(['GET /cache', 'GET /cache/', 'POST /invalidation/Tux', 'POST /invalidation/Tux/'])(
    'an internal route requires the cluster key: %s',
    async (line) => {
      const [method, target] = line.split(' ') as [string, string];
      for (const headers of [{}, { 'x-holdfast-key': 'wrong' }]) {
        expect(await ask(method, target, undefined, headers)).toMatchObject(refused(401));
      }
      expect((await ask(method, target, undefined, { 'x-holdfast-key': 'secret' })).status).toBe(200);
    },
  );
});
