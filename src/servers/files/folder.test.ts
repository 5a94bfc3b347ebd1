import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { serveFile } from './index.ts';

let place: string;

beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'holdfast-files-'));
  mkdirSync(join(place, 'assets'));
  writeFileSync(join(place, 'index.html'), '<!doctype html>');
  writeFileSync(join(place, 'assets/page-1a.js'), 'as it is');
  writeFileSync(join(place, 'assets/page-1a.js.br'), 'brotli');
  writeFileSync(join(place, 'assets/page-1a.js.gz'), 'gzip');
});

afterEach(() => rmSync(place, { recursive: true }));

async function ask(target: string, acceptEncoding?: string, more: Record<string, unknown> = {}) {
  const given: Record<string, unknown> = { 'accept-encoding': acceptEncoding, ...more };
  const header = (name: string) => given[name] as string | undefined;
  const response = await serveFile(place, { method: 'GET', target, header });
  if (response === undefined) return undefined;
  const { status, body, headers } = response;
  return { status, text: body && (await textOf(body)), ...headers } as Record<string, unknown>;
}

it.each([
  [undefined, 'as it is', undefined],
  ['gzip, br', 'brotli', 'br'],
  ['br;q=0, GZIP', 'gzip', 'gzip'],
  ['gzip;q=0.000, *', 'brotli', 'br'],
  ['*;q=0', 'as it is', undefined],
  ['brotli', 'as it is', undefined],
])('chooses the precompressed file for Accept-Encoding: %s', async (accepted, text, encoding) => {
  expect(await ask('/assets/page-1a.js', accepted)).toMatchObject({
    status: 200,
    text,
    vary: 'accept-encoding',
    'content-type': 'text/javascript; charset=utf-8',
    'cache-control': 'public, max-age=31536000, immutable',
  });
  expect((await ask('/assets/page-1a.js', accepted))?.['content-encoding']).toBe(encoding);
});

it('returns 304 for a matching ETag, which differs for each encoding', async () => {
  const plain = String((await ask('/assets/page-1a.js'))?.etag);
  const brotli = String((await ask('/assets/page-1a.js', 'br'))?.etag);
  expect(brotli).not.toBe(plain);
  expect((await ask('/assets/page-1a.js', 'br', { 'if-none-match': plain }))?.status).toBe(200);
  for (const known of [brotli, `"other", ${brotli}`, '*']) {
    expect(await ask('/assets/page-1a.js', 'br', { 'if-none-match': known })).toMatchObject({
      status: 304,
      text: undefined,
      etag: brotli,
    });
  }
});

it('serves index.html with no-cache for every client-side route', async () => {
  for (const path of ['/', '/chats', '/chats/7', '/index.html']) {
    const answer = await ask(path);
    expect(answer).toMatchObject({ text: '<!doctype html>', 'cache-control': 'no-cache' });
    expect(answer?.['content-security-policy']).toContain("default-src 'none'; script-src 'self';");
    expect(answer?.['x-content-type-options']).toBe('nosniff');
  }
  for (const path of ['/assets/old.js', '/.env', '/toString.js']) expect(await ask(path)).toBeUndefined();
});

it('serves the document for a navigation to a path with a dot, but not for a missing asset', async () => {
  const browser = { accept: 'text/html,*/*;q=0.8' };
  expect(await ask('/users/ann@example.org', undefined, browser)).toMatchObject({
    text: '<!doctype html>',
  });
  for (const path of ['/assets/old.js', '/.env'])
    expect(await ask(path, undefined, browser)).toBeUndefined();
});

it('serves no file outside the folder, by path traversal or by symbolic link', async () => {
  writeFileSync(join(place, '..', 'holdfast-secret.txt'), 'secret');
  try {
    symlinkSync(join(place, '..', 'holdfast-secret.txt'), join(place, 'link.txt'));
    expect(await ask('/link.txt')).toBeUndefined();
    expect(await ask('/../holdfast-secret.txt')).toBeUndefined();
  } finally {
    rmSync(join(place, '..', 'holdfast-secret.txt'));
  }
});

it.each([
  ['my logo.png', 'image/png'],
  ['Größe 100%+#?.JPEG', 'image/jpeg'],
  ['app.mjs', 'text/javascript; charset=utf-8'],
  ['app.wasm', 'application/wasm'],
  ['clip.mp4', 'video/mp4'],
  ['menu.pdf', 'application/pdf'],
  ['LICENSE', 'application/octet-stream'],
])('serves %s as %s', async (name, type) => {
  writeFileSync(join(place, name), name);
  expect(await ask(`/${encodeURIComponent(name)}?v=1.2`)).toMatchObject({
    text: name,
    'content-type': type,
  });
});

it('supports range requests and If-Modified-Since', async () => {
  const part = await ask('/', undefined, { range: 'bytes=2-8' });
  expect(part).toMatchObject({ status: 206, text: 'doctype', 'content-range': 'bytes 2-8/15' });
  expect(await ask('/', undefined, { range: 'bytes=99-' })).toMatchObject({ status: 416 });
  const since = { 'if-modified-since': part?.['last-modified'] };
  expect(await ask('/', undefined, since)).toMatchObject({ status: 304 });
});

it('serves the index of a subfolder, after a redirect that adds the slash', async () => {
  mkdirSync(join(place, 'my docs'));
  writeFileSync(join(place, 'my docs/index.html'), 'docs');
  expect(await ask('/my%20docs?a')).toMatchObject({ status: 301, location: './my%20docs/?a' });
  expect(await ask('/my%20docs/')).toMatchObject({ text: 'docs' });
  expect(await ask('/assets/')).toMatchObject({ text: '<!doctype html>', 'cache-control': 'no-cache' });
});

it('hides dotfiles but .well-known, and follows links within the folder', async () => {
  mkdirSync(join(place, '.well-known'));
  for (const name of ['.env', '.well-known/security.txt']) writeFileSync(join(place, name), name);
  symlinkSync('index.html', join(place, 'home.html'));
  for (const path of ['/.env', '/.well-known/../.env']) expect(await ask(path)).toBeUndefined();
  expect(await ask('/.well-known/security.txt')).toMatchObject({ status: 200 });
  expect(await ask('/home.html')).toMatchObject({ text: '<!doctype html>' });
  expect(await ask('/%ff.png')).toMatchObject({ status: 400 });
});
