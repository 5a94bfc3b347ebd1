import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { limits } from '../../programs/limits.ts';
import { harDocumentOf, harEntry } from '../../programs/testing/har.ts';
import { temporaryProject } from '../../programs/testing/project.ts';
import { RecordedCallSource } from './recording.ts';

const saved = (content) => join(temporaryProject({ 'a.har': content }), 'a.har');
const read = (content) => new RecordedCallSource(saved(content), 'app');
const after = async (recording, ...replies) =>
  (await recording.propose({ history: replies.map((reply) => ({ reply })) }))[0];

const token = 'recorded.token.0123456789';
const signIn = harEntry('POST /login', {
  body: { password: 'two words' },
  headers: { Origin: 'https://www.shop.invalid' },
  reply: { token, user: { id: 7 } },
  replyHeaders: { 'Set-Cookie': 'sid=old-session; HttpOnly' },
});
const signedIn = { body: { token: 'new', user: { id: 1 } }, cookies: { sid: 'fresh' } };

it('drops assets, preflights and other origins', () => {
  const tracker = harEntry('POST /collect', { origin: 'https://tracker.invalid' });
  const { operations } = read(
    harDocumentOf(tracker, tracker, harEntry('GET /app.js'), harEntry('OPTIONS /login'), signIn),
  );
  expect(operations.map(({ name }) => name)).toEqual(['POST /login']);
});

it('drops an unanswered request, whatever its method is', () => {
  const blocked = { ...harEntry(' /orders'), response: { status: 0 } };
  expect(read(harDocumentOf(blocked, signIn)).operations).toHaveLength(1);
});

it('carries a relation of any name that its response expands, from the entity that it shows', async () => {
  const photo = { id: 7, file: 'a.png' };
  const topic = { id: 7, word: 'news' };
  const recording = read(
    harDocumentOf(
      harEntry('POST /topics', { reply: { doc: topic } }),
      harEntry('POST /media', { reply: [photo] }),
      harEntry('POST /posts', {
        body: { cover: 7, about: [7], stars: 7 },
        reply: { cover: photo, about: [topic], stars: 7 },
      }),
    ),
  );

  const { input } = await after(
    recording,
    { body: { doc: { ...topic, id: 1 } } },
    { body: [{ ...photo, id: 2 }] },
  );
  expect(input.body).toEqual({ cover: 2, about: [1], stars: 7 });
});

it('carries ids by their names, and tokens and cookies, but no other equal number', async () => {
  const recording = read(
    harDocumentOf(
      signIn,
      harEntry('POST /carts', { replyHeaders: { Location: '/carts/7' } }),
      harEntry('GET /products', { reply: [{ id: 6 }, { id: 7 }] }),
      harEntry('PUT /carts/7?userId=7', {
        body: { productId: 7, quantity: 7 },
        headers: { Authorization: `Bearer ${token}`, Cookie: 'sid=old-session; theme=dark' },
      }),
    ),
  );
  expect(
    await after(recording, signedIn, { headers: { location: '/carts/2' } }, { body: [{ id: 3 }] }),
  ).toMatchObject({
    operation: { name: 'PUT /carts/:id' },
    input: { id: '2', query: { userId: '1' }, body: { productId: 3, quantity: 7 } },
    caller: { headers: { authorization: 'Bearer new' }, cookies: { sid: 'fresh', theme: 'dark' } },
  });
});

it('carries a token that was issued with its scheme', async () => {
  const data = `Bearer ${token}`;
  const recording = read(
    harDocumentOf(
      harEntry('POST /login', { reply: { data } }),
      harEntry('GET /me', { headers: { Authorization: data } }),
    ),
  );
  const { caller } = await after(recording, { body: { data: 'Bearer new' } });
  expect(caller.headers.authorization).toBe('Bearer new');
});

it('carries the hidden field of a form', async () => {
  const page = harEntry('GET /');
  page.response.content = { mimeType: 'text/html', text: `<input name=_csrf value=${token}>` };
  const recording = read(harDocumentOf(page, harEntry('POST /login', { body: { _csrf: token } })));
  const { input } = await after(recording, { body: '<input value="new" name="_csrf">' });
  expect(input.body).toEqual({ _csrf: 'new' });
});

it('signs in the requests of a recording that the browser has sanitized', async () => {
  const { caller } = await after(read(harDocumentOf(signIn, harEntry('GET /me'))), signedIn);
  expect(caller).toMatchObject({ token: 'new', cookies: { sid: 'fresh' } });
});

it('hides recorded credentials, also when they are encoded or cut off', () => {
  const text = `"two words" a=two+words old-session ${token.slice(0, 18)} 7`;
  expect(read(harDocumentOf(signIn)).redact(text)).toBe('"[hidden]" a=[hidden] [hidden] [hidden] 7');
});

it.each(['utf8', 'utf16le'])('reads %s with a byte order mark', (encoding) => {
  expect(
    read(Buffer.from(`\ufeff${JSON.stringify(harDocumentOf(signIn))}`, encoding)).operations,
  ).toHaveLength(1);
});

it.each([
  ['not valid JSON', '{"log": {"entr'],
  ['is a zip archive', 'PK\x03\x04'],
  ['At log.entries.0.request', harDocumentOf({})],
  [
    'has "P0ST" at log.entries.1.request.method, which is not an HTTP method',
    harDocumentOf(signIn, harEntry('P0ST /orders')),
  ],
  ['has "" at log.entries.0.request.method', harDocumentOf(harEntry(' /orders'), signIn)],
  ['has no answered requests', harDocumentOf(harEntry('GET /a.css'))],
  [
    'nested more than 200 levels',
    harDocumentOf(harEntry('GET /', { reply: JSON.parse('['.repeat(300) + ']'.repeat(300)) })),
  ],
  ['Record at most 500', harDocumentOf(...Array(501).fill(signIn))],
])('refuses a file with "%s"', (message, content) => {
  expect(() => read(content)).toThrow(message);
});

it('refuses an oversized file', () => {
  const file = saved('');
  truncateSync(file, limits.fileBytesMax + 1);
  expect(() => new RecordedCallSource(file, 'app')).toThrow('is larger than 64 MiB');
});

it.each(['brave-otter', 'two words', 'a@b.test', 'küche/ö+=', '!$%'])(
  'carries the value %s of a response',
  async (phrase) => {
    const inPath = encodeURIComponent(phrase);
    const recording = read(
      harDocumentOf(
        harEntry('POST /rooms', { reply: { phrase } }),
        harEntry(`POST /${inPath}/join?with=${inPath}`, {
          body: { answer: phrase },
          headers: { Authorization: `Bearer ${phrase}` },
        }),
      ),
    );

    const { input, caller } = await after(recording, { body: { phrase: 'new one' } });
    expect(input).toEqual({ segment1: 'new one', query: { with: 'new one' }, body: { answer: 'new one' } });
    expect(caller.headers.authorization).toBe('Bearer new one');
  },
);

it('does not carry a word that the client had sent before a response echoed it', async () => {
  const painting = harEntry('POST /paint', { body: { colour: 'red' }, reply: { colour: 'red' } });
  const { input } = await after(read(harDocumentOf(painting, painting)), { body: { colour: 'blue' } });
  expect(input.body).toEqual({ colour: 'red' });
});

const flagNamed = (name) =>
  read(
    harDocumentOf(
      harEntry('POST /login', { body: { user: 'admin' } }),
      harEntry('POST /api/admin/flags', { body: { name, kind: 'flags' } }),
      harEntry(`POST /api/admin/flags/${name}/on`),
    ),
  );

it.each(['dark', 'new-menu', '42'])(
  'takes the supplied segment %s for a parameter, and no other',
  (name) => {
    expect(flagNamed(name).operations.at(-1).name).toBe('POST /api/admin/flags/:id/on');
  },
);

it('keeps two actions apart although an earlier request has mentioned both', () => {
  const { operations } = read(
    harDocumentOf(
      harEntry('POST /posts', { body: { allow: ['like', 'share'] }, reply: { id: 57 } }),
      harEntry('POST /posts/57/like'),
      harEntry('POST /posts/57/share'),
    ),
  );
  const names = operations.map(({ name }) => name);
  expect(names).toEqual(['POST /posts', 'POST /posts/:id/like', 'POST /posts/:id/share']);
});
