import * as zlib from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { acceptBodies, compressResponses } from '../index.ts';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';

let subject: ServiceUnderTest;
const long = 'compressible '.repeat(100);

beforeAll(async () => {
  subject = await startUnderTest({
    http(app) {
      acceptBodies(app, 'form', 'text');
      compressResponses(app);
      app.post('/', { bodyLimit: 10_000 }, ({ body }) => ({ body }));
      app.get('/', ({ query }, reply) => reply.headers(query as Record<string, string>).send(long));
      app.get('/short', () => 'short');
    },
  });
});
afterAll(() => subject.stop());

async function post(encoding: string, body: Buffer, type = 'application/json') {
  const headers = { 'content-encoding': encoding, 'content-type': type };
  const response = await fetch(subject.url('/'), { method: 'POST', headers, body: new Uint8Array(body) });
  return [response.status, await response.text()];
}

describe.each([
  ['gzip', zlib.gzipSync],
  ['deflate', zlib.deflateSync],
  ['deflate', zlib.deflateRawSync],
  ['br', zlib.brotliCompressSync],
  ['zstd', zlib.zstdCompressSync],
  ['br, GZIP', (text: string) => zlib.gzipSync(zlib.brotliCompressSync(text))],
])('a request body in %s', (encoding, encode) => {
  it('a compressed request body is decompressed, as JSON, a form or text', async () => {
    expect(await post(encoding, encode('{"a":"1"}'))).toEqual([200, '{"body":{"a":"1"}}']);
    expect(await post(encoding, encode('a=1'), 'application/x-www-form-urlencoded')).toEqual([
      200,
      '{"body":{"a":"1"}}',
    ]);
    expect(await post(encoding, encode('a'), 'text/plain')).toEqual([200, '{"body":"a"}']);
  });

  it("a compressed request body may expand to the route's limit and no further", async () => {
    expect(await post(encoding, encode('1'.padEnd(10_000)))).toEqual([200, '{"body":1}']);
    expect(await post(encoding, encode('1'.padEnd(10_001)))).toEqual([
      413,
      expect.stringContaining('10000 bytes'),
    ]);
  });

  it('a compressed request body is refused when it is truncated', async () => {
    expect(await post(encoding, encode('{"a":"1"}').subarray(0, -3))).toEqual([
      400,
      expect.stringMatching(/not valid \w+ data/),
    ]);
  });
});

it('refuses an unknown coding and names the supported ones', async () => {
  expect(await post('snappy', Buffer.from('{}'))).toEqual([
    415,
    expect.stringContaining('gzip, deflate, br, zstd'),
  ]);
});

it.each([
  ['gzip', '/', 'gzip'],
  ['gzip, deflate, br, zstd', '/', 'zstd'],
  ['gzip;q=0.5, deflate', '/', 'deflate'],
  ['*, zstd; q=0', '/', 'br'],
  ['identity', '/', null],
  ['gzip;q=0', '/', null],
  ['gzip', '/?content-type=image/png', null],
  ['gzip', '/?cache-control=no-transform', null],
  ['gzip', '/short', null],
])('with Accept-Encoding %s the response of %s is in %s', async (accepted, path, coding) => {
  const response = await fetch(subject.url(path), { headers: { 'accept-encoding': accepted } });
  expect(response.headers.get('content-encoding')).toBe(coding);
  expect(await response.text()).toBe(path === '/short' ? 'short' : long);
});

it('tells caches that a compressed response varies', async () => {
  const { headers } = await fetch(subject.url('/?vary=origin&etag="1"'));
  expect([headers.get('vary'), headers.get('etag')]).toEqual(['origin, accept-encoding', 'W/"1"']);
});
