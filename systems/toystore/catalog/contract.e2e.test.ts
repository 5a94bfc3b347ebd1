import { until } from 'holdfast/service/testing';
import { keyHeader } from 'holdfast/std';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CatalogProcess } from './testing/catalog-process.ts';

/** Tests every route of the contract, and invalid requests, against a real process. */

const key = 'the-key-of-the-cluster';
const withKey = { [keyHeader]: key };
let catalog: CatalogProcess;

beforeAll(async () => {
  catalog = await CatalogProcess.start();
});

afterAll(() => catalog?.remove());

const notFound = { error: { code: 404, message: 'product not found' } };
const unchanged = async (): Promise<void> => {
  const accounts = await catalog.accounts();
  expect(accounts.filter(({ taken, released }) => taken !== released)).toEqual([]);
};

describe('products', () => {
  it('products are looked up by name, with their exact price', async () => {
    const { status, body } = await catalog.ask('GET', '/products/Tux');
    expect([status, body]).toEqual([200, { data: { name: 'Tux', price: 15.99, quantity: 100 } }]);
    expect((await catalog.ask('GET', '/products/Tux/')).body).toEqual(body);
  });

  it('a product is also found by a name in the query', async () => {
    const { body } = await catalog.ask('GET', '/products/Tux');
    for (const query of ['Tux', 'Tux/', 'name=Tux', '%54ux'])
      expect((await catalog.ask('GET', `/product?${query}`)).body).toEqual(body);
    for (const path of ['/product', '/product?', '/product?tux'])
      expect(await catalog.ask('GET', path)).toMatchObject({ status: 404, body: notFound });
  });

  it('products are listed in the order of the file', async () => {
    const { status, body, text } = await catalog.ask('GET', '/products');
    const data = body.data as readonly { readonly name: string; readonly quantity: number }[];
    expect([status, data.length, data[0]]).toEqual([200, 21, { name: 'Tux', price: 15.99, quantity: 100 }]);
    expect(data.map(({ name }) => name).slice(-2)).toEqual(['Monopoly', 'Pen']);
    expect(text).toContain('{"name":"Elephant","price":29.9,"quantity":100}');
    expect((await catalog.ask('GET', '/products/')).body).toEqual(body);
  });

  it.each([
    ...[
      'tux',
      'Tux ',
      ' ',
      '/',
      'Tux/1',
      '../Tux',
      '"',
      "'; DROP TABLE products; --",
      '__proto__',
      'constructor',
    ],
    ...['Größe', '🎈', '\0', 'x'.repeat(10_000)],
  ])('product lookups return 404 for the unknown name %j', async (name) => {
    const { status, body } = await catalog.ask('GET', `/products/${encodeURIComponent(name)}`);
    expect([status, body]).toEqual([404, notFound]);
  });

  it('a lookup returns 404 for an empty name and 400 for invalid percent-encoding', async () => {
    expect((await catalog.ask('GET', '/products//')).status).toBe(404);
    expect((await catalog.ask('GET', '/products/%ff')).body.error).toMatchObject({ code: 400 });
    expect((await catalog.ask('GET', '/elsewhere')).body.error).toMatchObject({ code: 404 });
  });
});

describe('a purchase', () => {
  it('a purchase shows in GET /catalog.csv, which has the form of the catalog file', async () => {
    await catalog.take('csv', 'Clue', 3);
    const response = await fetch(`http://127.0.0.1:${catalog.port}/catalog.csv`);
    expect(response.headers.get('content-type')).toBe('text/csv; charset=utf-8');
    const text = await response.text();
    expect(text).toMatch(/^name,price,quantity\nTux,15.99,100\n.*\nClue,[\d.]+,97\n/);
    expect(text.trimEnd().split('\n')).toHaveLength(22);
    await catalog.release('csv');
  });

  it('a purchase takes stock once per request id and repeats the response for a retry', async () => {
    for (const id of [1, 'one', 0, Number.MAX_SAFE_INTEGER, 'ü"/\\ 🎈', 'x'.repeat(100)]) {
      const before = (await catalog.left('Uno')) as number;
      for (let time = 0; time < 2; time++) {
        const { status, body } = await catalog.take(id, 'Uno', 2);
        expect([status, body]).toEqual([200, { data: { request_id: id, name: 'Uno', quantity: 2 } }]);
      }
      expect(await catalog.left('Uno')).toBe(before - 2);
      expect((await catalog.release(id)).body).toEqual({ data: { request_id: id, released: true } });
      expect(await catalog.left('Uno')).toBe(before);
    }
  });

  it('an unknown product (404) or low stock (400) refuses a purchase and every retry', async () => {
    const tooMany = { error: { code: 400, message: 'not enough stock' } };
    expect((await catalog.take(10, 'Lego', 60)).status).toBe(200);
    for (const [id, quantity] of [
      [11, 41],
      [12, 1e30],
      [13, Number.MAX_SAFE_INTEGER + 1],
    ] as const) {
      const { status, body } = await catalog.take(id, 'Lego', quantity);
      expect([status, body]).toEqual([400, tooMany]);
    }
    const unknown = await catalog.take(14, 'x'.repeat(10_000), 1);
    expect([unknown.status, unknown.body]).toEqual([404, notFound]);
    await catalog.release(10);
    expect((await catalog.take(11, 'Lego', 1)).body).toEqual(tooMany);
    expect((await catalog.take(14, 'Lego', 1)).body).toEqual(notFound);
    expect(await catalog.left('Lego')).toBe(100);
  });

  it('a purchase returns 409 and takes no stock when its id was already released or settled', async () => {
    expect((await catalog.release(20)).body).toEqual({ data: { request_id: 20, released: false } });
    expect((await catalog.take(20, 'Tux', 1)).body.error).toMatchObject({ code: 409 });
    const settling = { settled_below: 30 };
    expect((await catalog.take(30, 'Tux', 1, settling)).status).toBe(200);
    expect((await catalog.take(29, 'Tux', 1)).body.error).toMatchObject({ code: 409 });
    const { status, body } = await catalog.release(29);
    expect([status, body]).toEqual([200, { data: { request_id: 29, released: false } }]);
    expect(await catalog.left('Tux')).toBe(99);
    const sameAsText = { data: { request_id: '30', name: 'Tux', quantity: 1 } };
    expect((await catalog.take('30', 'Tux', 1)).body).toEqual(sameAsText);
    await catalog.release('30');
    expect(await catalog.left('Tux')).toBe(100);
  });

  it.each([
    ...[0, -1, 1.5, '2', true, null, undefined, [], {}].map((quantity) => ({ quantity })),
    ...[undefined, null, 1, ['Tux'], {}].map((name) => ({ name })),
    ...[undefined, null, -1, 1.5, 1e30, true, '', 'x'.repeat(101), '\ud800', [], {}].map((request_id) => ({
      request_id,
    })),
    ...[-1, 1.5, '1', 1e30, null, true].map((settled_below) => ({ settled_below })),
  ])('a purchase with %j is 400 and takes nothing', async (wrong) => {
    const body = { request_id: 'wrong', name: 'Tux', quantity: 1, ...wrong };
    const told = await catalog.ask('POST', '/orders', body);
    expect([told.status, told.body]).toEqual([400, { error: { code: 400, message: expect.any(String) } }]);
    await unchanged();
  });

  it.each(['', '{', 'null', '[]', '7', '"Tux"', 'name=Tux&quantity=1', '{"__proto__":{"name":"Tux"}}'])(
    'a purchase with the body %j is 400',
    async (body) => {
      const told = await catalog.ask('POST', '/orders', body);
      expect([told.status, told.body.error]).toEqual([400, { code: 400, message: expect.any(String) }]);
      await unchanged();
    },
  );

  it('returns 413 for an oversized body, and the next request succeeds', async () => {
    const told = await catalog.take(1_000, 'x'.repeat(5_000_000), 1);
    expect([told.status, told.body.error]).toEqual([413, { code: 413, message: expect.any(String) }]);
    await unchanged();
  });
});

it('releasing an invalid request id returns 400', async () => {
  expect((await catalog.release('x'.repeat(101))).body.error).toMatchObject({ code: 400 });
});

describe('with a cluster key', () => {
  let guarded: CatalogProcess;
  beforeAll(async () => {
    guarded = await CatalogProcess.start({ env: { CLUSTER_KEY: key } });
  });
  afterAll(() => guarded?.remove());

  it('internal routes return 401 without the key, while products stay public', async () => {
    const order = { request_id: 1, name: 'Tux', quantity: 1 };
    expect((await guarded.ask('POST', '/orders', order, withKey)).status).toBe(200);
    for (const headers of [{}, { [keyHeader]: `${key}x` }, { [keyHeader]: '' }]) {
      const answers = [
        await guarded.ask('POST', '/orders', { ...order, request_id: 2 }, headers),
        await guarded.ask('DELETE', '/orders/1', undefined, headers),
        await guarded.ask('GET', '/ledger', undefined, headers),
      ];
      expect(answers.map(({ status }) => status)).toEqual([401, 401, 401]);
      expect(answers[0]?.body.error).toMatchObject({ code: 401 });
    }
    expect(await guarded.left('Tux')).toBe(99);
  });
});

it('restocks only the products that are low on stock', async () => {
  const stocked = await CatalogProcess.start({ toys: { Few: 12, Many: 12 }, env: { RESTOCK_MS: '100' } });
  try {
    await stocked.take(1, 'Few', 2);
    await stocked.take(2, 'Many', 1);
    await until(async () => (await stocked.left('Few')) === 100, 'there are enough again');
    const accounts = await stocked.accounts();
    expect(accounts).toEqual([
      { name: 'Few', initial: 12, restocked: 90, taken: 2, released: 0, withdrawn: 0, left: 100 },
      { name: 'Many', initial: 12, restocked: 0, taken: 1, released: 0, withdrawn: 0, left: 11 },
    ]);
    await stocked.kill();
    await stocked.start();
    expect(await stocked.accounts()).toEqual(accounts);
  } finally {
    await stocked.remove();
  }
});
