import { readdirSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { createFetchClient } from '../browser/index.ts';
import { defineApi, implement } from '../index.ts';
import { startServices, type TestServices } from '../testing/index.ts';

const Fields = z.object({
  name: z.string(),
  age: z.int().optional(),
  email: z.email().optional(),
  team: z.int().nullable(),
  agrees: z.boolean(),
  tags: z.array(z.string()),
  address: z.object({ zip: z.int() }).optional(),
});
const Files = z.object({
  id: z.int(),
  note: z.string().nullable().optional(),
  cv: z.file().mime('text/plain').optional(),
  photos: z.array(z.file()),
});
const api = defineApi('forms', {
  join: { http: 'POST /join', form: true, input: Fields, output: z.any() },
  search: { http: 'GET /search', input: Fields.partial(), output: z.any() },
  remove: { http: 'DELETE /people', input: Fields.partial(), output: z.any() },
  apply: { http: 'POST /apply/:id', form: { bytesMax: 4_000_000 }, input: Files, output: z.any() },
  post: {
    http: 'POST /post',
    form: true,
    input: z.union([z.object({ title: z.string() }), z.object({ link: z.string(), photo: z.file() })]),
    output: z.any(),
  },
  order: {
    http: 'POST /order',
    form: true,
    input: z.object({
      rows: z.array(
        z.object({ count: z.int(), gift: z.boolean(), extras: z.object({ wrap: z.boolean() }) }),
      ),
      days: z.array(z.object({ note: z.string(), open: z.boolean() })),
    }),
    output: z.any(),
  },
  once: {
    http: 'POST /once',
    form: true,
    input: z.object({ key: z.string(), file: z.file() }),
    idempotencyKey: ({ key }) => key,
    output: z.int(),
  },
});

let app: TestServices;
let runs = 0;
const described = async (file) => file && `${file.name} ${file.size} ${(await file.text()).slice(-3)}`;

beforeAll(async () => {
  const echo = (input) => input;
  const apply = async ({ cv, photos, ...rest }) => ({
    ...rest,
    cv: await described(cv),
    photos: await Promise.all(photos.map(described)),
  });
  const handlers = {
    join: echo,
    search: echo,
    remove: echo,
    post: echo,
    order: echo,
    apply,
    once: () => ++runs,
  };
  app = await startServices([implement(api, { database: { migrations: [] }, handlers })]);
});
afterAll(() => app.stop());

async function send(path, body, headers = {}, method = 'POST') {
  const response = await fetch(app.address('forms') + path, { method, body, headers, duplex: 'half' });
  return { status: response.status, body: await response.json() };
}

function formOf(...entries) {
  const form = new FormData();
  for (const [name, value] of entries) form.append(name, value);
  return form;
}

const text = (content, name = 'cv.txt') => new File([content], name, { type: 'text/plain' });
const urlEncoded = { 'content-type': 'application/x-www-form-urlencoded' };

it.each([
  ['name=&age=&email=&team=', { name: '', team: null, agrees: false, tags: [] }],
  [
    'name=Zo%C3%AB+K&age=7&team=2&agrees=false&agrees=on&tags[]=a&address[zip]=1',
    { name: 'Zoë K', age: 7, team: 2, agrees: true, tags: ['a'], address: { zip: 1 } },
  ],
])('reads the fields %s alike from both encodings and from JSON', async (query, input) => {
  const fields = new URLSearchParams(query);
  expect((await send('/join', fields)).body).toEqual(input);
  expect((await send('/join', formOf(...fields))).body).toEqual(input);
  expect((await send('/join', JSON.stringify(input), { 'content-type': 'application/json' })).body).toEqual(
    input,
  );
});

it.each([
  ['agrees=true&agrees=false', { agrees: true }],
  ['agrees=0', { agrees: false }],
  ['tags[1]=b&tags[0]=a&address.zip=07', { tags: ['a', 'b'], address: { zip: 7 } }],
])('reads %s in a form and in a search', async (query, input) => {
  expect((await send('/join', `name=a&${query}`, urlEncoded)).body).toMatchObject(input);
  expect((await send(`/search?${query}&utm[name]=x`, undefined, {}, 'GET')).body).toEqual(input);
});

it.each(['photos[1]', 'photos[99999999999]', 'photos[][file]', 'photos[0', 'cv[0]', 'cv.file', 'user[cv]'])(
  'refuses a file named %s, which has no place',
  async (field) => {
    for (const others of [[], [['_json', '{"photos":[]}']]]) {
      const { body } = await send('/apply/1', formOf([field, text('a')], ...others));
      expect(body.error.fields).toMatchObject([{ field }]);
    }
  },
);

it('takes a blank field of a search for absent, but not one of a DELETE or of a typed call', async () => {
  const query = '?name=&age=&email=&agrees=on';
  expect((await send(`/search${query}`, undefined, {}, 'GET')).body).toEqual({ name: '', agrees: true });
  expect((await send('/people?age=', undefined, {}, 'DELETE')).status).toBe(400);
  await expect(app.client(api).search({ email: '' })).rejects.toMatchObject({ code: 'invalid_argument' });
});

it('gives the handler files in any order, validates them, and ignores an empty file input', async () => {
  const form = formOf(['photos', text('a', 'é.txt')], ['cv', text('abcd')], ['note', 'late']);
  expect((await send('/apply/1', form)).body).toEqual({
    id: 1,
    note: 'late',
    cv: 'cv.txt 4 bcd',
    photos: ['é.txt 1 a'],
  });

  const empty =
    'Content-Disposition: form-data; name="cv"; filename=""\r\nContent-Type: application/octet-stream';
  const type = { 'content-type': 'multipart/form-data; boundary=b' };
  expect((await send('/apply/1', `--b\r\n${empty}\r\n\r\n\r\n--b--\r\n`, type)).body).toEqual({
    id: 1,
    photos: [],
  });

  const wrong = await send('/apply/1', formOf(['cv', new File(['a'], 'a.png', { type: 'image/png' })]));
  expect(wrong.body.error.fields).toMatchObject([{ field: 'cv' }]);
});

it('takes files and exact values from both typed clients', async () => {
  for (const client of [app.client(api), createFetchClient(api, { baseUrl: app.address('forms') })]) {
    const input = { id: 2, note: null, cv: text('abc'), photos: [text('1'), text('2')] };
    expect(await client.apply(input)).toEqual({
      ...input,
      cv: 'cv.txt 3 abc',
      photos: ['cv.txt 1 1', 'cv.txt 1 2'],
    });
    expect(await client.apply({ id: 3, photos: [] })).toEqual({ id: 3, photos: [] });
  }
});

it('keeps a large file on disk, and deletes it however the request ends', async () => {
  const folder = createFolderWith({});
  vi.stubEnv('TMPDIR', folder);
  onTestFinished(() => vi.unstubAllEnvs());
  const spooled = () => readdirSync(folder).filter((name) => name.startsWith('holdfast-form-'));

  const large = formOf(['cv', text(`${'x'.repeat(3_000_000)}end`)]);
  expect((await send('/apply/1', large)).body.cv).toBe('cv.txt 3000003 end');
  await expect.poll(spooled).toEqual([]);

  const encoded = new Response(large);
  const bytes = await encoded.bytes();
  const stalled = new ReadableStream({ start: (stream) => stream.enqueue(bytes.subarray(0, 2_500_000)) });
  const leaving = new AbortController();
  const request = {
    method: 'POST',
    headers: encoded.headers,
    body: stalled,
    duplex: 'half',
    signal: leaving.signal,
  };
  fetch(`${app.address('forms')}/apply/1`, request).catch(() => {});
  await expect.poll(spooled).toHaveLength(1);
  leaving.abort();
  await expect.poll(spooled).toEqual([]);

  const unannounced = new Response(formOf(['cv', text('x'.repeat(4_000_001))]));
  expect((await send('/apply/1', unannounced.body, unannounced.headers)).status).toBe(413);
  await expect.poll(spooled).toEqual([]);
});

it('refuses a form that is too large or malformed', async () => {
  const multipart = { 'content-type': 'multipart/form-data; boundary=b' };
  const cutOff = '--b\r\nContent-Disposition: form-data; name="cv"; filename="a"\r\n\r\nab';
  const statuses = await Promise.all(
    [
      send('/apply/1', formOf(['note', 'x'.repeat(2_000_000)])),
      send('/apply/1', formOf(...Array(1_001).fill(['a', 'b']))),
      send('/join', 'a&'.repeat(1_001), urlEncoded),
      send('/join', 'name=%E9', urlEncoded),
      send('/join', 'name=a&tags[1]=b', urlEncoded),
      send('/apply/1', cutOff, multipart),
      send('/apply/1', '', multipart),
      send('/apply/1', 'a', { 'content-type': 'multipart/form-data' }),
      send('/join', 'name=a', { 'content-type': 'text/plain' }),
    ].map(async (response) => (await response).status),
  );
  expect(statuses).toEqual([413, 413, 413, 400, 400, 400, 400, 400, 415]);
});

it.each([
  [{ 'sec-fetch-site': 'cross-site' }, 403],
  [{ origin: 'https://other.example' }, 403],
  [{ origin: 'null' }, 403],
  [{ 'sec-fetch-site': 'same-origin' }, 200],
])('responds to a form with %o with %i', async (headers, status) => {
  expect((await send('/join', new URLSearchParams('name=a'), headers)).status).toBe(status);
});

it('takes a form that is submitted twice once, and tells files apart by their content', async () => {
  const submit = (content) => send('/once', formOf(['key', 'k'.repeat(20)], ['file', text(content)]));
  expect([(await submit('a')).body, (await submit('a')).body]).toEqual([1, 1]);
  expect((await submit('b')).status).toBeGreaterThanOrEqual(400);
});

it('refuses a form without an input or a bound', () => {
  expect(() => defineApi('a', { b: { http: 'POST /b', form: true } })).toThrow('needs an input');
  expect(() => defineApi('a', { b: { http: 'POST /b', input: Fields, form: {} } })).toThrow('bytesMax');
});

it("restores a quotation mark in a file's name", async () => {
  const { body } = await send('/apply/1', formOf(['cv', text('abc', 'my "best" 100%.txt')]));
  expect(body.cv).toBe('my "best" 100%.txt 3 abc');
});

it('refuses a form whose text or file the first valid branch of a union would drop', async () => {
  const { body } = await send('/post', formOf(['title', 'a'], ['link', 'b'], ['photo', text('c')]));
  expect(body.error.fields).toMatchObject([{ field: 'link' }, { field: 'photo' }]);
  expect((await send('/post', formOf(['title', 'a'], ['link', '']))).body).toEqual({ title: 'a' });
});

it('leaves out a spare row that has only the hidden fields of its checkboxes', async () => {
  const order = (query) => send('/order', query, urlEncoded);
  const row = (index, count) =>
    `rows[${index}][count]=${count}&rows[${index}][gift]=0&rows[${index}].extras.wrap=0`;

  expect((await order(`${row(0, 2)}&${row(1, '')}&days[0][note]=&days[0][open]=0`)).body).toEqual({
    rows: [{ count: 2, gift: false, extras: { wrap: false } }],
    days: [{ note: '', open: false }],
  });
  expect((await order(`${row(0, '')}&rows[0][gift]=1`)).status).toBe(400);
  expect((await order(`${row(0, '')}&${row(1, 2)}`)).status).toBe(400);
});
