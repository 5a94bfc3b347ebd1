import { gzipSync } from 'node:zlib';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { startCalendarServer } from '../../testing/calendar-server.ts';
import { limits } from '../limits.ts';
import { downloadCalendar } from './download.ts';

const server = await startCalendarServer();
const other = await startCalendarServer();
afterAll(server.close);
afterAll(other.close);

const download = (url, listed = ['127.0.0.1'], signal = new AbortController().signal) =>
  downloadCalendar(url, listed, signal).then(
    (file) => file.text(),
    (error) => error.problem.details.code,
  );
const redirectTo = (location) => server.publish((response) => response.writeHead(302, { location }).end());
const packed = (bytes) => (response) =>
  response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(bytes));

it('follows a redirect, unpacks, takes webcal: and sends the login in the address', async () => {
  const { url } = server.publish(packed('content'));
  expect(await download(redirectTo(url).url.replace('http:', 'webcal:'))).toBe('content');

  const echo = server.publish((response, { headers }) =>
    response.end(atob(headers.authorization.slice(6))),
  );
  expect(await download(echo.url.replace('//', '//kim:p%40ss@'))).toBe('kim:p@ss');
  expect(await download(echo.url.replace('//', '//kim:100%sure@'))).toBe('kim:100%sure');
});

it('keeps the login through a redirect within its origin only', async () => {
  const elsewhere = await startCalendarServer();
  onTestFinished(elsewhere.close);
  const echo = (response, { headers }) => response.end(atob(headers.authorization?.slice(6) ?? ''));
  const loginAt = (target) =>
    download(redirectTo(target.publish(echo).url).url.replace('//', '//kim:p%40ss@'));

  expect([await loginAt(server), await loginAt(elsewhere)]).toEqual(['kim:p@ss', '']);
});

it("names Holdfast in a User-Agent that looks like a browser's", async () => {
  const { url } = server.publish((response, { headers }) => response.end(headers['user-agent']));
  expect(await download(url)).toMatch(/^Mozilla\/5\.0 .*Holdfast.* Chrome\/\d+/);
});

it('never connects to an unlisted loopback server, by address, by name or after a redirect', async () => {
  const { url } = other.publish('private');
  const secure = url.replace('http:', 'https:');
  const byName = [url, secure].map((each) => each.replace('127.0.0.1', 'localhost'));

  for (const each of [url, secure, ...byName]) expect(await download(each, [])).toBe('calendar_not_public');
  for (const each of byName) expect(await download(redirectTo(each).url)).toBe('calendar_not_public');
  expect(other.connections()).toBe(0);
});

it.each([
  ['calendar_gone', 404],
  ['calendar_status', 503],
  ['calendar_redirects', (response, { url }) => response.writeHead(307, { location: url }).end()],
  ['calendar_too_large', packed(Buffer.alloc(limits.calendarBytesMax + 1))],
  ['calendar_unreachable', (response) => response.write('BEGIN', () => response.destroy())],
])('reports %s', async (code, content) => {
  expect(await download(server.publish(content).url)).toBe(code);
});

it('gives up on a body that does not end', async () => {
  const deadline = new AbortController();
  const { url } = server.publish((response) =>
    response.write('BEGIN', () => setTimeout(() => deadline.abort(), 20)),
  );
  expect(await download(url, undefined, deadline.signal)).toBe('calendar_too_slow');
});
