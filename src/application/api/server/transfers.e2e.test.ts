import { createHmac } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Validator } from '@seriousme/openapi-schema-validator';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement, openApi, withDates } from '../index.ts';
import { startServices, type TestServices } from '../testing/index.ts';

const terms = { bytesMax: 200_000, types: ['text/*'] };
const Mode = z.object({ mode: z.string() });
const Media = defineApi('media', {
  count: {
    http: 'GET /count',
    input: Mode,
    stream: withDates(z.object({ n: z.int(), at: z.date(), text: z.string() })),
    cursor: ({ n }) => `é ${n}`,
    errors: { closed: { status: 410, data: z.int() } },
  },
  flood: { http: 'POST /flood', stream: z.string() },
  watch: { stream: z.int() },
  bump: { http: 'POST /bump', idempotencyKey: 'header' },
  put: { http: 'POST /files', input: Mode, upload: terms, output: z.int() },
  get: { http: 'GET /files', input: Mode, download: terms },
  hook: { http: 'POST /hook', auth: 'required', rawBody: true, input: Mode, output: z.string() },
  form: { http: 'POST /form', rawBody: true, output: z.string(), idempotencyKey: 'header' },
});

const sign = (body) => createHmac('sha256', 'test').update(body).digest('hex');
const state = { flooded: 0, ended: [], firstChunk: Promise.withResolvers() };
const at = new Date(0);
const media = implement(Media, {
  database: { migrations: ['CREATE TABLE bumps (n INTEGER)'] },
  authenticate: ({ headers, rawBody }) =>
    headers['x-signature'] === sign(rawBody) ? { id: 'bank' } : undefined,
  handlers: {
    async *count({ mode }, { after = 'é 0', fail, signal }) {
      const n = Number(after.slice(2)) + 1;
      if (mode === 'closed') throw fail('closed', 0);
      yield { n, at, text: 'a\n\nb\u2028' };
      if (mode === 'closing') throw fail('closed', 1);
      if (mode === 'invalid') yield { n: 'x' };
      if (mode === 'wait' && n === 1) await sleep(60_000, undefined, { signal });
    },
    async *flood(_, { signal }) {
      try {
        for (; ; state.flooded++) yield 'x'.repeat(100_000);
      } finally {
        state.ended.push(signal.aborted);
      }
    },
    async *watch(_, { notifications, signal, database }) {
      for await (const _ of notifications.watch('bumps', signal)) {
        yield (await database.selectFrom('bumps').selectAll().execute()).length;
      }
    },
    async bump(_, { tx, notifications }) {
      notifications.notify('bumps');
      await sleep(20);
      await tx.insertInto('bumps').values({ n: 1 }).execute();
    },
    async put({ mode }, { file }) {
      let bytes = 0;
      for await (const chunk of file.body) {
        bytes += chunk.length;
        state.firstChunk.resolve();
        if (mode === 'partial') break;
      }
      return bytes;
    },
    get({ mode }) {
      const chunks = async function* () {
        for (let count = 0; count < (mode === 'large' ? 30 : 3); count++) yield 'x'.repeat(10_000);
      };
      if (mode === 'missing') return { type: 'text/plain', body: createReadStream('/no/such/file') };
      if (mode === 'named') return new File(['<p>'], "é'.html", { type: 'text/html' });
      return { type: mode === 'image' ? 'image/png' : 'text/plain', body: chunks() };
    },
    hook: ({ mode }, { user }) => `${user.id} ${mode}`,
    form: (_, { request }) => request.rawBody.toString(),
  },
});

let app: TestServices;
const env = { LOG_LEVEL: 'silent' };
beforeAll(async () => {
  app = await startServices([media, media], { env });
});
afterAll(() => app.stop());
const request = (path, init?) => fetch(app.address('media') + path, init);

it('sends items as server-sent events, and an immediate failure as a status', async () => {
  const text = await (
    await request('/count?mode=a', { headers: { 'last-event-id': '%C3%A9%204' } })
  ).text();
  expect(text).toMatch(/^: open\n\nid: %C3%A9%205\ndata: \{"n":5,.*\}\n\nevent: end\ndata: null\n\n$/s);
  expect((await request('/count?mode=closed')).status).toBe(410);
  expect((await request('/count?mode=wait', { method: 'HEAD' })).status).toBe(200);
  expect(await Array.fromAsync(app.client(Media).count({ mode: 'a' }))).toEqual([
    { n: 1, at, text: 'a\n\nb\u2028' },
  ]);
  expect(await new Validator().validate(openApi([Media]))).toEqual({ valid: true });
});

it.each([
  ['closed', { reason: 'closed', data: 0 }],
  ['closing', { reason: 'closed', data: 1 }],
  ['invalid', { code: 'internal' }],
])('throws the error of a stream that is %s', async (mode, error) => {
  await expect(Array.fromAsync(app.client(Media).count({ mode }))).rejects.toMatchObject(error);
});

it('asks for no items while the client does not read, and ends the generator when it leaves', async () => {
  for await (const _ of app.client(Media).flood()) {
    for (let before = -1; before !== state.flooded && state.flooded < 1_000; await sleep(100))
      before = state.flooded;
    expect(state.flooded).toBeLessThan(1_000);
    break;
  }
  await expect.poll(() => state.ended).toEqual([true]);
});

it('ends a waiting stream with the reason of its signal', async () => {
  const controller = new AbortController();
  const items = app.client(Media).count({ mode: 'wait' }, { signal: controller.signal });
  await items.next();
  const next = items.next();
  controller.abort(new Error('Enough.'));
  await expect(next).rejects.toThrow('Enough.');
});

it('resumes a stream with a cursor after a drain, and fails a feed without one', async () => {
  await using own = await startServices([media], { env });
  const [resumed, plain] = [own.client(Media).count({ mode: 'wait' }), own.client(Media).watch()];
  await Promise.all([resumed.next(), plain.next()]);
  await own.stop('media');
  await own.start(media);
  expect(await Array.fromAsync(resumed)).toMatchObject([{ n: 2 }]);
  await expect(Array.fromAsync(plain)).rejects.toMatchObject({ code: 'unavailable' });
});

// Promise: a notification wakes a watcher, which would otherwise wait for 30 s.
it('wakes the watchers of every instance, once the transaction has committed', {
  timeout: 20_000,
}, async () => {
  const watchers = Array.from({ length: 8 }, () => app.client(Media).watch());
  for (const each of watchers) expect((await each.next()).value).toBe(0);
  await request('/bump', { method: 'POST' });
  for (const each of watchers) for await (const count of each) if (count === 1) break;
});

it('streams an upload to the handler as it arrives, and limits its size and type', async () => {
  const put = async (mode, body, type = 'text/plain') => {
    const response = await request(`/files?mode=${mode}`, {
      method: 'POST',
      body,
      duplex: 'half',
      headers: { 'content-type': type },
    });
    return response.ok ? response.json() : response.status;
  };
  const chunks = async function* (count) {
    yield Buffer.alloc(1_000);
    await state.firstChunk.promise;
    for (let index = 0; index < count; index++) yield Buffer.alloc(50_000);
  };
  expect(await put('all', chunks(2))).toBe(101_000);
  expect(await put('all', chunks(5))).toBe(413);
  expect(await put('all', Buffer.alloc(200_001))).toBe(413);
  expect(await put('all', '{}', 'application/json')).toBe(415);
  expect(await put('partial', Buffer.alloc(200_000))).toBeGreaterThan(0);
  expect(await put('all', '')).toBe(0);
});

it('sends a download, and never a part of one as if it were whole', async () => {
  const { get } = app.client(Media);
  expect(await (await get({ mode: 'a' })).text()).toHaveLength(30_000);
  expect(Object.fromEntries((await get({ mode: 'named' })).headers)).toMatchObject({
    'content-disposition': `attachment; filename="e'.html"; filename*=UTF-8''%C3%A9%27.html`,
    'content-security-policy': 'sandbox',
    'content-length': '3',
  });
  await expect(get({ mode: 'large' }).then((response) => response.text())).rejects.toThrow();
  for (const mode of ['missing', 'image'])
    await expect(get({ mode })).rejects.toMatchObject({ code: 'internal' });
});

it('gives a webhook the bytes of its body', async () => {
  const body = '{ "mode" : "\\u00e9" }';
  const hook = (signature) =>
    request('/hook', { method: 'POST', body, headers: { 'x-signature': signature } });
  expect(await (await hook(sign(body))).json()).toBe('bank é');
  expect((await hook(sign('{}'))).status).toBe(401);
  expect(await app.client(Media).form(undefined, { file: new Blob(['a=1&b']) })).toBe('a=1&b');
  expect((await request('/form', { method: 'POST', body: Buffer.alloc(1024 * 1024 + 1) })).status).toBe(
    413,
  );
});

it('refuses an idempotency key that was used with another raw body', async () => {
  const headers = { 'idempotency-key': crypto.randomUUID() };
  const statuses = [];
  for (const body of ['a=1', 'a=1', 'a=2']) {
    statuses.push((await request('/form', { method: 'POST', headers, body })).status);
  }
  expect(statuses).toEqual([200, 200, 409]);
});

it("runs a stream's finally before stop, and stops although another ignores its signal", async () => {
  const resumable = { stream: z.int(), cursor: (n) => n };
  const Room = defineApi('room', { follow: resumable, deaf: resumable });
  const order = [];
  const room = implement(Room, {
    database: { migrations: ['CREATE TABLE departures (n INTEGER)'] },
    stop: () => order.push('stop'),
    handlers: {
      async *follow(_, { signal, database }) {
        try {
          yield 1;
          await sleep(60_000, undefined, { signal });
        } finally {
          await sleep(500);
          await database.insertInto('departures').values({ n: 1 }).execute();
          order.push('left');
        }
      },
      async *deaf() {
        yield 1;
        await new Promise(() => {});
      },
    },
  });
  await using own = await startServices([room], { env });
  await Promise.all([own.client(Room).follow().next(), own.client(Room).deaf().next()]);
  await own.stop('room');
  expect(order).toEqual(['left', 'stop']);
});

it('cancels the web stream of a download when its client leaves', async () => {
  const Relay = defineApi('relay', { get: { http: 'GET /', download: terms } });
  const cancelled = Promise.withResolvers();
  const body = new ReadableStream({
    start: (out) => out.enqueue('a'),
    cancel: () => cancelled.resolve(true),
  });
  const relay = implement(Relay, { handlers: { get: () => ({ type: 'text/plain', body }) } });
  await using own = await startServices([relay], { env });
  await (await fetch(own.address('relay'))).body.cancel();
  expect(await cancelled.promise).toBe(true);
});
