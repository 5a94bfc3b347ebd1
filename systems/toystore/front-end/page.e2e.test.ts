import { get, type IncomingMessage } from 'node:http';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { limits as bounds } from './limits.ts';
import { FrontEndFixture } from './testing/store.ts';

/** Tests the web page's static files, and the event stream that keeps the page up to date. */

let store: FrontEndFixture;

beforeAll(async () => {
  store = await FrontEndFixture.start();
});

afterAll(() => store?.stop());

it.each([
  ['/', 'text/html; charset=utf-8'],
  ['/page/page.css', 'text/css; charset=utf-8'],
  ['/page/page.js', 'text/javascript; charset=utf-8'],
  ['/page/pending.js', 'text/javascript; charset=utf-8'],
  ['/page/icon.svg', 'image/svg+xml'],
])('GET %s has an ETag and a same-origin content security policy', async (path, type) => {
  const first = await store.frontEnd.ask('GET', path);
  expect([first.status, first.headers.get('content-type')]).toEqual([200, type]);
  expect(first.headers.get('content-security-policy')).toMatch(/^default-src 'none'; script-src 'self';/);
  const etag = first.headers.get('etag') as string;
  const again = await store.frontEnd.ask('GET', path, undefined, { 'if-none-match': etag });
  expect([again.status, again.text]).toEqual([304, '']);
});

it.each(['/page', '/page/', '/page/index.html', '/page/../limits.ts', '/favicon.ico'])(
  'GET %s returns 404',
  async (path) => {
    expect((await store.frontEnd.ask('GET', path)).status).toBe(404);
  },
);

it('the event stream sends the catalog, then changes, and ends when the service drains', async () => {
  await store.cached();
  const stream = await open();
  const told = textOf(stream);
  await expect.poll(told).toMatch(/^data: \{"data":\[\{"name":"Tux","price":15.99,"quantity":100\}.*\n\n$/);
  await store.catalog.sell('Tux', 1);
  await expect
    .poll(told)
    .toMatch(/\n\nevent: changed\ndata: \[\{"name":"Tux","price":15.99,"quantity":99\}\]\n\n$/);

  const later = await open();
  await expect
    .poll(textOf(later))
    .toMatch(/^data: \{"data":\[\{"name":"Tux","price":15.99,"quantity":99\},/);
  later.destroy();

  store.catalog.products.set('Drum', { price: 5, quantity: 2 });
  await store.catalog.sell('Drum', 1);
  await expect.poll(told).toMatch(/\n\ndata: \{"data":\[\{"name":"Tux".*"Drum".*\n\n$/);

  await store.catalog.stop();
  await expect.poll(told).toMatch(/event: away\ndata:\n\n$/);
  await store.catalog.start();
  await expect.poll(told).toMatch(/"quantity":99[^\n]*\n\n$/);

  const ended = new Promise((resolve) => stream.once('end', resolve));
  expect(await store.frontEnd.stop()).toBe(0);
  await ended;
  await store.frontEnd.start();
});

it('refuses event streams beyond the limit with 503', async () => {
  const streams = await Promise.all(Array.from({ length: bounds.pagesMax }, open));
  const refused = await store.frontEnd.ask('GET', '/page/catalog');
  expect([refused.status, refused.headers.get('retry-after')]).toEqual([503, '5']);
  for (const stream of streams) stream.destroy();
  await expect
    .poll(async () => {
      const stream = await open();
      stream.destroy();
      return stream.statusCode;
    })
    .toBe(200);
});

function open(): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    get(`${store.frontEnd.url}/page/catalog`, { agent: false }, resolve).on('error', reject);
  });
}

function textOf(stream: IncomingMessage): () => string {
  let text = '';
  stream.setEncoding('utf8').on('data', (chunk: string) => {
    text += chunk;
  });
  return () => text;
}
