import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { startService } from '../../application/service/index.ts';
import { RawConnection } from '../../application/service/testing/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { createLogger } from '../../foundation/telemetry/index.ts';
import { fixedConfigSource } from './config/index.ts';
import { gatewayService } from './service.ts';
import { addCleanup, startHttpUpstream, waitForTextOnConnection } from './testing/stage.ts';

let folder: string;
let address: string;
let port: number;
let logged: string[];
const contentSecurityPolicy = {
  'script-src': ['https://js.example'],
  'frame-ancestors': ['https://host.example'],
  'worker-src': ['blob:'],
};
const large = 'x'.repeat(3_000_000);

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-pages-'));
  addCleanup(() => rmSync(folder, { recursive: true }));
  const behind = await startHttpUpstream((request, response) => response.end(`service ${request.url}`));
  const source = fixedConfigSource({
    routes: [
      { prefix: '/shop/api', service: 'shop' },
      { prefix: '/', service: 'shop' },
    ],
    pages: [{ prefix: '/shop', files: join(folder, 'built'), contentSecurityPolicy }],
  });
  logged = [];
  const write = (line: string): unknown => logged.push(line);
  const log = createLogger({ format: 'text', level: 'warn', service: 'gateway', write });
  const service = await startService(
    { ...gatewayService(source), addresses: () => ({ shop: `http://127.0.0.1:${behind.port}` }) },
    { host: nodeHost({ faultsAllowed: false }), env: { HOLDFAST_REGISTRY: 'none' }, log },
  );
  addCleanup(() => service.drain(100));
  ({ address, port } = service);
});

function build(): void {
  mkdirSync(join(folder, 'built'));
  writeFileSync(join(folder, 'built/index.html'), '<!doctype html>');
  writeFileSync(join(folder, 'built/large.txt'), large);
}

async function ask(path: string, options?: RequestInit): Promise<[number, string]> {
  const reply = await fetch(address + path, options);
  return [reply.status, await reply.text()];
}

it('returns 503 for a static page until it is built, then serves it', async () => {
  const [status, text] = await ask('/shop');
  expect([status, JSON.parse(text).error.message]).toEqual([
    503,
    "The page at /shop has not been built, or cannot be read: see the gateway's log.",
  ]);
  build();
  expect(await ask('/shop')).toEqual([200, '<!doctype html>']);
});

it('logs a missing page once for repeated requests', async () => {
  for (let times = 0; times < 3; times++) expect((await ask('/shop'))[0]).toBe(503);
  expect(logged.filter((line) => line.includes('There is no page'))).toHaveLength(1);
});

it('serves the current files of the folder, with range requests and redirects', async () => {
  build();
  expect((await ask('/shop/my logo.png'))[0]).toBe(404);
  writeFileSync(join(folder, 'built/my logo.png'), 'picture');
  writeFileSync(join(folder, 'built/empty.txt'), '');
  mkdirSync(join(folder, 'built/docs'));
  writeFileSync(join(folder, 'built/docs/index.html'), 'docs');
  expect(await ask('/shop/my logo.png')).toEqual([200, 'picture']);
  expect(await ask('/shop/empty.txt')).toEqual([200, '']);
  expect(await ask('/shop/my logo.png', { headers: { range: 'bytes=-4' } })).toEqual([206, 'ture']);
  expect((await ask('/shop/my logo.png', { headers: { range: 'bytes=9-' } }))[0]).toBe(416);
  expect((await fetch(`${address}/shop/docs`)).url).toBe(`${address}/shop/docs/`);
  const visit = await fetch(`${address}/shop?a`, { headers: { accept: 'text/html' } });
  expect([visit.status, visit.url]).toEqual([200, `${address}/shop/?a`]);
});

it('routes between pages and services by longest prefix, and rejects path traversal', async () => {
  build();
  expect(await ask('/shop/chats/7?x')).toEqual([200, '<!doctype html>']);
  expect(await ask('/shop/api/x')).toEqual([200, 'service /x']);
  expect(await ask('/shopping')).toEqual([200, 'service /shopping']);
  expect(await ask('/shop/none.js')).toMatchObject([404, expect.stringContaining('There is no /none.js')]);
  expect((await ask('/shop/%2e%2e%2fsecret.txt'))[0]).toBe(400);
});

it('serves HEAD, If-None-Match and pipelined requests for a large file', async () => {
  build();
  const head = await fetch(`${address}/shop/large.txt`, { method: 'HEAD' });
  expect([head.status, head.headers.get('content-length')]).toEqual([200, String(large.length)]);
  const etag = head.headers.get('etag') ?? '';
  const connection = await RawConnection.open(port);
  addCleanup(() => connection.close());
  const request = (path: string, more = '') => `GET ${path} HTTP/1.1\r\nhost: x\r\n${more}\r\n`;
  const known = request('/shop/large.txt', `if-none-match: ${etag}\r\n`);
  connection.write(known + request('/shop/large.txt').repeat(2) + request('/shop/api/last'));
  const text = await waitForTextOnConnection(connection, 'service /last');
  expect(text.match(/HTTP\/1\.1 \d+/g)).toEqual([304, 200, 200, 200].map((status) => `HTTP/1.1 ${status}`));
  expect(text.length).toBeGreaterThan(2 * large.length);
});

it("adds a page's sources to the default policy, also in a 304", async () => {
  build();
  const { headers } = await fetch(`${address}/shop/`);
  const policy = headers.get('content-security-policy');
  expect(policy.split('; ')).toEqual(
    expect.arrayContaining([
      "default-src 'none'",
      "script-src 'self' https://js.example",
      "worker-src 'self' https://js.example blob:",
      'frame-ancestors https://host.example',
    ]),
  );

  const again = await fetch(`${address}/shop/`, {
    headers: { 'if-none-match': headers.get('etag'), 'cache-control': '' },
  });
  expect([again.status, again.headers.get('content-security-policy')]).toEqual([304, policy]);
});
